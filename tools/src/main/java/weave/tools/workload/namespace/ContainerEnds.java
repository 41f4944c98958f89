package weave.tools.workload.namespace;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.tools.workload.namespace.AttachedContainers.Entrance;

/** Finds the containers' ends of the bridge's ports, however they were attached. */
public final class ContainerEnds {
    private ContainerEnds() {}

    /**
     * Runs an action for the other end of each port, on a thread in that end's network namespace. A
     * port whose namespace has neither a process nor a name is skipped.
     *
     * @param ports the indexes of the host's ends
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static void visit(Set<Integer> ports, Consumer<Link> action) {
        Set<Integer> remaining = new HashSet<>(ports);
        try (Namespace host = Namespace.current()) {
            // The newest containers are the most likely ones, and have the highest process ids.
            List<Map.Entry<Long, List<Entrance>>> all =
                    List.copyOf(AttachedContainers.entrances(host).entrySet()).reversed();
            for (int i = 0; i < all.size() && !remaining.isEmpty(); i++) {
                try (Namespace namespace =
                        AttachedContainers.open(all.get(i).getValue(), all.get(i).getKey())) {
                    if (namespace != null) {
                        remaining.removeAll(namespace.call(() -> visitHere(host, ports, action)));
                    }
                }
            }
        }
    }

    private static List<Integer> visitHere(
            Namespace host, Set<Integer> ports, Consumer<Link> action) {
        try (Links links = new Links()) {
            List<Link> ends = AttachedContainers.endsHere(links, host, ports);
            ends.forEach(action);
            return ends.stream().map(Link::peerIndex).toList();
        }
    }
}
