package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;

/**
 * Checks that no address is allocated twice. It knows only the hosts' interfaces. It tolerates a
 * duplicate only after one of the guarantee's limits was reached, and only between hosts that were
 * not in contact.
 */
final class DuplicateChecker {
    static final double CONTACT_SECONDS = 3;

    private final HistoryNetwork network;

    /** The names whose ranges were taken over, until their hosts start again. */
    private final Set<PeerName> removed = new HashSet<>();

    private boolean isPastLimit;

    /** Since when every host has run and reached all others; negative while that is not so. */
    private long wholeSinceNanos = -1;

    DuplicateChecker(HistoryNetwork network) {
        this.network = network;
    }

    /** Sees every address that is about to be put on an interface. */
    void check(HistoryHost host, Cidr cidr) {
        limitIf(
                host.isInNetwork && host.identity == null && host.directPeers.isEmpty(),
                "a host that knows no peers");
        network.count(
                isPastLimit || !host.isInNetwork ? "configured without a promise" : "configured");
        network.guard(() ->
                holders().getOrDefault(cidr.number(), List.of()).stream()
                        .filter(_ -> host.isInNetwork)
                        .forEach(holder -> duplicate(host, cidr, holder)));
    }

    /** The host's addresses count from now on. */
    void entered(HistoryHost host) {
        if (!host.isInNetwork) {
            limitIf(
                    network.inside().stream().anyMatch(it -> it.name().equals(host.name())),
                    "two hosts with one name");
            wholeSinceNanos = -1;
            for (Cidr cidr : host.machine.interfaces.values()) {
                holders()
                        .getOrDefault(cidr.number(), List.of())
                        .forEach(holder -> duplicate(host, cidr, holder));
            }
            host.isInNetwork = true;
        }
    }

    /** The former issuer reclaims the host's ranges if it does not accept the new key. */
    void replacingKey(HistoryHost host) {
        limitIf(isRevokedEphemeral(host), "a revoked ephemeral host that joins again");
    }

    /** A member in the transition also connects to a host that has not joined. */
    void connectionsChanged(HistoryHost host) {
        if (!host.isInNetwork && !host.router().membership().neighbours().isEmpty()) {
            limitIf(host.hasRing(), "seeded apart");
            entered(host);
        }
    }

    void started(HistoryHost host) {
        if (!host.isInNetwork) {
            return;
        }
        List<HistoryHost> all = network.inside();
        // Only a member knows that there are others, and a founder only from its log or its peers.
        boolean mayVote = all.stream().anyMatch(it -> it.identity == null || isUnawareFounder(it));
        long ringless = all.stream().filter(it -> !it.hasRing()).count();
        limitIf(mayVote && ringless > all.size() / 2, "a majority without rings");
        limitIf(!host.hasRing() && isUnawareFounder(host), "a founder that knows no peers");
        if (removed.remove(host.name())) {
            startedStale();
        }
    }

    /** A stale state file is safe only if its host reaches all others at the start. */
    void startedStale() {
        limitIf(!areAllAdmitted() || !isUndisturbed(), "a stale state file in a partition");
        network.pass(CONTACT_SECONDS);
        limitIf(
                network.hosts.stream().anyMatch(it -> it.identity != null) && !isWhole(),
                "a stale state file without contact");
    }

    /** Called before a host takes over the ranges of a name. */
    void removing(HistoryHost host, PeerName name) {
        for (HistoryHost other : network.inside()) {
            if (other.name().equals(name)) {
                limitIf(
                        other.isUp() || !other.machine.interfaces.isEmpty(),
                        "the removal of a host that runs");
            } else {
                limitIf(!host.sees(other) || host.side != other.side, "a removal in a partition");
            }
        }
        // A second takeover, or one by a host whose ring is not confirmed, may be stale too.
        limitIf(!removed.add(name) || host.allocator().isChecking(), "a stale removal");
    }

    void expired(HistoryHost administrator, PeerName name) {
        removing(administrator, name);
    }

    boolean isPastLimit() {
        return isPastLimit;
    }

    /** All hosts are in contact, and have one ring. */
    void recovered() {
        isPastLimit = false;
        removed.clear();
    }

    void observe() {
        if (!isWhole()) {
            wholeSinceNanos = -1;
        } else if (wholeSinceNanos < 0) {
            wholeSinceNanos = network.loop.nanoTime();
        }
    }

    /** Whether each host of the network runs and has all others in its topology. */
    boolean isWhole() {
        List<HistoryHost> all = network.inside();
        return isUndisturbed()
                && all.stream().map(HistoryHost::name).distinct().count() == all.size()
                && all.stream().allMatch(host -> all.stream().allMatch(host::sees));
    }

    /** The hosts of the network that have each address. */
    Map<Long, List<HistoryHost>> holders() {
        Map<Long, List<HistoryHost>> holders = new TreeMap<>();
        for (HistoryHost host : network.inside()) {
            for (Cidr cidr : host.machine.interfaces.values()) {
                holders.computeIfAbsent(cidr.number(), _ -> new ArrayList<>()).add(host);
            }
        }
        return holders;
    }

    private void duplicate(HistoryHost host, Cidr cidr, HistoryHost holder) {
        if (host != holder && (isRevokedEphemeral(host) || isRevokedEphemeral(holder))) {
            network.count("duplicate on a revoked ephemeral host");
            return;
        }
        boolean isInContact =
                wholeSinceNanos >= 0
                        && network.loop.nanoTime() - wholeSinceNanos > CONTACT_SECONDS * 1e9
                        && isWhole();
        assertTrue(
                isPastLimit && !isInContact && holder != host,
                () -> "%s got %s, which %s has".formatted(host, cidr, holder));
        network.count("unavoidable duplicate");
    }

    /** Its ranges are reclaimed although its containers may run, because members refuse it. */
    private boolean isRevokedEphemeral(HistoryHost host) {
        return host.identity != null
                && host.identity.certificate().grant().isEphemeral()
                && network.hosts(it -> it.identity != null).stream()
                        .anyMatch(it -> network.ledger.viewOf(it).isRevoked(host.key()));
    }

    private boolean isUndisturbed() {
        List<HistoryHost> all = network.inside();
        return all.stream().allMatch(it -> it.isUp() && it.side == all.getFirst().side);
    }

    private boolean areAllAdmitted() {
        return network.certified().stream()
                .allMatch(host ->
                        network.inside().stream()
                                .noneMatch(it ->
                                        network.ledger
                                                .viewOf(host)
                                                .revokedNames
                                                .contains(it.name())));
    }

    private boolean isUnawareFounder(HistoryHost host) {
        return host.identity != null
                && host.identity.credential().path().isEmpty()
                && network.ledger.viewOf(host).holders.size() <= 1
                && network.inside().size() > 1;
    }

    private void limitIf(boolean isReached, String limit) {
        if (isReached && !isPastLimit) {
            isPastLimit = true;
            network.note("limit: " + limit);
        }
    }
}
