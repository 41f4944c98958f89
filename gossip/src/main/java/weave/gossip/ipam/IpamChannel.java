package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.gob.GobException;

/**
 * Takes what others say on the channel. What cannot be read ends the connection it came over. A
 * ring that contradicts ours does not; it is noted as a conflict.
 */
final class IpamChannel implements GossipChannel {
    static final String NAME = "IPallocation";

    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    private final Allocator allocator;
    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;

    IpamChannel(Allocator allocator, Estate estate, IpamMessenger messenger, Election election) {
        this.allocator = allocator;
        this.estate = estate;
        this.messenger = messenger;
        this.election = election;
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) throws GossipException {
        if (data.length == 0) {
            throw new GossipException("IPAM: empty message from " + source);
        }
        byte[] body = Arrays.copyOfRange(data, 1, data.length);
        switch (data[0]) {
            case IpamMessenger.SPACE_REQUEST, IpamMessenger.BLOCK_REQUEST -> {
                AddressRange wanted = range(body);
                // A member that runs an older version asks for the whole subnet.
                boolean isBlock =
                        data[0] == IpamMessenger.BLOCK_REQUEST
                                || (wanted.equals(estate.config().defaultSubnet().range())
                                        && estate.members().holderOf(source).isPresent());
                allocator.event(() -> spaceRequested(source, wanted, isBlock));
            }
            case IpamMessenger.RING_UPDATE -> heard(source, body);
            case IpamMessenger.SPACE_REQUEST_DENIED -> {
                AddressRange denied = range(body);
                allocator.event(() -> allocator.denied(source, denied));
            }
            default -> LOG.log(Level.DEBUG, () -> "unknown kind " + data[0] + " from " + source);
        }
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) throws GossipException {
        Ring before = estate.ring();
        heard(source, data);
        return Optional.of(messenger.relay(data, before));
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) throws GossipException {
        heard(PeerName.NONE, data);
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> gossip() {
        return Optional.of(messenger.periodic());
    }

    /**
     * @param source the peer that spoke, and may want to know what we know; nobody if that is
     *     unknown
     */
    private void heard(PeerName source, byte[] data) throws GossipException {
        IpamGossip gossip;
        try {
            gossip = IpamCodec.decodeGossip(data);
        } catch (GobException e) {
            throw new GossipException("IPAM: " + e.getMessage());
        }
        allocator.event(() -> heard(source, gossip));
    }

    private void heard(PeerName source, IpamGossip gossip) {
        estate.learnNicknames(gossip.nicknames());
        if (gossip.ring() != null) {
            merge(gossip.ring());
            allocator.ringHeard(gossip.ring().self());
        } else if (!estate.ring().isEmpty()) {
            if (!source.equals(PeerName.NONE)) {
                messenger.sendRing(source);
            }
        } else if (gossip.election() != null) {
            election.heard(gossip.election());
        } else if (!source.equals(PeerName.NONE)) {
            election.cryHeard();
        }
    }

    /** Merges the disputed rings again, because the addresses in use may have been released. */
    void reconsider() {
        for (Conflict conflict : estate.conflicts().all()) {
            if (!conflict.disputes().isEmpty()) {
                estate.conflicts().ringOf(conflict.teller()).ifPresent(this::merge);
            }
        }
    }

    /** Merges a whole ring, and notes or settles the conflict with its teller. */
    void merge(Ring theirs) {
        RingMerge.Result result = RingMerge.merge(estate.ring(), theirs, estate::isAnyInUse);
        PeerName teller = theirs.self();
        boolean isAgreed =
                result.refusal() == RingMerge.Refusal.NONE && result.disputes().isEmpty();
        if (isAgreed) {
            agreed(teller);
        } else {
            note(teller, theirs, result);
        }
        taken(result, true);
    }

    /** Notes that a peer's whole ring does not contradict ours. */
    void agreed(PeerName teller) {
        if (estate.conflicts().settled(teller)) {
            LOG.log(Level.INFO, "IPAM conflict with " + estate.display(teller) + " is resolved");
        }
    }

    /**
     * Takes over the result of a merge.
     *
     * @param isWhole false for a delta, after which the nicknames are pruned only by the next tick,
     *     unless there are fewer owners
     */
    void taken(RingMerge.Result result, boolean isWhole) {
        int owners = estate.owners().size();
        boolean isFirst = estate.ring().isEmpty() && !result.ring().isEmpty();
        estate.ring(result.ring());
        if (isFirst) {
            allocator.firstRingReceived();
        }
        if (result.updated()) {
            estate.nicknamesMayBeStale();
            if (isWhole || estate.owners().size() < owners) {
                estate.pruneNicknames();
            }
            allocator.ringUpdated();
        }
    }

    private void note(PeerName teller, Ring theirs, RingMerge.Result result) {
        String reason = reason(theirs, result);
        Conflict conflict = new Conflict(teller, reason, result.disputes(), messenger.nowSeconds());
        if (estate.conflicts().noted(conflict, theirs)) {
            LOG.log(
                    Level.WARNING,
                    "IPAM conflict: "
                            + estate.display(teller)
                            + " "
                            + reason
                            + "; traffic is still forwarded, see weave ipam check");
        }
    }

    private String reason(Ring theirs, RingMerge.Result result) {
        return switch (result.refusal()) {
            case INCONSISTENT -> "sent an inconsistent ring";
            case OTHER_RANGE ->
                    "has --ipalloc-range " + theirs.universe() + ", we have " + estate.universe();
            case OTHER_SEEDS ->
                    "has a ring seeded by "
                            + theirs.seeds()
                            + ", but ours was seeded by "
                            + estate.ring().seeds();
            case NONE -> says(result.disputes());
        };
    }

    private String says(List<Dispute> disputes) {
        Dispute first = disputes.getFirst();
        String more = disputes.size() > 1 ? " and " + (disputes.size() - 1) + " more" : "";
        return "claims that "
                + estate.display(first.claimant())
                + " owns "
                + first.range()
                + more
                + ", which this host owns";
    }

    private void spaceRequested(PeerName asker, AddressRange wanted, boolean isBlock) {
        if (estate.ring().isEmpty()) {
            return;
        }
        Ring before = estate.ring();
        if (!new Donations(estate).donate(wanted, asker, isBlock).isEmpty()) {
            allocator.sendUsage(asker);
            messenger.broadcastChanges(before);
        } else if (!estate.gate().isClosed() && !estate.excluded().hasMoved(wanted, asker)) {
            if (wanted.size() == 1 && estate.excluded().excluder(wanted.start()).isPresent()) {
                // Our current record shows whether the denial is because of a container.
                allocator.sendUsage(asker);
            }
            messenger.denySpace(asker, wanted);
        }
        messenger.sendRing(asker);
    }

    private static AddressRange range(byte[] gob) throws GossipException {
        try {
            return IpamCodec.decodeRange(gob);
        } catch (GobException e) {
            throw new GossipException("IPAM: " + e.getMessage());
        }
    }
}
