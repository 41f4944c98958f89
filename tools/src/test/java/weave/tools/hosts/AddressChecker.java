package weave.tools.hosts;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.testkit.NetworkNamespace;

/**
 * Finds duplicate addresses by reading every interface of every host and container from the kernel.
 * It never queries a daemon.
 */
final class AddressChecker {
    private final List<HistoryHost> hosts;
    private Map<String, List<Holder>> tolerated = Map.of();

    /** An interface that has an address. */
    record Holder(HistoryHost host, NetworkNamespace namespace, String device, String address) {
        boolean isContainer() {
            return !namespace.equals(host.namespace());
        }

        @Override
        public String toString() {
            return device + " of " + (isContainer() ? namespace.name() + " on " : "") + host;
        }
    }

    AddressChecker(List<HistoryHost> hosts) {
        this.hosts = hosts;
    }

    /**
     * Fails on a duplicate that the previous check did not see.
     *
     * @param unavoidable whether a new duplicate between these holders is tolerated
     */
    void check(Predicate<List<Holder>> unavoidable) {
        SortedMap<String, List<Holder>> duplicates = duplicates();
        duplicates.forEach((address, holders) -> {
            boolean isKnown = tolerated.getOrDefault(address, List.of()).containsAll(holders);
            if (!isKnown && !unavoidable.test(holders)) {
                throw new AssertionError("duplicate address " + address + ": " + holders);
            }
        });
        tolerated = duplicates;
    }

    /** The addresses that several interfaces have now. */
    SortedMap<String, List<Holder>> duplicates() {
        SortedMap<String, List<Holder>> byAddress = new TreeMap<>();
        for (Holder holder : holders()) {
            byAddress.computeIfAbsent(holder.address(), _ -> new ArrayList<>()).add(holder);
        }
        byAddress.values().removeIf(holders -> holders.size() < 2);
        return byAddress;
    }

    /** Every global address but the underlay's. An IPv6 address counts as its IPv4 twin. */
    List<Holder> holders() {
        List<Holder> holders = new ArrayList<>();
        for (HistoryHost host : hosts) {
            Map<String, NetworkNamespace> namespaces = new HashMap<>();
            StringBuilder script = new StringBuilder("set -e");
            for (NetworkNamespace namespace : host.namespaces()) {
                namespaces.put(namespace.name(), namespace);
                script.append(
                        "; echo %1$s; ip -n %1$s -o addr show scope global"
                                .formatted(namespace.name()));
            }
            String listing = host.namespace().run("sh", "-c", script.toString()).orFail();
            NetworkNamespace current = host.namespace();
            for (String line : listing.lines().toList()) {
                if (namespaces.containsKey(line)) {
                    current = namespaces.get(line);
                    continue;
                }
                // 7: ethwe    inet 10.32.0.1/12 brd ...
                String[] fields = line.split("[ /]+", -1);
                if (!fields[1].equals("lo") && !fields[3].equals(host.address())) {
                    holders.add(new Holder(host, current, fields[1], asIpv4(fields[3])));
                }
            }
        }
        return holders.stream().distinct().toList();
    }

    /** The last 32 bits of an address. */
    private static String asIpv4(String address) {
        byte[] bytes = InetAddress.ofLiteral(address).getAddress();
        return IntStream.range(bytes.length - Integer.BYTES, bytes.length)
                .mapToObj(i -> String.valueOf(Byte.toUnsignedInt(bytes[i])))
                .collect(Collectors.joining("."));
    }
}
