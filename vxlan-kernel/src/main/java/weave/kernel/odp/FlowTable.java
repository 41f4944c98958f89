package weave.kernel.odp;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.Crowd;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.odp.FlowAction.SetTunnel;
import weave.linux.LinuxException;

/**
 * The flows that we have made in the kernel. Changes are written there at once, and only changes.
 */
final class FlowTable {
    private static final Logger LOG = System.getLogger("weaved.odp");

    /**
     * The age at which a flow is removed even if it is in use. So now and then a frame comes to
     * user space, which renews what is known of its addresses.
     */
    private static final long AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /**
     * The most flows. Beyond that, the port or neighbour whose frames have the most loses its
     * oldest ones.
     */
    private static final int SIZE_MAX = 131_072;

    /**
     * If a frame comes up although its flow was written longer ago than this, the frame did not
     * just pass that on its way: somebody has deleted the flow.
     */
    private static final long WRITTEN_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Openvswitch kernel;
    private final Datapath datapath;
    private final FlowCompiler compiler;
    private final OdpNeighbours neighbours;
    private final FlowTraffic traffic;
    private final Map<FlowKey, Entry> entries = new HashMap<>();

    /** Neighbours for which adopted flows are not held. */
    private final Set<Long> dropped = new HashSet<>();

    private boolean isAdopting;
    private long refused;
    private String lastRefusal = "";

    private static final class Entry {
        private final FlowKey key;
        private final long sinceNanos;
        private final List<FlowAction> actions;
        private long writtenNanos;
        private boolean isAdopted;

        private Entry(FlowKey key, List<FlowAction> actions, boolean isAdopted, long nowNanos) {
            this.key = key;
            this.actions = actions;
            this.isAdopted = isAdopted;
            this.sinceNanos = nowNanos;
            this.writtenNanos = nowNanos;
        }
    }

    FlowTable(
            Openvswitch kernel,
            Datapath datapath,
            FlowCompiler compiler,
            OdpNeighbours neighbours,
            FlowTraffic traffic) {
        this.kernel = kernel;
        this.datapath = datapath;
        this.compiler = compiler;
        this.neighbours = neighbours;
        this.traffic = traffic;
    }

    /**
     * Takes over a flow that was found. It stays as it is until {@link #endAdoption}, or until it
     * is known what it should be.
     */
    void adopt(Flow flow, long nowNanos) {
        isAdopting = true;
        entries.put(flow.key(), new Entry(flow.key(), flow.actions(), true, nowNanos));
    }

    /** From now on, flows that were found are treated like those that we have made. */
    void endAdoption() {
        isAdopting = false;
        dropped.clear();
        entries.values().forEach(entry -> entry.isAdopted = false);
    }

    /**
     * From the next review on, adopted flows whose route leads to this neighbour are not held.
     *
     * @return whether that review can have another result than the last
     */
    boolean stopAdopting(long neighbour) {
        return isAdopting && dropped.add(neighbour);
    }

    private boolean leadsToDropped(FlowAction action) {
        if (!(action instanceof SetTunnel tunnel)) {
            return false;
        }
        ForwardingSnapshot routes = compiler.snapshot();
        long peer = routes.principal(VxlanLayout.destinationShortId(tunnel.id()));
        return dropped.contains(routes.nextHop(peer));
    }

    boolean isAdopting() {
        return isAdopting;
    }

    /** The number of flows. */
    int size() {
        return entries.size();
    }

    /** How often the kernel has refused something. */
    long refused() {
        return refused;
    }

    /** The last refusal in words. */
    String lastRefusal() {
        return lastRefusal;
    }

    /**
     * Makes a flow for a frame that none took, if there is to be one.
     *
     * @return whether the flow is new
     */
    boolean make(Treatment treatment, long nowNanos) {
        if (!treatment.isFlow()) {
            return false;
        }
        Entry entry = entries.get(treatment.key());
        if (entry != null && entry.actions.equals(treatment.actions())) {
            if (nowNanos - entry.writtenNanos > WRITTEN_NANOS_MAX) {
                writeAgain(entry, nowNanos);
            }
            return false;
        }
        if (entry == null && entries.size() >= SIZE_MAX) {
            makeRoom(nowNanos);
        }
        return put(treatment.key(), treatment.actions(), nowNanos);
    }

    private void makeRoom(long nowNanos) {
        List<Entry> all = List.copyOf(entries.values());
        Crowd crowd = new Crowd(all.size());
        for (Entry entry : all) {
            TunnelKey tunnel = entry.key.tunnel();
            long source = tunnel == null ? -entry.key.inPort() - 1 : tunnel.source() & 0xFFFF_FFFFL;
            crowd.add(source, entry.sinceNanos - nowNanos);
        }
        for (int chosen : crowd.surplus()) {
            remove(all.get(chosen));
        }
    }

