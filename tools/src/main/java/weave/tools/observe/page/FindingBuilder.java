package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import weave.core.peer.PeerName;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;
import weave.tools.observe.page.HostTable.HostEntry;

/**
 * Builds the page's findings: the daemon's list, plus the faults between other hosts that the link
 * table shows. Not thread-safe.
 */
final class FindingBuilder {
    /** A fault that clears sooner than this is not shown. */
    private static final long DEBOUNCE_MILLIS = TimeUnit.SECONDS.toMillis(2);

    /** The page rates the whole mesh, in which a lost host is a fault and not just a warning. */
    private static final String LOST_LEVEL = "fail";

    private static final String OPEN_PORTS =
            "allow TCP and UDP on the mesh ports between the hosts in both directions";

    private static final Set<String> OF_WHOLE_SERVICE =
            Set.of(Reasons.NOT_READY, Reasons.SERVICE_TROUBLE, Reasons.UPLINK_LOSS);

    private final MeshHistory history;

    /** When each current finding was first seen, by key. */
    private Map<String, Long> firstSeen = new HashMap<>();

    private Map<String, Long> previousFirstSeen = Map.of();
    private Map<String, PageJson.Finding> latest = new TreeMap<>();
    private DaemonSnapshot snapshot;

    FindingBuilder(MeshHistory history) {
        this.history = history;
    }

    Map<String, PageJson.Finding> update(DaemonSnapshot now) {
        snapshot = now;
        latest = new TreeMap<>();
        previousFirstSeen = firstSeen;
        firstSeen = new HashMap<>();
        int self = id(now.own().name());
        BitSet covered = new BitSet();
        List<FindingReport> lost = new ArrayList<>();
        for (FindingReport finding : now.findings()) {
            switch (finding.area()) {
                case FindingReport.HOST -> lost.add(finding);
                case FindingReport.CONNECTION -> {
                    HostEntry other = peer(finding);
                    if (other != null) {
                        covered.set(other.id());
                    }
                    add(
                            "connection/" + finding.connections().getFirst(),
                            other == null
                                    ? finding
                                    : ConnectionText.reword(
                                            finding, other.displayName(), now.own()),
                            other == null ? List.of(self) : List.of(self, other.id()));
                }
                default -> {
                    // The page marks a finding's hosts as unhealthy; an advisory degrades none.
                    List<Integer> hosts = finding.advises() ? List.of() : List.of(self);
                    add(serviceKey(finding), finding, hosts);
                }
            }
        }
        lostHosts(lost);
        unreachableHosts();
        links(covered);
        return latest;
    }

    private static String serviceKey(FindingReport finding) {
        String key = "service/" + finding.area();
        return OF_WHOLE_SERVICE.contains(finding.reason())
                ? key
                : key + "/" + finding.reason() + "/" + finding.subject();
    }

    private int id(PeerName host) {
        return history.hosts().id(host);
    }

    /** The remote host that a finding concerns; {@code null} if it is not in the host table. */
    private HostEntry peer(FindingReport finding) {
        return finding.peer().isEmpty()
                ? null
                : history.hosts().find(PeerName.parse(finding.peer()));
    }

    /** Records a finding, and publishes it once it has persisted for {@link #DEBOUNCE_MILLIS}. */
    private void add(String key, FindingReport finding, List<Integer> hosts) {
        long since = since(key);
        if (snapshot.atMillis() - since >= DEBOUNCE_MILLIS) {
            latest.put(key, value(finding, finding.severity(), since, hosts));
        }
    }

    /** Records a finding that the page derived itself; its subject is a kind of object. */
    private void add(String key, Finding finding, List<Integer> hosts) {
        add(key, FindingReport.of(finding.subject(), finding), hosts);
    }

    private long since(String key) {
        long since = previousFirstSeen.getOrDefault(key, snapshot.atMillis());
        firstSeen.put(key, since);
        return since;
    }

    private static PageJson.Finding value(
            FindingReport finding, String level, long since, List<Integer> hosts) {
        return new PageJson.Finding(
                finding.reason(),
                level,
                finding.area(),
                finding.message(),
                finding.remedy(),
                since,
                hosts,
                finding.advises());
    }

