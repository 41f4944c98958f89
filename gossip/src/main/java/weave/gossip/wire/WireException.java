package weave.gossip.wire;

/**
 * The neighbour has sent something against the protocol: the connection ends, and the message says
 * why.
 */
public final class WireException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean passwordMismatch;

    public WireException(String reason) {
        this(reason, false);
    }

    WireException(String reason, Throwable cause) {
        super(reason, cause);
        this.passwordMismatch = false;
    }

    private WireException(String reason, boolean passwordMismatch) {
        super(reason);
        this.passwordMismatch = passwordMismatch;
    }

    static WireException passwordMismatch(String reason) {
        return new WireException(reason, true);
    }

    /** Whether different passwords, or a password at one end only, would explain the failure. */
    public boolean isPasswordMismatch() {
        return passwordMismatch;
    }
}
