package weave.tools.observe.trace;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.Workload;

/**
 * Finds the hosts of containers and pods in the workload registry and in DNS. DNS also covers the
 * containers of Weave Net peers, which announce no workloads.
 *
 * @param workloads of all hosts
 * @param names the DNS table, including tombstones
 * @param domain the DNS domain, with its final dot
 */
record ContainerLocator(
        List<Workload> workloads, List<NameEntry> names, String domain, PodLocator pods) {
    /** A shorter prefix, such as {@code db}, is more likely a name than part of an ID. */
    private static final int ID_PREFIX_MIN = 4;

    /**
     * One container that matches.
     *
     * @param label text that identifies it unambiguously: its address, or else its ID
     */
    record Match(PeerName host, String label, List<String> addresses) {}

    /** The first of these that has matches: name or ID, DNS name, ID prefix. */
    List<Match> byName(String text) {
        List<Match> found =
                matching(one ->
                        Stream.of(one.name(), one.displayName(), one.id(), one.containerId())
                                .anyMatch(text::equals));
        if (found.isEmpty()) {
            found = byDnsName(text);
        }
        if (found.isEmpty() && text.length() >= ID_PREFIX_MIN) {
            found = matching(one -> hasIdPrefix(one.containerId(), text));
        }
        return found;
    }

    /** Names of network namespaces serve as IDs too, but must be given in full. */
    private static boolean hasIdPrefix(String id, String prefix) {
        return id.startsWith(prefix) && Identity.isContainerId(id);
    }

    List<Match> byMac(long mac) {
        return matching(
                one -> mac != 0 && one.interfaces().stream().anyMatch(link -> link.mac() == mac));
    }

    List<Match> byAddress(InetAddress address) {
        List<Match> found =
                matching(one ->
                        one.addresses().stream().anyMatch(cidr -> cidr.address().equals(address)));
        if (!found.isEmpty()) {
            return found;
        }
        // Any host may register an external name, so its origin does not locate the address.
        String text = NetUtil.toAddressString(address);
        return addressRecords()
                .filter(entry -> !entry.containerId().equals(Nameserver.EXTERNAL))
                .filter(entry -> entry.data().text().equals(text))
                .map(entry -> new Match(entry.origin(), text, List.of(text)))
                .distinct()
                .toList();
    }

    private List<Match> byDnsName(String text) {
        List<String> spellings = List.of(text, text + ".", text + "." + domain);
        return addressRecords()
                .filter(entry -> spellings.stream().anyMatch(entry.hostname()::equalsIgnoreCase))
                .map(entry -> entry.data().text())
                .distinct()
                .flatMap(address -> byAddress(InetAddress.ofLiteral(address)).stream())
                .distinct()
                .toList();
    }

    private Stream<NameEntry> addressRecords() {
        return names.stream().filter(entry -> entry.isLive() && entry.data().isAddress());
    }

    private List<Match> matching(Predicate<Workload> test) {
        return workloads.stream().filter(test).flatMap(one -> match(one).stream()).toList();
    }

    private Optional<Match> match(Workload workload) {
        List<String> addresses = workload.addresses().stream().map(Cidr::addressText).toList();
        String label =
                addresses.isEmpty() ? Identity.shown(workload.containerId()) : addresses.getFirst();
        return pods.hostOf(workload).map(host -> new Match(host, label, addresses));
    }
}
