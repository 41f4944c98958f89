package weave.gossip.topology;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;

/**
 * Applies revocations to the {@link Peers}. A peer that has only a password does not learn of a
 * revocation, and stays connected to the revoked host. The record of that host is therefore kept:
 * peers with different graphs would compute routes with loops, and disagree on short ids.
 */
final class RevokedPeers {
    private final Peers peers;

    /** The excluded peers that a collection has reported as removed. */
    private final Set<PeerName> reported = new HashSet<>();

    private Set<PeerName> names = Set.of();

    /** {@code null} after a change of the names. */
    private Exclusion exclusion;

    private long revision;

    RevokedPeers(Peers peers) {
        this.peers = peers;
    }

    /** Returns whether other recorded peers are excluded now. */
    boolean replace(Set<PeerName> next) {
        if (next.equals(names)) {
            return false;
        }
        Exclusion before = exclusion();
        names = Set.copyOf(next);
        exclusion = null;
        return !exclusion().equals(before);
    }

    boolean isExcluded(PeerName name) {
        return !names.isEmpty() && (isRevoked(name) || exclusion().all().contains(name));
    }

    Exclusion exclusion() {
        if (exclusion == null || (!names.isEmpty() && revision != peers.revision())) {
            Set<PeerName> recorded =
                    names.stream()
                            .filter(name -> peers.findRecorded(name).isPresent() && isRevoked(name))
                            .collect(Collectors.toSet());
            exclusion =
                    recorded.isEmpty()
                            ? Exclusion.NONE
                            : Exclusion.of(peers.links(), peers.self().name(), recorded);
            revision = peers.revision();
            reported.retainAll(exclusion.all());
        }
        return exclusion;
    }

    /**
     * The peers that have left the mesh since the last call, ascending by name.
     *
     * @param deleted the records that the collection has just deleted
     */
    List<PeerRecord> takeRemoved(List<PeerRecord> deleted) {
        List<PeerRecord> removed = new ArrayList<>(deleted);
        removed.removeIf(record -> reported.contains(record.name()));
        removed.addAll(peers.records(exclusion().all().stream().filter(reported::add).toList()));
        removed.sort(Comparator.comparing(PeerRecord::name));
        return removed;
    }

    /** A neighbour that has stayed has joined again, with a key that the log still lacks. */
    private boolean isRevoked(PeerName name) {
        return names.contains(name)
                && !name.equals(peers.self().name())
                && peers.self().connection(name).isEmpty();
    }
}
