package weave.core.overlay;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;

/** An overlay's part of one mesh connection. Called on the control thread only. */
public interface OverlayConnection {
    /** The mesh has accepted the connection: datagrams and control messages may be sent now. */
    void confirm();

    /** Repeats the heartbeat now, if the connection is confirmed but not yet established. */
    default void repeatHeartbeat() {}

    /** Tests now whether datagrams arrive, if the overlay tests that only while it has traffic. */
    default void checkDelivery() {}

    /**
     * A control message from the peer's overlay of the same name.
     *
     * @param tag 0 to 255; unknown tags are ignored
     * @param payload untrusted, may be empty; owned by the callee
     */
    void control(int tag, byte[] payload);

    /**
     * Says whether this overlay is the one that carries the frames we send. Frames that it does not
     * take go by another overlay.
     */
    default void carry(boolean carries) {}

    /** Ends this part of the connection. No listener call follows. Idempotent. */
    void stop();

    /**
     * The longest IP packet of the underlay that is known to reach the peer whole, in bytes; 0 if
     * nothing is known.
     */
    default int underlayMtu() {
        return 0;
    }

    /**
     * Why this overlay cannot work on a path, for a status page.
     *
     * @param underlayMtu the longest packet that the path carries, in bytes
     * @return empty if that is enough
     */
    default String tooNarrow(int underlayMtu) {
        return "";
    }

    /**
     * Whether the path's MTU keeps this overlay from working.
     *
     * @param underlayMtu the longest packet that the path carries, in bytes
     * @return a fault of the kind {@link PathFault.Kind#MTU_TOO_SMALL}, or {@link PathFault#NONE}
     */
    default PathFault mtuFault(int underlayMtu) {
        return PathFault.NONE;
    }

    /** Whether any datagram of the peer has ever arrived here. */
    default boolean hasHeard() {
        return true;
    }

    /** The address to which sleeve sends, once it is known; empty for other overlays. */
    default Optional<InetSocketAddress> udpAddress() {
        return Optional.empty();
    }

    /**
     * Opens a tunnel on a TCP connection to the peer.
     *
     * @param socket is duplicated, and stays the caller's to close
     * @param onEnd receives the reason, on the control thread, if the connection ends by itself
     * @return empty if this overlay has no tunnels
     */
    default Optional<FrameTunnel> tunnel(int socket, Consumer<String> onEnd)
            throws OverlayException {
        return Optional.empty();
    }

    /** The state of the connection, for status pages. */
    OverlayStatus status();
}
