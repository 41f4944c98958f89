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
    /** The other peer has our name: it will still have it next time. */
    NAME_COLLISION,
    /** The address leads back to ourselves. */
    SELF;

    static CloseCause ofWireFailure(boolean passwordMismatch) {
        return passwordMismatch ? PASSWORD : ORDINARY;
    }
}
