package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshStatus;

/**
 * The current and recently lost hosts of the mesh. Assigns each the numeric ID by which the rest of
 * the page's state refers to it. Not thread-safe.
 */
final class HostTable {
    /** How long lost hosts and events are kept. */
    static final long RETENTION_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Grace period in which a new host connects to its peers and causes no findings. */
    private static final long SETTLING_MILLIS = TimeUnit.SECONDS.toMillis(15);

    private final Map<PeerName, HostEntry> all = new TreeMap<>();
    private final Map<Integer, HostEntry> byId = new HashMap<>();
    private int lastId;

    /**
     * One host.
     *
     * @param weaved whether it advertised weaved's features while it was a neighbour
     * @param gone when it was lost, in milliseconds since the epoch; 0 while it is present
     */
    record HostEntry(
            PeerName name, int id, String nickName, boolean weaved, long since, long gone) {
        boolean isPresent() {
            return gone == 0;
        }

        /** Whether it is present and its grace period has ended. */
        boolean isSettled(long nowMillis) {
            return isPresent() && nowMillis - since >= SETTLING_MILLIS;
        }

        /** The nickname, or the peer name if it has none. */
        String displayName() {
            return nickName.isBlank() ? name.toString() : nickName;
        }

        private HostEntry with(String newNickName, boolean newWeaved, long newSince, long newGone) {
            return new HostEntry(name, id, newNickName, newWeaved, newSince, newGone);
        }
    }

    /** The hosts that joined, returned or were lost between two snapshots. */
    record MembershipChange(
            List<HostEntry> joined, List<HostEntry> returned, List<HostEntry> lost) {}

    MembershipChange update(DaemonSnapshot snapshot) {
        MembershipChange change =
                new MembershipChange(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Set<PeerName> weaved = new HashSet<>(Set.of(snapshot.own().name()));
        for (MeshStatus.Connection connection : snapshot.own().connections()) {
            if (connection.isWeaved()) {
                weaved.add(connection.remote());
            }
        }
        Set<PeerName> present = new HashSet<>();
        for (DaemonSnapshot.Host host : snapshot.hosts()) {
            present.add(host.name());
            markPresent(host, weaved.contains(host.name()), snapshot.atMillis(), change);
        }
        for (HostEntry entry : List.copyOf(all.values())) {
            if (entry.isPresent() && !present.contains(entry.name())) {
                HostEntry lost =
                        entry.with(
                                entry.nickName(),
                                entry.weaved(),
                                entry.since(),
                                snapshot.atMillis());
                put(lost);
                change.lost().add(lost);
            } else if (!entry.isPresent()
                    && snapshot.atMillis() - entry.gone() > RETENTION_MILLIS) {
                all.remove(entry.name());
                byId.remove(entry.id());
            }
        }
        return change;
    }

    private void markPresent(
            DaemonSnapshot.Host host, boolean isWeaved, long now, MembershipChange change) {
        HostEntry before = all.get(host.name());
        if (before == null) {
            HostEntry joined =
                    new HostEntry(host.name(), ++lastId, host.nickName(), isWeaved, now, 0);
            put(joined);
            change.joined().add(joined);
        } else if (!before.isPresent()) {
            HostEntry returned = before.with(host.nickName(), isWeaved, now, 0);
            put(returned);
            change.returned().add(returned);
        } else {
            put(before.with(host.nickName(), isWeaved || before.weaved(), before.since(), 0));
        }
    }

    private void put(HostEntry entry) {
        all.put(entry.name(), entry);
        byId.put(entry.id(), entry);
    }

    /** Present and recently lost hosts, sorted by name. */
    Collection<HostEntry> all() {
        return Collections.unmodifiableCollection(all.values());
    }

    /** Returns {@code null} for an unknown host. */
    HostEntry find(PeerName name) {
        return all.get(name);
    }

    HostEntry find(int id) {
        return byId.get(id);
    }

    /** The host's ID; 0 for an unknown host. */
    int id(PeerName name) {
        HostEntry entry = all.get(name);
        return entry == null ? 0 : entry.id();
    }
}
