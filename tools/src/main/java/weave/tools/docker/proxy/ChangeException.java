package weave.tools.docker.proxy;

/** Somebody asked for what cannot be done; the message is one line for them. */
public final class ChangeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ChangeException(String message) {
        super(message);
    }

    public ChangeException(String message, Throwable cause) {
        super(message, cause);
    }
}
