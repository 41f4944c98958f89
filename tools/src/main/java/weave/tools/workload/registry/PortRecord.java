package weave.tools.workload.registry;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.WorkloadRegistry.Predecessor;

/**
 * Stores the MAC and the addresses of each port. A starting daemon reads interfaces from inside
 * their containers, so without this record a container could configure another's address and become
 * its owner at the next restart. Thread-safe.
 *
 * <pre>
 *   index/name/MAC of the port TAB container's MAC TAB cidr …
 * </pre>
 */
final class PortRecord {
    private static final String KEY = "port-addresses";
    private static final String SEPARATOR = "\t";
    private static final int HEX = 16;

    /**
     * A line which says that this daemon also saves the other hosts' workloads. A release that does
     * not save them ignores the line and removes it, so that their file is known to be outdated.
     */
    private static final String SAVES_WORKLOADS = "saves-workloads";

    private final HostState host;
    private final StateStore store;
    private final Predecessor predecessor;

    /** The limits for interfaces that are read from a container, by port index. */
    private final Map<Integer, Entry> limits = new ConcurrentHashMap<>();

    private record Entry(long mac, Set<Cidr> addresses) {
        Entry plus(Entry other) {
            List<Cidr> all = new ArrayList<>(addresses);
            all.addAll(other.addresses);
            return new Entry(mac, Set.copyOf(all));
        }
    }

    /** Loads the entries of the ports that still exist. */
    PortRecord(HostState host, StateStore store) {
        this.host = host;
        this.store = store;
        Map<String, Integer> indexes = new HashMap<>();
        host.snapshot().links().forEach(link -> indexes.put(key(link), link.index()));
        String text = new String(store.get(KEY).orElse(new byte[0]), StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            List<String> parts = Arrays.asList(line.split(SEPARATOR));
            Integer port = indexes.get(parts.getFirst());
            if (port != null) {
                Set<Cidr> addresses =
                        parts.stream().skip(2).map(Cidr::parse).collect(Collectors.toSet());
                limits.put(port, new Entry(Long.parseLong(parts.get(1), HEX), addresses));
            }
        }
        if (limits.isEmpty()) {
            predecessor = Predecessor.NONE;
        } else if (text.lines().anyMatch(SAVES_WORKLOADS::equals)) {
            predecessor = Predecessor.WITH_SAVED_WORKLOADS;
        } else {
            predecessor = Predecessor.WITHOUT_SAVED_WORKLOADS;
        }
    }

    Predecessor predecessor() {
        return predecessor;
    }

    /** Deletes the record, which a daemon that does not maintain it would leave stale. */
    static void discard(StateStore store) {
        if (store.get(KEY).filter(text -> text.length > 0).isPresent()) {
            store.putOrDefer(KEY, new byte[0]);
        }
    }

    /** Indexes are reused after a reboot. The container can change none of the three parts. */
    private static String key(Link port) {
        return port.index() + "/" + port.name() + "/" + Long.toHexString(port.mac());
    }

    /** The interface with its recorded MAC and addresses only; unchanged if its port is new. */
    Interface restrict(Interface observed) {
        Entry limit = limits.get(observed.port());
        if (limit == null) {
            return observed;
        }
        List<Cidr> foreign = new ArrayList<>(observed.addresses());
        foreign.removeAll(limit.addresses);
        return observed.without(foreign).withMac(limit.mac);
    }

    /** Replaces the limit of a port. */
    void limitTo(int port, List<Interface> verified) {
        verified.stream()
                .map(PortRecord::entry)
                .reduce(Entry::plus)
                .ifPresent(limit -> limits.put(port, limit));
    }

    private static Entry entry(Interface one) {
        return new Entry(one.mac(), Set.copyOf(one.addresses()));
    }

    /** The entry of each port that has addresses, by ascending index. */
    private static Map<Integer, Entry> entries(List<Interface> interfaces) {
        Map<Integer, Entry> entries = new TreeMap<>();
        interfaces.stream()
                .filter(one -> !one.addresses().isEmpty())
                .forEach(one -> entries.merge(one.port(), entry(one), Entry::plus));
        return entries;
    }

    /** Whether a port that is in both lists has another MAC or other addresses in the second. */
    static boolean isAnyPortChanged(List<Interface> before, List<Interface> after) {
        Map<Integer, Entry> earlier = entries(before);
        return entries(after).entrySet().stream()
                .anyMatch(now ->
                        !earlier.getOrDefault(now.getKey(), now.getValue()).equals(now.getValue()));
    }

    /**
     * Stores the registry's interfaces if they have changed. A failed write is retried by the
     * store, and reported in status.
     */
    synchronized void save(Supplier<List<Interface>> registered) {
        List<Interface> interfaces = registered.get();
        Map<Integer, Link> links = new HashMap<>();
        if (!interfaces.isEmpty() || !limits.isEmpty()) {
            host.snapshot().links().forEach(link -> links.put(link.index(), link));
        }
        limits.keySet().retainAll(links.keySet());
        Map<Integer, Entry> entries = entries(interfaces);
        entries.keySet().retainAll(links.keySet());
        limits.forEach(entries::putIfAbsent);
        List<String> lines = new ArrayList<>();
        entries.forEach((port, entry) -> lines.add(line(links.get(port), entry)));
        if (!lines.isEmpty()) {
            lines.add(SAVES_WORKLOADS);
        }
        byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(text, store.get(KEY).orElse(new byte[0]))) {
            store.putOrDefer(KEY, text);
        }
    }

    private static String line(Link port, Entry entry) {
        List<String> parts = new ArrayList<>(List.of(key(port), Long.toHexString(entry.mac)));
        entry.addresses.stream().map(Cidr::toString).sorted().forEach(parts::add);
        return String.join(SEPARATOR, parts);
    }
}
