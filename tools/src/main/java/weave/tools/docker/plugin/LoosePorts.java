package weave.tools.docker.plugin;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.workload.HostEnds;

/** Puts containers back on the switch whose bridge somebody has deleted. Used by one thread. */
final class LoosePorts {
    private final HostEnds host;
    private Set<Integer> before = Set.of();

    LoosePorts(HostEnds host) {
        this.host = host;
    }

    /** Looks once. One that is being plugged in is loose for a moment, too. */
    void look() {
        Set<Integer> now;
        try (Links links = new Links()) {
            now =
                    links.all().stream()
                            .filter(link ->
                                    link.masterIndex() == 0
                                            && link.peerNamespaceId() >= 0
                                            && Endpoint.ofPort(link.name()).isPresent())
                            .map(Link::index)
                            .collect(Collectors.toSet());
        }
        List<Integer> left = now.stream().filter(before::contains).toList();
        if (!left.isEmpty()) {
            host.plugInAgain(left);
        }
        before = new HashSet<>(now);
    }
}
