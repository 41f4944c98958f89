package weave.gossip.mesh;

/** Why a connection has ended, as far as that affects redialling and status. */
enum CloseCause {
    /** Dialling may work next time. */
    ORDINARY,
    /**
     * The peers may have different passwords. That is never certain, as neither learns the other's:
     * a message does not decrypt, or the other end closes after receiving ours.
     */
    PASSWORD,
    /** One end's key is revoked, or its certificate is not valid. */
    REFUSED,

    /** The caller only came for a certificate. */
    JOIN,

    /** The other peer has our name. It is redialled often, to keep the weaker host out. */
    NAME_COLLISION,
    /** One end has the name of a third running peer. It is redialled often, for the same reason. */
    CLONE,
    /** The peer has handed over to a successor, which is dialled at once. */
    HANDOVER,

    /** The address leads back to ourselves. */
    SELF;

    /** The log line for a connection that has ended. */
    String describe(String reason, boolean isInHandshake, String doubt) {
        String when = isInHandshake ? " during handshake: " : ": ";
        String question = this == PASSWORD ? doubt : "";
        return switch (this) {
            case JOIN -> "connection of a joining host ended: " + reason;
            case HANDOVER -> "connection closed: " + reason;
            default -> "connection shutting down due to error" + when + question + reason;
        };
    }

    /** Whether another password or certificate may change the outcome. */
    boolean isOfCredentials() {
        return this == PASSWORD || this == REFUSED;
    }

    static CloseCause ofWireFailure(boolean passwordMismatch) {
        return passwordMismatch ? PASSWORD : ORDINARY;
    }
}