    /**
     * Hosts that were lost at the same time become one finding, since they probably share a cause.
     * The same applies to hosts that appear only in the ring and not in the host table.
     */
    private void lostHosts(List<FindingReport> lost) {
        Map<Long, List<FindingReport>> byTime = new HashMap<>();
        for (FindingReport finding : lost) {
            HostEntry host = peer(finding);
            long gone = host == null ? 0 : host.gone();
            byTime.computeIfAbsent(gone, _ -> new ArrayList<>()).add(finding);
        }
        byTime.forEach((gone, group) -> {
            FindingReport first = group.getFirst();
            List<Integer> ids =
                    gone == 0 ? List.of() : group.stream().map(one -> peer(one).id()).toList();
            String key = "lost/" + (gone == 0 ? first.peer() : ids.getFirst().toString());
            FindingReport shown = group.size() == 1 ? first : summary(group, ids);
            latest.put(key, value(shown, LOST_LEVEL, gone == 0 ? since(key) : gone, ids));
        });
    }

    private FindingReport summary(List<FindingReport> group, List<Integer> ids) {
        String reason = group.getFirst().reason();
        return FindingReport.of(
                "hosts",
                ids.isEmpty()
                        ? Finding.warn(
                                reason,
                                "hosts",
                                group.size() + " owners of addresses are not reachable",
                                "weave check lists them")
                        : Finding.warn(
                                reason,
                                "hosts",
                                history.names(ids) + " are not reachable",
                                "check that the hosts are running, and the network to them"));
    }

    /** Reports hosts that gossip reaches but frames do not. */
    private void unreachableHosts() {
        int self = id(snapshot.own().name());
        BitSet reached = history.links().reachedFrom(self);
        List<Integer> cut =
                history.hosts().all().stream()
                        .filter(host -> host.isSettled(snapshot.atMillis()))
                        .map(HostEntry::id)
                        .filter(host -> !reached.get(host))
                        .toList();
        if (!cut.isEmpty() && history.hosts().find(self).isSettled(snapshot.atMillis())) {
            add(
                    "cut",
                    Finding.fail(
                            Reasons.NO_DATA_PATH,
                            "frames",
                            "have no path from this host to " + history.names(cut),
                            "weave trace lists the missing connections"),
                    cut);
        }
    }

    /**
     * Reports pairs of hosts whose connection does not carry frames.
     *
     * @param covered the hosts whose connection to this one already has a finding
     */
    private void links(BitSet covered) {
        HostPairGrouper missing = new HostPairGrouper();
        LinkTable links = history.links();
        int self = id(snapshot.own().name());
        BitSet checkedHosts = new BitSet();
        history.hosts().all().stream()
                .filter(host -> host.isSettled(snapshot.atMillis()))
                .filter(host -> !LinkStateBuilder.isLimited(snapshot.own(), links, host.id()))
                .forEach(host -> checkedHosts.set(host.id()));
        checkedHosts.stream()
                .forEach(host -> {
                    BitSet lacking = (BitSet) checkedHosts.clone();
                    lacking.andNot(links.mutual(host));
                    lacking.andNot(links.apart(host));
                    lacking.clear(0, host + 1);
                    lacking.stream()
                            .filter(other -> host != self || !covered.get(other))
                            .filter(other -> other != self || !covered.get(host))
                            .forEach(other -> missing.add(host, other));
                });
        for (HostPairGrouper.Group group : missing.drainGroups()) {
            List<Integer> others = group.others().stream().boxed().toList();
            String key = group.host() + (group.isPair() ? "-" + others.getFirst() : "");
            add("link/" + key, finding(group, others), MeshHistory.prepend(group.host(), others));
        }
    }

    private Finding finding(HostPairGrouper.Group group, List<Integer> others) {
        String host = history.names(List.of(group.host()));
        String rest = history.names(others);
        if (!group.isPair()) {
            return Finding.warn(
                    Reasons.LINK_MISSING,
                    "connections",
                    "between " + host + " and " + rest + " carry no frames",
                    OPEN_PORTS);
        }
        int other = others.getFirst();
        boolean there = history.links().reported(group.host()).get(other);
        boolean back = history.links().reported(other).get(group.host());
        if (there && back) {
            return Finding.warn(
                    Reasons.LINK_PENDING,
                    "connection",
                    "between " + host + " and " + rest + " is pending: TCP passes, UDP does not",
                    "allow UDP on the mesh ports between the hosts in both directions");
        }
        return there == back
                ? Finding.warn(
                        Reasons.LINK_MISSING,
                        "connection",
                        "between " + host + " and " + rest + " is missing",
                        OPEN_PORTS)
                : Finding.warn(
                        Reasons.LINK_ONE_SIDED,
                        "connection",
                        "between "
                                + host
                                + " and "
                                + rest
                                + ": only "
                                + (there ? host : rest)
                                + " reports it",
                        "if this lasts longer than a minute, check the network between them");
    }
}
