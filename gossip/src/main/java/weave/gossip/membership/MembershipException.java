package weave.gossip.membership;

/** Malformed input, or a change that is not allowed. The message is one line for an operator. */
public final class MembershipException extends Exception {
    private static final long serialVersionUID = 1L;

    public MembershipException(String reason) {
        super(reason);
    }
}
