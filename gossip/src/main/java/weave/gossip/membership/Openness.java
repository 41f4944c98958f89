package weave.gossip.membership;

/** The ways in which a member admits hosts that have no certificate. */
public record Openness(boolean byTransition, boolean byPassword) {
    public static final Openness CLOSED = new Openness(false, false);

    private static final int TRANSITION = 1;
    private static final int PASSWORD = 2;

    public boolean isOpen() {
        return byTransition || byPassword;
    }

    static Openness decode(byte[] body) {
        int flags = body.length == 0 ? 0 : body[0];
        return new Openness((flags & TRANSITION) != 0, (flags & PASSWORD) != 0);
    }

    byte[] encode() {
        return new byte[] {(byte) ((byTransition ? TRANSITION : 0) | (byPassword ? PASSWORD : 0))};
    }
}
