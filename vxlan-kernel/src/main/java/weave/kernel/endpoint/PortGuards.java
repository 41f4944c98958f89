package weave.kernel.endpoint;

import java.util.List;
import weave.kernel.link.Link;
import weave.kernel.link.Links;

/** Finds container ports at which no policy is enforced, by this process or by a predecessor. */
public final class PortGuards {
    private PortGuards() {}

    /**
     * The ports of a bridge that lead to another namespace and enforce no policy. Programs that
     * only count flows or track connections block nothing.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static List<Link> unguarded(String bridge) {
        try (Links links = new Links();
                PortPrograms programs = new PortPrograms()) {
            int index = links.byName(bridge).map(Link::index).orElse(-1);
            return links.all().stream()
                    .filter(link -> link.masterIndex() == index && link.leadsToNamespace())
                    .filter(port ->
                            !programs.enforcesPolicy(port, PortPrograms.FROM_CONTAINER)
                                    || !programs.enforcesPolicy(port, PortPrograms.TO_CONTAINER))
                    .toList();
        }
    }
}
