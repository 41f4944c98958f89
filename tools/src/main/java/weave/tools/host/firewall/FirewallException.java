package weave.tools.host.firewall;

/** The packet filter's rules could not be read or changed; the message is one line. */
public sealed class FirewallException extends RuntimeException
        permits MissingModuleException, UnknownFormException {
    private static final long serialVersionUID = 1L;

    public FirewallException(String message) {
        super(message);
    }
}
