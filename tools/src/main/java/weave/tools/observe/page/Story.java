package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import weave.gossip.mesh.MeshStatus;
import weave.tools.observe.page.HostBook.Seen;

/**
 * What has to be remembered of the mesh to tell what has changed, and since when things are as they
 * are. For one thread at a time.
 */
final class Story {
    /** Of many hosts, so many are named. */
    private static final int NAMED_MAX = 3;

    private final HostBook hosts = new HostBook();
    private final NewsLog news = new NewsLog();
    private final Shares shares = new Shares();
    private LinkTable links = LinkTable.NONE;

    /** Neighbours to whom frames have gone by the kernel's way, and those who have lost it. */
    private final Set<Integer> fast = new HashSet<>();

    private final Set<Integer> slowed = new HashSet<>();

    Shares shares() {
        return shares;
    }

    HostBook hosts() {
        return hosts;
    }

    LinkTable links() {
        return links;
    }

    NewsLog news() {
        return news;
    }

    /** Takes note of how things are now. */
    void follow(Known known) {
        long now = known.atMillis();
        HostBook.Turnover turnover = hosts.follow(known);
        // A daemon is no news to itself.
        turnover.come().removeIf(come -> come.name().equals(known.own().name()));
        tell(now, NewsLog.OK, turnover.come(), " has joined", " have joined");
        tell(now, NewsLog.OK, turnover.back(), " is back", " are back");
        tell(now, NewsLog.FAIL, turnover.lost(), " is not reachable", " are not reachable");
        shares.follow(known);
        LinkTable before = links;
        links = links.followedBy(known.hosts(), hosts);
        if (links != before) {
            compare(now, before);
        }
        fast.removeIf(id -> hosts.find(id) == null);
        slowed.removeIf(id -> hosts.find(id) == null);
        known.own().connections().forEach(connection -> compare(now, connection));
        news.prune(now);
    }

    private void tell(long now, String level, List<Seen> who, String does, String areDoing) {
        if (!who.isEmpty()) {
            List<Integer> ids = who.stream().map(Seen::id).toList();
            news.add(now, level, names(ids) + (who.size() == 1 ? does : areDoing), ids);
        }
    }

    /** Connections of hosts that were there before, and still are. */
    private void compare(long now, LinkTable before) {
        Pairs lost = new Pairs();
        Pairs back = new Pairs();
        before.present().stream()
                .filter(links.present()::get)
                .forEach(host -> {
                    BitSet changed = (BitSet) before.mutual(host).clone();
                    changed.xor(links.mutual(host));
                    changed.and(before.present());
                    changed.and(links.present());
                    changed.stream()
                            .filter(other -> other > host)
                            .forEach(other ->
                                    (before.mutual(host).get(other) ? lost : back)
                                            .add(host, other));
                });
        lost.take().forEach(group -> tell(now, NewsLog.WARN, group, "no connection"));
        back.take().stream()
                .filter(group -> hosts.find(group.host()).isSettled(now))
                .forEach(group -> tell(now, NewsLog.OK, group, "a connection"));
    }

    private void tell(long now, String level, Pairs.Group group, String what) {
        List<Integer> others = group.others().stream().boxed().toList();
        String text = names(List.of(group.host())) + " has " + what + " to " + names(others);
        news.add(now, level, text, with(group.host(), others));
    }

    /** The way of frames to a neighbour. */
    private void compare(long now, MeshStatus.Connection connection) {
        int id = hosts.id(connection.remote());
        if (connection.overlay() == null || id == 0) {
            return;
        }
        boolean isFast = !connection.overlay().overlay().equals(LinkValues.SLEEVE);
        if (isFast && fast.add(id) && slowed.remove(id)) {
            news.add(
                    now,
                    NewsLog.OK,
                    "frames to " + names(List.of(id)) + " go by the kernel again",
                    List.of(id));
        } else if (!isFast && fast.remove(id)) {
            slowed.add(id);
            news.add(
                    now,
                    NewsLog.WARN,
                    "frames to " + names(List.of(id)) + " go by sleeve, not by the kernel any more",
                    List.of(id));
        }
    }

    /** One host and others, as findings and news name them. */
    static List<Integer> with(int host, List<Integer> others) {
        List<Integer> all = new ArrayList<>(List.of(host));
        all.addAll(others);
        return all;
    }

    /** Hosts for people: {@code host1, host2, host3 and 9 more}. */
    String names(List<Integer> ids) {
        String named =
                ids.stream()
                        .limit(NAMED_MAX)
                        .map(id -> hosts.find(id).shown())
                        .collect(Collectors.joining(", "));
        return ids.size() <= NAMED_MAX
                ? named
                : named + " and " + (ids.size() - NAMED_MAX) + " more";
    }
}
