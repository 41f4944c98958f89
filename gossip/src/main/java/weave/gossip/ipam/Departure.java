package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.text.PlainText;

/**
 * Settles what becomes of addresses when a peer goes: of ours, and of those of peers that are gone
 * for good.
 */
final class Departure {
    private final Estate estate;
    private final IpamMessenger messenger;

    Departure(Estate estate, IpamMessenger messenger) {
        this.estate = estate;
        this.messenger = messenger;
    }

    /** Makes all addresses of a peer ours; returns whether it had any. */
    boolean takeOver(String peer) {
        Optional<PeerName> name = find(peer);
        if (name.isEmpty() || name.get().equals(estate.self())) {
            return false;
        }
        Ring before = estate.ring();
        estate.ring(before.transfer(name.get(), estate.self()));
        estate.others().remove(name.get());
        return !estate.ring().equals(before);
    }

    PeerStanding standing(String peer) {
        Optional<PeerName> name = find(peer);
        if (name.isEmpty()) {
            return PeerStanding.UNKNOWN;
        }
        if (name.get().equals(estate.self())) {
            return PeerStanding.SELF;
        }
        if (estate.mesh().isNeighbour(name.get())) {
            return PeerStanding.NEIGHBOUR;
        }
        if (estate.mesh().isReachable(name.get())) {
            return PeerStanding.PRESENT;
        }
        return isKnown(name.get()) ? PeerStanding.ABSENT : PeerStanding.UNKNOWN;
    }

    /** Whether we have heard of a peer, because we know its nickname or it owns addresses. */
    private boolean isKnown(PeerName peer) {
        return estate.nicknames().containsKey(peer)
                || estate.ring().entries().stream().anyMatch(entry -> entry.peer().equals(peer));
    }

    /** Gives all our addresses to another peer. If there is none, nobody is told. */
    void handOver() {
        Optional<PeerName> heir = heir();
        heir.ifPresent(peer -> {
            Ring before = estate.ring();
            estate.leave(peer);
            messenger.broadcastChanges(before);
        });
        estate.gate().left();
        estate.space().clear();
    }

    /** Finds a peer by its nickname, or else by its name. */
    private Optional<PeerName> find(String peer) {
        for (var nickname : estate.nicknames().entrySet()) {
            if (nickname.getValue().equals(peer)) {
                return Optional.of(nickname.getKey());
            }
        }
        try {
            return Optional.of(PlainText.peerName(peer));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    /**
     * The peer to inherit our addresses: rather one in the mesh than one that is not, and then
     * rather one that owns addresses already.
     */
    private Optional<PeerName> heir() {
        List<PeerName> owners = new ArrayList<>();
        estate.ring().entries().forEach(entry -> owners.add(entry.peer()));
        List<PeerName> others = new ArrayList<>(estate.nicknames().keySet());
        Predicate<PeerName> reachable = estate.mesh()::isReachable;
        // An ephemeral heir would strand the ranges until it expires.
        Predicate<PeerName> permanent =
                peer -> estate.members().holderOf(peer).filter(Member::isEphemeral).isEmpty();
        return first(owners, reachable.and(permanent))
                .or(() -> first(owners, reachable))
                .or(() -> first(others, reachable))
                .or(() -> first(owners, peer -> true))
                .or(() -> first(others, peer -> true));
    }

    private Optional<PeerName> first(List<PeerName> peers, Predicate<PeerName> wanted) {
        return peers.stream()
                .filter(peer -> !peer.equals(estate.self()) && wanted.test(peer))
                .findFirst();
    }
}
