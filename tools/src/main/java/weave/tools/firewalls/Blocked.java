package weave.tools.firewalls;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.firewalls.verdict.Packet;

/** The part of the needed traffic that one firewall blocks, and the findings that say so. */
record Blocked(String firewall, NeededTraffic traffic, Predicate<Packet> isBlocked) {
    List<Packet> among(List<Packet> packets) {
        return packets.stream().filter(isBlocked).toList();
    }

    /** The forwarded traffic that is blocked, in words. */
    List<String> forwarding() {
        List<String> kinds = new ArrayList<>();
        List<Packet> bridged = among(traffic.bridged());
        if (!bridged.isEmpty()) {
            boolean isAll = bridged.size() == traffic.bridged().size();
            String family = bridged.getFirst().family().name().replace("IPV", "IPv") + " ";
            kinds.add((isAll ? "" : family) + "traffic between containers");
        }
        if (!traffic.outbound().isEmpty() && traffic.outbound().stream().allMatch(isBlocked)) {
            kinds.add("traffic from containers to other networks");
        }
        return kinds;
    }

    /** The closed mesh ports of the uplink address that has the fewest. */
    List<Packet> closedPorts(List<List<Packet>> uplinks) {
        return uplinks.stream()
                .map(this::among)
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    Finding containers(Finding.Severity severity, List<String> kinds, String where, String remedy) {
        return new Finding(
                Reasons.FIREWALL_BLOCKS_CONTAINERS,
                severity,
                firewall,
                firewall + " blocks " + String.join(", ", kinds) + where,
                remedy);
    }

    /** Only a warning: a single host needs no port, and one that dials out manages without. */
    Finding ports(List<Packet> closed, String where, String remedy) {
        List<String> ports =
                closed.stream().map(one -> one.port() + "/" + one.protocolName()).toList();
        return Finding.warn(
                Reasons.FIREWALL_BLOCKS_MESH,
                firewall,
                firewall + " blocks the mesh ports " + String.join(", ", ports) + where,
                remedy);
    }
}
