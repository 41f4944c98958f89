package weave.kernel.vxlan.device;

import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.kernel.link.Link;
import weave.kernel.tc.Qdisc;
import weave.kernel.tc.TrafficControl;

/**
 * What there was at links when somebody looked. The kernel lists that of all links, whichever is
 * asked for; so who looks at many does it once.
 *
 * @param disciplines by the index of the link
 * @param heard the links at which somebody listens
 */
record Surroundings(Map<Integer, List<Qdisc>> disciplines, Set<Integer> heard) {
    static Surroundings now(TrafficControl control) {
        return new Surroundings(control.qdiscs(), PacketSockets.interfaces());
    }

    /** Whether a link can have filters. */
    boolean hasClsact(Link link) {
        return disciplines(link).stream().anyMatch(one -> one.kind().equals("clsact"));
    }

    List<Qdisc> disciplines(Link link) {
        return disciplines.getOrDefault(link.index(), List.of());
    }
}
