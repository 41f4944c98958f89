package weave.tools.daemon.config;

/** A flag or an environment variable is wrong; the message is the line that says what and how. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
