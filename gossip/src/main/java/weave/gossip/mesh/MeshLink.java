package weave.gossip.mesh;

import weave.core.peer.PeerName;

/** A connection as {@link ConnectionMaker} sees it. */
interface MeshLink {
    /** The address of the other end, {@code ip:port}. */
    String remoteAddress();

    boolean outbound();

    /** Whether the connection was dialled for a target: it is outbound, and not arranged. */
    default boolean isToTarget() {
        return outbound();
    }

    /** Whether the connection has carried frames, and a fault of the path has stopped them. */
    default boolean isInterrupted() {
        return false;
    }

    /** The name of the other end; {@link PeerName#NONE} before the introduction. */
    PeerName remoteName();

    /** The name that the other end has announced, even if it was refused. */
    default PeerName announcedName() {
        return remoteName();
    }

    /** Whether the connection has the address family of {@code ip:port}. */
    default boolean hasFamilyOf(String address) {
        return AddressText.isIpv6(address) == AddressText.isIpv6(remoteAddress());
    }
}
