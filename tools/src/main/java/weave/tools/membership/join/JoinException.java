package weave.tools.membership.join;

/** Why a host has not joined: one line with the remedy, and nothing of the token. */
public final class JoinException extends Exception {
    private static final long serialVersionUID = 1L;

    public JoinException(String message) {
        super(message);
    }
}
