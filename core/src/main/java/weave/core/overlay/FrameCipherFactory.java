package weave.core.overlay;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import weave.core.peer.PeerName;

/** Makes the encryption of connections. Called on the control thread. */
public interface FrameCipherFactory {
    /** The features that tell neighbours what we know, so that both ends choose alike. */
    Map<String, String> features();

    /**
     * Makes the best encryption that both ends know.
     *
     * @param self the name of this peer
     * @param request of a connection with a session key, which is not kept
     * @param threads how many are to seal, and how many to open, at the same time
     */
    FrameCipher create(PeerName self, OverlayRequest request, int threads);

    /**
     * Prepares the encryption of a connection's further lanes, each with keys of its own.
     *
     * @param count how many are needed
     * @return makes them, once; empty if this factory has none, and the connection then no lanes
     */
    default Optional<Supplier<List<FrameCipher>>> prepareLanes(
            PeerName self, OverlayRequest request, int threads, int count) {
        return Optional.empty();
    }
}
