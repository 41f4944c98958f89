package weave.gossip.handshake;

import java.util.Map;
import java.util.Optional;

/** Takes part in the exchange of features on an encrypted connection of protocol version 2. */
public interface Authenticator {
    Authenticator NONE = new Authenticator() {};

    /**
     * The features that a dialler adds to its own.
     *
     * @param transcript see {@link Transcript#ofDialler}
     */
    default Map<String, String> offer(byte[] transcript) {
        return Map.of();
    }

    /**
     * Receives the other end's features. An acceptor has not sent its own yet.
     *
     * @param passwordIndex the password under which they were sealed
     * @param transcript empty unless both ends use ML-KEM
     */
    default void examine(
            Map<String, String> remote, int passwordIndex, Optional<Transcript> transcript) {}

    /** The features that an acceptor sends in place of its own. */
    default Map<String, String> answer(Map<String, String> own) {
        return own;
    }
}
