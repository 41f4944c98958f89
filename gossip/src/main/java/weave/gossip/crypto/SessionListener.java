package weave.gossip.crypto;

import weave.core.peer.PeerName;

/**
 * Is told the keys of connections, for an operator who wants to read his own network's captures.
 */
@FunctionalInterface
public interface SessionListener {
    /** Nobody is told. */
    SessionListener NONE = (publicKey, sessionKey, dialler, acceptor) -> {};

    /**
     * A connection has its key, and both ends have introduced themselves. On the control loop: it
     * does not wait.
     *
     * @param publicKey ours, which is to be seen in a capture and belongs to this connection alone
     * @param sessionKey 32 bytes, not to be kept
     * @param dialler who dialled the other
     */
    void begun(byte[] publicKey, byte[] sessionKey, PeerName dialler, PeerName acceptor);

    /**
     * Called before {@link #begun} if the features were sealed under a key of their own, because
     * ML-KEM went into the session key.
     *
     * @param featuresKey 32 bytes, not to be kept
     */
    default void featuresSealed(byte[] publicKey, byte[] featuresKey) {}
}
