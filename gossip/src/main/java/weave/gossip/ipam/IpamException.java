package weave.gossip.ipam;

/** An address cannot be had or given back; the message is one line for the caller. */
public final class IpamException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isTransient;

    public IpamException(String reason) {
        this(reason, false);
    }

    private IpamException(String reason, boolean isTransient) {
        super(reason);
        this.isTransient = isTransient;
    }

    /** Whether the request was valid, and may succeed when it is repeated. */
    public boolean isTransient() {
        return isTransient;
    }

    /** A refusal because the state cannot be written. */
    static IpamException unsaved(String cause) {
        return new IpamException(
                "addresses cannot be saved: " + cause + "; make the disk writable and try again",
                true);
    }
}
