package weave.gossip.mesh;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Checks peers as people write them, without looking a name up. */
public final class PeerSyntax {
    private PeerSyntax() {}

    /** Whether a text is {@code host[:port]}, with a name or an IPv4 address as the host. */
    public static boolean isValid(String text) {
        return new PeerResolver(List.of(text)).errors().isEmpty();
    }

    /** The valid ones as direct peers. */
    static List<DirectPeer> peers(Collection<String> texts) {
        PeerResolver resolver = new PeerResolver(texts);
        return Stream.concat(resolver.located().stream(), resolver.named().stream()).toList();
    }
}
