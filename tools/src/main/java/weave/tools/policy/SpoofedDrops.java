package weave.tools.policy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import weave.core.policy.Remote;
import weave.core.policy.Workload;
import weave.kernel.endpoint.maps.Drop;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.Plural;

/** Counts and describes the packets that source verification has dropped. Thread-safe. */
final class SpoofedDrops {
    /** Stands in for the policies' names where drops are listed by policy. */
    static final String REASON = "source verification";

    private static final String GUEST = "a macvlan guest of the bridge";
    private static final Duration FINDING_LIFETIME = Duration.ofMinutes(10);
    private static final int FINDINGS_MAX = 10;
    private static final String REMEDY =
            "if it is a router or a VRRP member, add it to "
                    + SourceRules.EXEMPT_FLAG
                    + " (SOURCE_EXEMPT in Kubernetes); assign further addresses with weave"
                    + " attach; otherwise inspect the container";
    private static final String GUEST_REMEDY =
            "inspect the macvlan, macvtap and ipvlan interfaces on the bridge; connect a router"
                    + " with weave attach instead, and add it to "
                    + SourceRules.EXEMPT_FLAG;

    private final LongSupplier nanoTime;
    private final IntFunction<Optional<String>> portNames;
    private final Map<String, Latest> bySender = new TreeMap<>();
    private long total;

    private record Latest(String source, String remedy, long nanos) {}

    SpoofedDrops(LongSupplier nanoTime, IntFunction<Optional<String>> portNames) {
        this.portNames = portNames;
        this.nanoTime = nanoTime;
    }

    /**
     * @param sender empty if the port's workload is unknown
     * @param claimed the packets' source address, and its owner
     * @return the line for the log
     */
    synchronized String add(int port, Optional<Workload> sender, Remote claimed, long packets) {
        boolean isGuest = port == Drop.GUEST;
        Optional<String> link = sender.isPresent() ? Optional.empty() : portNames.apply(port);
        String name =
                sender.map(Workload::fullName)
                        .orElse(isGuest ? GUEST : "port " + link.orElse(Integer.toString(port)));
        String remedy = link.map(SpoofedDrops::portRemedy).orElse(isGuest ? GUEST_REMEDY : REMEDY);
        String source = source(sender, claimed);
        total += packets;
        expire();
        bySender.put(name, new Latest(source, remedy, nanoTime.getAsLong()));
        return "blocked %s from %s with %s, by %s; a router needs %s"
                .formatted(
                        Plural.count(packets, "packet"),
                        name,
                        source,
                        REASON,
                        (isGuest ? "weave attach and " : "") + SourceRules.EXEMPT_FLAG);
    }

    private static String portRemedy(String port) {
        String flag = SourceRules.EXEMPT_FLAG + "=" + SourceRules.PORT_PREFIX + port;
        return "inspect the guest; if the port leads to a router or a LAN, restart weaved with "
                + flag
                + "; everything behind it can then use any address";
    }

    /** The kernel records only the IP address, also if another field was the reason. */
    private static String source(Optional<Workload> sender, Remote claimed) {
        if (sender.filter(one -> one.addresses().contains(claimed.address())).isPresent()) {
            return "a foreign MAC address or a router's message";
        }
        return "the foreign source "
                + claimed.address()
                + claimed.workload().map(owner -> " of " + owner.fullName()).orElse("");
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        bySender.values().removeIf(one -> now - one.nanos > FINDING_LIFETIME.toNanos());
    }

    synchronized long total() {
        return total;
    }

    /** One for each recent sender. */
    synchronized List<Finding> findings() {
        expire();
        return bySender.entrySet().stream()
                .limit(FINDINGS_MAX)
                .map(one -> finding(one.getKey(), one.getValue()))
                .toList();
    }

    private static Finding finding(String sender, Latest latest) {
        return Finding.warn(
                Reasons.SOURCE_SPOOFED,
                sender,
                sender + " has sent packets with " + latest.source + ", which are dropped",
                latest.remedy);
    }
}
