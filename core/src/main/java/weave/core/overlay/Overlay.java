package weave.core.overlay;

import java.util.Map;
import weave.core.peer.PeerName;

/**
 * One way of carrying frames to neighbours: sleeve, the fast datapath. One instance serves all
 * connections. Called on the control thread only.
 */
public interface Overlay {
    /**
     * The name of the overlay, as the feature {@code Overlays} announces it: {@code "sleeve"},
     * {@code "fastdp"}.
     */
    String name();

    /** Whether new connections may use it. */
    default boolean isOffered() {
        return true;
    }

    /** The features in which this overlay tells neighbours something beside its name. */
    default Map<String, String> features() {
        return Map.of();
    }

    /**
     * Says whether a neighbour may come back when its connection ends. At first every one may, and
     * what carries frames to it without us goes on for a while.
     */
    default void expect(PeerName peer, boolean isBack) {}

    /**
     * Says that a neighbour's new connection does not use this overlay. What still carries frames
     * for an earlier connection must end, because the neighbour may no longer receive them.
     */
    default void connectedWithout(PeerName peer) {}

    /**
     * Prepares to carry frames over one mesh connection. Passive: nothing is sent before {@link
     * OverlayConnection#confirm()}. What happens later is told to {@code listener}, on the control
     * thread, never from inside this call.
     *
     * @throws OverlayException if this overlay cannot serve the connection; the connection lives on
     *     with the others
     */
    OverlayConnection prepare(OverlayRequest request, OverlayListener listener)
            throws OverlayException;
}
