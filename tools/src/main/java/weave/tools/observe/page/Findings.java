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
import weave.tools.observe.page.HostBook.Seen;

/**
 * The page's findings: the daemon's list, and what the link tables show of the paths between other
 * hosts. For one thread at a time.
 */
final class Findings {
    /** What mends itself sooner is not worth a word. */
    private static final long RIPE_MILLIS = TimeUnit.SECONDS.toMillis(2);

    /** The page rates the whole mesh, in which a lost host is a fault and not just a warning. */
    private static final String LOST_LEVEL = "fail";

    private static final Set<String> OF_WHOLE_SERVICE =
            Set.of(Reasons.NOT_READY, Reasons.SERVICE_TROUBLE, Reasons.UPLINK_LOSS);

    private final Story story;

    /** Since when things are wrong, by the keys of findings. */
    private Map<String, Long> begun = new HashMap<>();

    private Map<String, Long> begunBefore = Map.of();
    private Map<String, Values.Finding> latest = new TreeMap<>();
    private Known known;

    Findings(Story story) {
        this.story = story;
    }

    Map<String, Values.Finding> follow(Known now) {
        known = now;
        latest = new TreeMap<>();
        begunBefore = begun;
        begun = new HashMap<>();
        int self = id(now.own().name());
        BitSet told = new BitSet();
        List<FindingReport> lost = new ArrayList<>();
        for (FindingReport finding : now.findings()) {
            switch (finding.area()) {
                case FindingReport.HOST -> lost.add(finding);
                case FindingReport.CONNECTION -> {
                    Seen other = peer(finding);
                    if (other != null) {
                        told.set(other.id());
                    }
                    add(
                            "connection/" + finding.connections().getFirst(),
                            finding,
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
        unreached();
        links(told);
        return latest;
    }

    private static String serviceKey(FindingReport finding) {
        String key = "service/" + finding.area();
        return OF_WHOLE_SERVICE.contains(finding.reason())
                ? key
                : key + "/" + finding.reason() + "/" + finding.subject();
    }

    private int id(PeerName host) {
        return story.hosts().id(host);
    }

    /** The other host that a finding concerns; {@code null} if the page does not know it. */
    private Seen peer(FindingReport finding) {
        return finding.peer().isEmpty() ? null : story.hosts().find(PeerName.parse(finding.peer()));
    }

    /** Takes note of it, and tells of it if it lasts. */
    private void add(String key, FindingReport finding, List<Integer> hosts) {
        long since = since(key);
        if (known.atMillis() - since >= RIPE_MILLIS) {
            latest.put(key, value(finding, finding.severity(), since, hosts));
        }
    }

    /** The same for a finding of the page's own, whose subject is a kind of object. */
    private void add(String key, Finding finding, List<Integer> hosts) {
        add(key, FindingReport.of(finding.subject(), finding), hosts);
    }

    private long since(String key) {
        long since = begunBefore.getOrDefault(key, known.atMillis());
        begun.put(key, since);
        return since;
    }

    private static Values.Finding value(
            FindingReport finding, String level, long since, List<Integer> hosts) {
        return new Values.Finding(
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
     * Hosts that were lost at once are shown as one finding: the cause is most likely the same. So
     * are those that only the ring names, which the page has never seen or has forgotten.
     */
    private void lostHosts(List<FindingReport> lost) {
        Map<Long, List<FindingReport>> byTime = new HashMap<>();
        for (FindingReport finding : lost) {
            Seen host = peer(finding);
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
                                story.names(ids) + " are not reachable",
                                "do the hosts run, and is the network between them and these"
                                        + " whole?"));
    }

    /** Hosts that gossip reaches, and frames do not. */
    private void unreached() {
        int self = id(known.own().name());
        BitSet reached = story.links().reachedFrom(self);
        List<Integer> cut =
                story.hosts().all().stream()
                        .filter(host -> host.isSettled(known.atMillis()))
                        .map(Seen::id)
                        .filter(host -> !reached.get(host))
                        .toList();
        if (!cut.isEmpty() && story.hosts().find(self).isSettled(known.atMillis())) {
            add(
                    "cut",
                    Finding.fail(
                            "NoDataPath",
                            "frames",
                            "find no way from here to " + story.names(cut),
                            "weave trace says which connections it would take"),
                    cut);
        }
    }

    /**
     * Connections between two hosts that do not carry frames.
     *
     * @param told those to whom this host's own are told of already
     */
    private void links(BitSet told) {
        Pairs missing = new Pairs();
        LinkTable links = story.links();
        int self = id(known.own().name());
        BitSet judgedHosts = new BitSet();
        story.hosts().all().stream()
                .filter(host -> host.isSettled(known.atMillis()))
                .filter(host -> !LinkValues.isLimited(known.own(), links, host.id()))
                .forEach(host -> judgedHosts.set(host.id()));
        judgedHosts.stream()
                .forEach(host -> {
                    BitSet lacking = (BitSet) judgedHosts.clone();
                    lacking.andNot(links.mutual(host));
                    lacking.clear(0, host + 1);
                    lacking.stream()
                            .filter(other -> host != self || !told.get(other))
                            .filter(other -> other != self || !told.get(host))
                            .forEach(other -> missing.add(host, other));
                });
        for (Pairs.Group group : missing.take()) {
            List<Integer> others = group.others().stream().boxed().toList();
            String key = group.host() + (group.isPair() ? "-" + others.getFirst() : "");
            add("link/" + key, finding(group, others), Story.with(group.host(), others));
        }
    }

    private Finding finding(Pairs.Group group, List<Integer> others) {
        String host = story.names(List.of(group.host()));
        String rest = story.names(others);
        if (!group.isPair()) {
            return Finding.warn(
                    "LinkMissing",
                    "connections",
                    "between " + host + " and " + rest + " carry no frames, which take other ways",
                    "let TCP and UDP of the mesh's ports through between the hosts, both ways");
        }
        int other = others.getFirst();
        boolean there = story.links().told(group.host()).get(other);
        boolean back = story.links().told(other).get(group.host());
        if (there && back) {
            return Finding.warn(
                    "LinkPending",
                    "connection",
                    "between " + host + " and " + rest + " TCP passes, and no datagrams",
                    "let UDP of the mesh's ports through between the hosts, both ways");
        }
        return there == back
                ? Finding.warn(
                        "LinkMissing",
                        "connection",
                        "between "
                                + host
                                + " and "
                                + rest
                                + " there is none: frames take another way",
                        "let TCP and UDP of the mesh's ports through between them, both ways")
                : Finding.warn(
                        "LinkOneSided",
                        "connection",
                        "between "
                                + host
                                + " and "
                                + rest
                                + ": only "
                                + (there ? host : rest)
                                + " tells of it",
                        "it mends itself in a minute, or is it cut?");
    }
}
