package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import weave.gossip.mesh.MeshStatus;
import weave.tools.observe.page.HostTable.HostEntry;

/**
 * Compares successive snapshots of the mesh to log events and to record when each state began. Not
 * thread-safe.
 */
final class MeshHistory {
    /** The most hosts that one message lists by name. */
    private static final int NAMED_MAX = 3;

    private final HostTable hosts = new HostTable();
    private final EventLog events = new EventLog();
    private LinkTable links = LinkTable.NONE;

    /** Neighbours reached over the kernel datapath; {@link #slowed} fell back from it to sleeve. */
    private final Set<Integer> fast = new HashSet<>();

    private final Set<Integer> slowed = new HashSet<>();

    HostTable hosts() {
        return hosts;
    }

    LinkTable links() {
        return links;
    }

    EventLog events() {
        return events;
    }

    /** Applies a new snapshot. */
    void update(DaemonSnapshot snapshot) {
        long now = snapshot.atMillis();
        HostTable.MembershipChange change = hosts.update(snapshot);
        // This host's own start is not an event.
        change.joined().removeIf(joined -> joined.name().equals(snapshot.own().name()));
        log(now, EventLog.OK, change.joined(), " has joined", " have joined");
        log(now, EventLog.OK, change.returned(), " is back", " are back");
        log(now, EventLog.FAIL, change.lost(), " is not reachable", " are not reachable");
        LinkTable before = links;
        links = links.followedBy(snapshot.hosts(), hosts);
        if (links != before) {
            compare(now, before);
        }
        fast.removeIf(id -> hosts.find(id) == null);
        slowed.removeIf(id -> hosts.find(id) == null);
        snapshot.own().connections().forEach(connection -> compare(now, connection));
        events.prune(now);
    }

    private void log(
            long now, String level, List<HostEntry> subjects, String singular, String plural) {
        if (!subjects.isEmpty()) {
            List<Integer> ids = subjects.stream().map(HostEntry::id).toList();
            events.add(now, level, names(ids) + (subjects.size() == 1 ? singular : plural), ids);
        }
    }

    /** Logs connection changes between hosts that are present in both tables. */
    private void compare(long now, LinkTable before) {
        HostPairGrouper lost = new HostPairGrouper();
        HostPairGrouper back = new HostPairGrouper();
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
        lost.drainGroups().forEach(group -> log(now, EventLog.WARN, group, "no connection"));
        back.drainGroups().stream()
                .filter(group -> hosts.find(group.host()).isSettled(now))
                .forEach(group -> log(now, EventLog.OK, group, "a connection"));
    }

    private void log(long now, String level, HostPairGrouper.Group group, String what) {
        List<Integer> others = group.others().stream().boxed().toList();
        String text = names(List.of(group.host())) + " has " + what + " to " + names(others);
        events.add(now, level, text, prepend(group.host(), others));
    }

    /** Logs a change of the datapath to a neighbour. */
    private void compare(long now, MeshStatus.Connection connection) {
        int id = hosts.id(connection.remote());
        if (connection.overlay() == null || id == 0) {
            return;
        }
        boolean isFast = !connection.overlay().overlay().equals(LinkStateBuilder.SLEEVE);
        if (isFast && fast.add(id) && slowed.remove(id)) {
            events.add(
                    now,
                    EventLog.OK,
                    "traffic to " + names(List.of(id)) + " uses the fast datapath again",
                    List.of(id));
        } else if (!isFast && fast.remove(id)) {
            slowed.add(id);
            events.add(
                    now,
                    EventLog.WARN,
                    "traffic to " + names(List.of(id)) + " fell back to the sleeve datapath",
                    List.of(id));
        }
    }

    /** The host list of a finding or event: its subject first, then the other hosts. */
    static List<Integer> prepend(int host, List<Integer> others) {
        List<Integer> all = new ArrayList<>(List.of(host));
        all.addAll(others);
        return all;
    }

    /** Formats hosts for a message: {@code host1, host2, host3 and 9 more}. */
    String names(List<Integer> ids) {
        String named =
                ids.stream()
                        .limit(NAMED_MAX)
                        .map(id -> hosts.find(id).displayName())
                        .collect(Collectors.joining(", "));
        return ids.size() <= NAMED_MAX
                ? named
                : named + " and " + (ids.size() - NAMED_MAX) + " more";
    }
}
