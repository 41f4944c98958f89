package weave.tools.flows;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import weave.core.policy.AddressPrefix;
import weave.tools.flows.model.FlowEnd;
import weave.tools.workload.registry.Workload;

/**
 * Finds who held a port or an address during an interval. The recorder ends an interval whenever
 * workloads change, so its traffic belongs to the holder at its start, or to the holder at its end
 * if there was none. Used by one thread at a time.
 */
final class EndTracker {
    /** An unknown address gets the name of a workload that is reported within this time. */
    static final long LATE_NAME_MILLIS = 10_000;

    /**
     * A workload vanishes from the registry while its host's daemon is down, so it stays until its
     * traffic ends.
     */
    static final long DEPARTED_MILLIS = 60_000;

    private final EndDirectory directory;
    private final String host;
    private final Map<Integer, Holder> byPort = new HashMap<>();
    private final Map<AddressPrefix, Holder> byAddress = new HashMap<>();
    private final Map<FlowEnd, EndRef> fixed = new HashMap<>();

    private Function<AddressPrefix, Optional<Workload>> atStart = _ -> Optional.empty();
    private Function<AddressPrefix, Optional<Workload>> atEnd = atStart;
    private long now;

    /** The state of a port or an address. */
    private final class Holder {
        private final EndRef ref;
        private final long since = now;
        private long lastUsed = now;

        /** {@code null} if no workload has been reported. */
        private Workload workload;

        Holder(Optional<Workload> known, Supplier<FlowEnd> otherwise) {
            workload = known.orElse(null);
            ref = new EndRef(known.map(directory::describe).orElseGet(otherwise));
        }

        void update(Workload current) {
            workload = current;
            ref.update(directory.describe(current));
        }

        boolean mayBe(Workload other) {
            return workload == null ? now - since <= LATE_NAME_MILLIS : isSame(workload, other);
        }
    }

    /**
     * @param host this host's nickname
     */
    EndTracker(EndDirectory directory, String host) {
        this.directory = directory;
        this.host = host;
    }

    /**
     * A port that was discovered before its runtime reported it changes its id, but not its MAC.
     */
    private static boolean isSame(Workload one, Workload other) {
        if (one.isPod() && other.isPod()) {
            return one.displayName().equals(other.displayName());
        }
        return one.host().equals(other.host())
                && (one.id().equals(other.id())
                        || one.name().isEmpty() && !Collections.disjoint(macs(one), macs(other)));
    }

    private static List<Long> macs(Workload workload) {
        return workload.interfaces().stream()
                .map(Workload.Interface::mac)
                .filter(mac -> mac != 0)
                .toList();
    }

    /**
     * Prepares for the samples of an interval that has just ended.
     *
     * @param attached every local workload of the interval, the latest reports last
     * @param holders the workload at each address now
     */
    void advance(
            long time,
            List<Workload> attached,
            Function<AddressPrefix, Optional<Workload>> holders) {
        now = time;
        atStart = atEnd;
        atEnd = holders;
        Map<Integer, Workload> local = new HashMap<>();
        attached.forEach(one -> one.interfaces().forEach(own -> local.put(own.port(), one)));
        local.forEach((port, one) -> holderAt(port).update(one));
        byAddress.entrySet().removeIf(entry -> !refresh(entry.getKey(), entry.getValue()));
    }

    /** Returns whether the holder still has the address. */
    private boolean refresh(AddressPrefix address, Holder holder) {
        Optional<Workload> current = workloadAt(address);
        if (current.isPresent()) {
            boolean isSame = holder.mayBe(current.get());
            if (isSame) {
                holder.update(current.get());
            }
            return isSame;
        }
        if (holder.workload != null) {
            return now - holder.lastUsed <= DEPARTED_MILLIS && directory.hostAt(address).isEmpty();
        }
        Optional<FlowEnd> node = directory.hostAt(address).map(name -> host(name, address));
        if (now - holder.since <= LATE_NAME_MILLIS) {
            node.ifPresent(holder.ref::update);
        }
        return node.map(holder.ref.end()::equals).orElse(true);
    }

    private Optional<Workload> workloadAt(AddressPrefix address) {
        Optional<Workload> first = atStart.apply(address);
        return atEnd.apply(address)
                .filter(last -> first.isEmpty() || isSame(first.get(), last))
                .or(() -> first);
    }

    /** The container at a local port. The kernel does not reuse a port's index. */
    EndRef atPort(int ifindex) {
        return holderAt(ifindex).ref;
    }

    private Holder holderAt(int ifindex) {
        Holder holder =
                byPort.computeIfAbsent(
                        ifindex,
                        _ ->
                                new Holder(
                                        Optional.empty(),
                                        () ->
                                                FlowEnd.of(
                                                        FlowEnd.Kind.CONTAINER,
                                                        host + ":port-" + ifindex,
                                                        List.of())));
        holder.lastUsed = now;
        return holder;
    }

    EndRef atAddress(AddressPrefix address) {
        Holder holder =
                byAddress.computeIfAbsent(
                        address,
                        _ -> new Holder(workloadAt(address), () -> withoutWorkload(address)));
        holder.lastUsed = now;
        return holder.ref;
    }

    /** The subnets of the container at a local port. */
    List<AddressPrefix> subnetsAt(int ifindex) {
        return Optional.ofNullable(holderAt(ifindex).workload).stream()
                .flatMap(one -> one.addresses().stream())
                .flatMap(cidr -> AddressPrefix.parse(cidr.network().toString()).stream())
                .toList();
    }

    boolean isWorkload(AddressPrefix address) {
        return workloadAt(address).isPresent();
    }

    /** This host, as the sender from one of its addresses. */
    EndRef ownHost(AddressPrefix address) {
        return fixed(host(host, address));
    }

    boolean isOwnHost(EndRef ref) {
        return ref.end().kind() == FlowEnd.Kind.HOST && ref.end().name().equals(host);
    }

    /** An end whose description never changes. */
    EndRef fixed(FlowEnd end) {
        return fixed.computeIfAbsent(end, EndRef::new);
    }

    private FlowEnd withoutWorkload(AddressPrefix address) {
        return directory
                .hostAt(address)
                .map(name -> host(name, address))
                .orElseGet(() -> ExternalEnds.of(address));
    }

    private static FlowEnd host(String name, AddressPrefix address) {
        return FlowEnd.of(FlowEnd.Kind.HOST, name, List.of(address.toString()));
    }

    /** Forgets the ends that no recorded flow has. */
    void retain(Set<EndRef> used) {
        byAddress.values().removeIf(holder -> !used.contains(holder.ref));
        byPort.values()
                .removeIf(holder ->
                        now - holder.lastUsed > DEPARTED_MILLIS && !used.contains(holder.ref));
        fixed.values().retainAll(used);
    }
}
