package weave.tools.hosts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.tools.hosts.AddressChecker.Holder;

/**
 * The hosts of an {@link AddressHistory} and which of them can reach each other: three members, and
 * a spare that serves as a clone or as a separately seeded network.
 */
final class HistoryMesh implements AutoCloseable {
    /** Hosts reach each other if they are on the same side. */
    enum Side {
        MAJORITY,
        MINORITY,
        APART
    }

    private final List<HistoryHost> members = new ArrayList<>();
    private final HistoryHost spare;
    private final Map<HistoryHost, Side> sides = new HashMap<>();
    private final Set<Side> unsafe = new HashSet<>();

    HistoryMesh(Lab lab) {
        for (int number = 1; number <= 3; number++) {
            members.add(new HistoryHost(lab.host("host" + number)));
        }
        spare = new HistoryHost(lab.host("spare"));
        lab.network(Lab.ETHERNET_MTU, all().stream().map(HistoryHost::host).toArray(Host[]::new));
        all().forEach(host -> sides.put(host, Side.MAJORITY));
        move(spare, Side.APART);
    }

    List<HistoryHost> members() {
        return List.copyOf(members);
    }

    HistoryHost spare() {
        return spare;
    }

    List<HistoryHost> all() {
        return Stream.concat(members.stream(), Stream.of(spare)).toList();
    }

    List<HistoryHost> running() {
        return all().stream().filter(host -> host.host().isRunning()).toList();
    }

    List<HistoryHost> runningMembers() {
        return members.stream().filter(host -> host.host().isRunning()).toList();
    }

    List<HistoryHost> membersBut(HistoryHost one) {
        return members.stream().filter(other -> !other.equals(one)).toList();
    }

    Side side(HistoryHost host) {
        return sides.get(host);
    }

    /** Starts the daemon of {@code host} with the name and the peers of the member {@code as}. */
    void launch(HistoryHost host, HistoryHost as, String range) {
        host.launch(as, range, membersBut(as));
    }

    /** Cuts the host off from its side, and lets it reach another. */
    void move(HistoryHost host, Side to) {
        Side from = sides.put(host, to);
        for (HistoryHost other : all()) {
            if (other.equals(host) || from == to) {
                continue;
            }
            if (side(other) == from) {
                block(host, other);
                block(other, host);
            } else if (side(other) == to) {
                host.namespace().ip("route del unreachable " + other.address());
                other.namespace().ip("route del unreachable " + host.address());
            }
        }
    }

    /** Aborts the connections too, so that the daemon need not wait for a timeout. */
    private static void block(HistoryHost host, HistoryHost other) {
        host.namespace().ip("route add unreachable " + other.address());
        host.namespace().run("ss", "-K", "-t", "dst", other.address());
    }

    /** One of the guarantee's limits applies between this host's side and the others. */
    void tolerateDuplicates(HistoryHost host) {
        unsafe.add(side(host));
    }

    boolean toleratesDuplicates() {
        return !unsafe.isEmpty();
    }

    /** The hosts are in contact again. */
    void endTolerance() {
        unsafe.clear();
    }

    /** A snapshot of the rule for {@link AddressChecker#check}. */
    Predicate<List<Holder>> unavoidable() {
        Map<HistoryHost, Side> sidesNow = Map.copyOf(sides);
        Set<Side> unsafeNow = Set.copyOf(unsafe);
        return holders -> {
            Set<Side> involved =
                    holders.stream()
                            .map(holder -> sidesNow.get(holder.host()))
                            .collect(Collectors.toSet());
            return involved.size() == holders.size()
                    && involved.stream().anyMatch(unsafeNow::contains);
        };
    }

    /** As {@code weave connect}, which skips the backoff. */
    void connect(HistoryHost host, List<HistoryHost> peers) {
        String form =
                peers.stream()
                        .map(peer -> "peer=" + peer.address())
                        .collect(Collectors.joining("&"));
        HttpAnswer answer = host.host().http("POST", "/connect", form);
        if (!HistoryHost.isOk(answer)) {
            throw new AssertionError("connect on " + host + ": " + answer);
        }
    }

    /** Waits until every member is connected to the other two. */
    void awaitConnected() {
        for (HistoryHost member : members) {
            List<HistoryHost> others = membersBut(member);
            if (!others.stream().allMatch(other -> member.host().connectedTo(other.host()))) {
                connect(member, others);
            }
        }
        for (HistoryHost member : members) {
            membersBut(member).forEach(other -> member.host().awaitConnectedTo(other.host()));
        }
    }

    /** As {@code weave rmpeer}; returns when the majority's members all know of the takeover. */
    void removePeer(HistoryHost heir, HistoryHost gone) {
        String name = gone.host().peerName();
        HttpAnswer[] last = new HttpAnswer[1];
        Await.until(
                () -> heir + " takes over from " + gone + ": " + last[0],
                Host.SOON,
                () -> {
                    last[0] = heir.host().http("DELETE", "/peer/" + name, "");
                    return HistoryHost.isOk(last[0]);
                });
        for (HistoryHost member : membersBut(gone)) {
            Await.until(
                    member + " learns that " + gone + " owns nothing",
                    Host.SOON,
                    () -> !member.ipam().path("Entries").findValuesAsText("Peer").contains(name));
        }
    }

    /** Runs {@code weave ipam repair} if a host reports a conflict; returns whether one did. */
    boolean repairIfReported() {
        Optional<HistoryHost> reporter =
                running().stream().filter(host -> host.reports("RingConflict")).findFirst();
        reporter.ifPresent(host -> host.post("/ipam/repair", "", HistoryMesh::isOverdue));
        return reporter.isPresent();
    }

    static boolean isOverdue(Duration open) {
        return open.compareTo(Host.SOON) > 0;
    }

    @Override
    public void close() {
        all().forEach(HistoryHost::close);
    }
}