    /** Looks at all flows again, because something on which they depend may have changed. */
    void review(long nowNanos) {
        for (Entry entry : List.copyOf(entries.values())) {
            Treatment treatment = compiler.compile(entry.key);
            if (!treatment.isFlow() || !treatment.key().equals(entry.key)) {
                if (!isHeld(entry)) {
                    remove(entry);
                }
            } else if (!treatment.actions().equals(entry.actions)) {
                put(entry.key, treatment.actions(), nowNanos);
            } else {
                entry.isAdopted = false;
            }
        }
    }

    /** Removes old flows, but for the one for all frames from user space, which costs nothing. */
    void expire(long nowNanos) {
        removeIf(entry ->
                nowNanos - entry.sinceNanos > AGE_NANOS_MAX
                        && !entry.key.equals(FlowKey.ofPort(entry.key.inPort())));
    }

    /**
     * Removes the flows of a port that is gone. The next port may get the same number, and must not
     * get frames for the old one.
     */
    void removePort(int port) {
        removeIf(entry ->
                entry.key.inPort() == port
                        || entry.actions.stream()
                                .flatMapToInt(FlowAction::ports)
                                .anyMatch(one -> one == port));
    }

    /** Removes the flows for what an address sends from other peers. */
    void removeFromTunnels(long source) {
        removeIf(entry -> entry.key.tunnel() != null && entry.key.source() == source);
    }

    private void removeIf(Predicate<Entry> condition) {
        List<Entry> found = new ArrayList<>();
        entries.values().stream().filter(condition).forEach(found::add);
        found.forEach(this::remove);
    }

    /** Whether a flow goes on although its way is not known now. */
    private boolean isHeld(Entry entry) {
        if (involvesRevoked(entry)) {
            return false;
        }
        if (entry.isAdopted) {
            return entry.actions.stream().noneMatch(this::leadsToDropped);
        }
        boolean isFromLeaving =
                entry.key.tunnel() != null && isLeaving(entry.key.tunnel().source());
        return isFromLeaving
                || entry.actions.stream()
                        .anyMatch(action ->
                                action instanceof SetTunnel tunnel
                                        && isLeaving(tunnel.destination()));
    }

    private boolean involvesRevoked(Entry entry) {
        return entry.key.tunnel() != null && namesRevoked(entry.key.tunnel().id())
                || entry.actions.stream()
                        .anyMatch(action ->
                                action instanceof SetTunnel tunnel && namesRevoked(tunnel.id()));
    }

    private boolean namesRevoked(int tunnelId) {
        BitSet revoked = compiler.snapshot().revokedShortIds();
        return revoked.get(VxlanLayout.sourceShortId(tunnelId))
                || revoked.get(VxlanLayout.destinationShortId(tunnelId));
    }

    private boolean isLeaving(int ip) {
        return neighbours.isLeaving(ip) || neighbours.hasLostRoute(ip, compiler.snapshot());
    }

    private boolean put(FlowKey key, List<FlowAction> actions, long nowNanos) {
        try {
            Optional<Flow> flow = kernel.putFlow(datapath, key, actions);
            Entry previous = entries.put(key, new Entry(key, actions, false, nowNanos));
            if (previous != null && flow.isPresent()) {
                traffic.replaced(key, previous.actions, flow.get());
            }
            return true;
        } catch (LinuxException e) {
            refuse(e);
            return false;
        }
    }

    private void writeAgain(Entry entry, long nowNanos) {
        entry.writtenNanos = nowNanos;
        try {
            kernel.putFlow(datapath, entry.key, entry.actions)
                    .ifPresent(flow -> traffic.replaced(entry.key, entry.actions, flow));
        } catch (LinuxException e) {
            refuse(e);
        }
    }

    private void remove(Entry entry) {
        entries.remove(entry.key);
        try {
            kernel.deleteFlow(datapath, entry.key)
                    .ifPresent(last -> traffic.removed(entry.key, entry.actions, last));
        } catch (LinuxException e) {
            refuse(e);
        }
    }

    /** Notes that the kernel has refused something. */
    void refuse(LinuxException refusal) {
        refused++;
        if (!refusal.getMessage().equals(lastRefusal)) {
            LOG.log(Level.WARNING, refusal.getMessage());
        }
        lastRefusal = refusal.getMessage();
    }

    /** Whether all ports of a flow are there. */
    static boolean fits(Flow flow, OdpPorts ports) {
        if (!flow.isOurs() || !isPort(flow.key().inPort(), ports)) {
            return false;
        }
        return flow.actions().stream()
                .flatMapToInt(FlowAction::ports)
                .allMatch(port -> isPort(port, ports));
    }

    private static boolean isPort(int number, OdpPorts ports) {
        return number == ports.userSpace() || ports.isLocal(number) || ports.isTunnel(number);
    }
}
