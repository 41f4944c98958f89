package weave.kernel.vxlan.device;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import weave.kernel.attach.TcxReader;
import weave.kernel.endpoint.AttachedPrograms.Guard;
import weave.kernel.link.Link;

/**
 * What others have for the frames of the bridge's ports: queueing disciplines, filters, BPF
 * programs and listeners. Such a port's frames go through it. Used by one thread, except where it
 * says otherwise.
 */
public final class PortControls {
    private static final Logger LOG = System.getLogger("weaved.fastdp");
    private static final int HASH_FACTOR = 31;

    private final PortHooks hooks;

    /**
     * A port that was looked at.
     *
     * @param foreign what others have there, in words; "" if nothing
     * @param guard its endpoint programs
     * @param unannounced a hash of its programs at TCX and of its packet sockets
     */
    private record Port(String name, String foreign, Guard guard, long unannounced) {}

    private final Map<Integer, Port> ports = new ConcurrentHashMap<>();

    private final TcxReader tcx = new TcxReader();

    public PortControls(PortHooks hooks) {
        this.hooks = hooks;
    }

    /**
     * Looks at a port.
     *
     * @return whether it is otherwise than at the last look
     */
    boolean look(Link port, Surroundings surroundings) {
        // First, so that a change during the inspection leads to another.
        long unannounced = unannounced(port.index(), surroundings.heard());
        String foreign = hooks.foreignControl(port, surroundings);
        Port now = new Port(port.name(), foreign, hooks.guard(port), unannounced);
        Port before = ports.put(port.index(), now);
        boolean isOther = !foreign.equals(before == null ? "" : before.foreign);
        if (isOther) {
            LOG.log(
                    Level.INFO,
                    foreign.isEmpty()
                            ? "frames bypass port " + port.name() + " again"
                            : "frames go " + text(port.name(), foreign));
        }
        return isOther || before != null && before.guard != now.guard;
    }

    private static String text(String port, String foreign) {
        return "through port " + port + " instead of bypassing it: it has " + foreign;
    }

    /** Tells whether frames have to go through a port, by the last look. */
    boolean isForeign(int index) {
        Port port = ports.get(index);
        return port != null && !port.foreign.isEmpty();
    }

    /** The endpoint programs of a port, by the last look. */
    Guard guard(int index) {
        Port port = ports.get(index);
        return port == null ? Guard.NONE : port.guard;
    }

    /** Whether there are ports to look at. */
    public boolean arePresent() {
        return !ports.isEmpty();
    }

    void retainAll(Collection<Integer> indexes) {
        ports.keySet().retainAll(indexes);
    }

    /**
     * Lists the ports through which frames have to go, one line each. May be called on any thread.
     */
    public List<String> list() {
        return ports.values().stream()
                .filter(port -> !port.foreign.isEmpty())
                .map(port -> text(port.name, port.foreign))
                .sorted()
                .toList();
    }

    /**
     * Whether a port has other BPF programs at TCX or other listeners than at its last look. The
     * kernel announces neither. May be called on any thread in the ports' network namespace.
     */
    public boolean haveGuestsChanged() {
        Set<Integer> heard = ports.isEmpty() ? Set.of() : PacketSockets.interfaces();
        return ports.entrySet().stream()
                .anyMatch(port -> port.getValue().unannounced != unannounced(port.getKey(), heard));
    }

    private synchronized long unannounced(int index, Set<Integer> heard) {
        long programs = tcx.fingerprint(index, true) * HASH_FACTOR + tcx.fingerprint(index, false);
        return programs * HASH_FACTOR + (heard.contains(index) ? 1 : 0);
    }
}
