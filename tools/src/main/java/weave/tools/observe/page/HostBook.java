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
 * Who is in the mesh, and who was a short while ago. Each host has a number here by which all else
 * means it. For one thread at a time.
 */
final class HostBook {
    /** How long what has happened is told. */
    static final long MEMORY_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** In this time a host finds the others, and is no subject of findings. */
    private static final long SETTLING_MILLIS = TimeUnit.SECONDS.toMillis(15);

    private final Map<PeerName, Seen> all = new TreeMap<>();
    private final Map<Integer, Seen> byId = new HashMap<>();
    private int lastId;

    /**
     * A host.
     *
     * @param weaved whether it has what only weaved has, as far as it was ever a neighbour
     * @param gone when it was lost, since 1970; 0 if it is there
     */
    record Seen(PeerName name, int id, String nickName, boolean weaved, long since, long gone) {
        boolean isThere() {
            return gone == 0;
        }

        /** Whether it has had time to find the others. */
        boolean isSettled(long nowMillis) {
            return isThere() && nowMillis - since >= SETTLING_MILLIS;
        }

        /** As people call it. */
        String shown() {
            return nickName.isBlank() ? name.toString() : nickName;
        }

        private Seen with(String newNickName, boolean newWeaved, long newSince, long newGone) {
            return new Seen(name, id, newNickName, newWeaved, newSince, newGone);
        }
    }

    /** Who has come and gone between two looks. */
    record Turnover(List<Seen> come, List<Seen> back, List<Seen> lost) {}

    Turnover follow(Known known) {
        Turnover turnover = new Turnover(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Set<PeerName> weaved = new HashSet<>(Set.of(known.own().name()));
        for (MeshStatus.Connection connection : known.own().connections()) {
            if (connection.isWeaved()) {
                weaved.add(connection.remote());
            }
        }
        Set<PeerName> there = new HashSet<>();
        for (Known.Host host : known.hosts()) {
            there.add(host.name());
            meet(host, weaved.contains(host.name()), known.atMillis(), turnover);
        }
        for (Seen seen : List.copyOf(all.values())) {
            if (seen.isThere() && !there.contains(seen.name())) {
                Seen lost =
                        seen.with(seen.nickName(), seen.weaved(), seen.since(), known.atMillis());
                put(lost);
                turnover.lost().add(lost);
            } else if (!seen.isThere() && known.atMillis() - seen.gone() > MEMORY_MILLIS) {
                all.remove(seen.name());
                byId.remove(seen.id());
            }
        }
        return turnover;
    }

    private void meet(Known.Host host, boolean isWeaved, long now, Turnover turnover) {
        Seen before = all.get(host.name());
        if (before == null) {
            Seen come = new Seen(host.name(), ++lastId, host.nickName(), isWeaved, now, 0);
            put(come);
            turnover.come().add(come);
        } else if (!before.isThere()) {
            Seen back = before.with(host.nickName(), isWeaved, now, 0);
            put(back);
            turnover.back().add(back);
        } else {
            put(before.with(host.nickName(), isWeaved || before.weaved(), before.since(), 0));
        }
    }

    private void put(Seen seen) {
        all.put(seen.name(), seen);
        byId.put(seen.id(), seen);
    }

    /** Those who are there, and those who were, ascending by name. */
    Collection<Seen> all() {
        return Collections.unmodifiableCollection(all.values());
    }

    /** {@code null} for one that nobody has told of. */
    Seen find(PeerName name) {
        return all.get(name);
    }

    Seen find(int id) {
        return byId.get(id);
    }

    /** The number of a host; 0 for one that nobody has told of. */
    int id(PeerName name) {
        Seen seen = all.get(name);
        return seen == null ? 0 : seen.id();
    }
}
