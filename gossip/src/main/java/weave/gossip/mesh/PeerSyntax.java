package weave.gossip.mesh;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks peers as people write them, without looking a name up. */
public final class PeerSyntax {
    private PeerSyntax() {}

    /**
     * Whether a text is {@code host[:port]}, with a name or an address; IPv6 needs brackets before
     * a port.
     */
    public static boolean isValid(String text) {
        return new PeerResolver(List.of(text)).errors().isEmpty();
    }

    /** The host, without brackets, and the port of a peer; empty if the text is malformed. */
    public static Optional<InetSocketAddress> unresolved(String text, int defaultPort) {
        return PeerText.parse(text)
                .map(peer ->
                        InetSocketAddress.createUnresolved(peer.host(), peer.portOr(defaultPort)));
    }

    /** The valid ones as direct peers. */
    static List<DirectPeer> peers(Collection<String> texts) {
        PeerResolver resolver = new PeerResolver(texts);
        return Stream.concat(resolver.located().stream(), resolver.named().stream()).toList();
    }
}
