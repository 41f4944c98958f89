package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.channel.GossipSender;
import weave.gossip.channel.Shortened;

/**
 * Exchanges the ring with weaved peers: only entries that have changed, and digests instead of
 * everything (docs/protocol/ipam.md). News that do not fit our ring are not taken. Then the teller
 * is asked for what is missing, or for the whole ring, which comes on the ordinary channel.
 */
final class IpamDeltas implements GossipChannel {
    static final String NAME = IpamChannel.NAME + Shortened.CHANNEL_SUFFIX;

    /** How many whole rings are asked for in a second, because the answers are long. */
    private static final int WHOLE_PER_SECOND = 1;

    /**
     * How many questions may be asked at once. Only at hubs more are needed for one round of
     * everybody's digests.
     */
    private static final int QUESTIONS_AT_ONCE = 16;

    private static final int QUESTIONS_PER_SECOND = 1;

    /** How many entries may be told at once to peers that ask: a dozen rings of 300 peers. */
    private static final int ANSWERED_AT_ONCE = 4096;

    private static final int ANSWERED_PER_SECOND = 256;

    private final Allocator allocator;
    private final Estate estate;
    private final IpamMessenger messenger;
    private final IpamChannel channel;
    private final Allowance whole;
    private final Allowance questions;
    private final Allowance answered;
    private GossipSender sender;

    IpamDeltas(
            Allocator allocator,
            Estate estate,
            IpamMessenger messenger,
            IpamChannel channel,
            LongSupplier clockNanos) {
        this.allocator = allocator;
        this.estate = estate;
        this.messenger = messenger;
        this.channel = channel;
        this.whole = new Allowance(clockNanos, WHOLE_PER_SECOND, WHOLE_PER_SECOND);
        this.questions = new Allowance(clockNanos, QUESTIONS_AT_ONCE, QUESTIONS_PER_SECOND);
        this.answered = new Allowance(clockNanos, ANSWERED_AT_ONCE, ANSWERED_PER_SECOND);
    }

    /** Sets what sends answers; to be called before anything is heard. */
    void sender(GossipSender value) {
        sender = value;
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) throws GossipException {
        switch (RingMessage.decode(data)) {
            case RingMessage.Want want -> allocator.event(() -> answer(source, want));
            case RingMessage.News news -> allocator.event(() -> take(news));
            default -> throw new GossipException("IPAM: no delta for one peer from " + source);
        }
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) throws GossipException {
        return switch (RingMessage.decode(data)) {
            case RingMessage.Whole whole -> channel.onBroadcast(source, whole.state());
            case RingMessage.News news -> {
                allocator.event(() -> take(news));
                yield Optional.of(messenger.relay(news));
            }
            default -> throw new GossipException("IPAM: no delta for everybody from " + source);
        };
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) throws GossipException {
        switch (RingMessage.decode(data)) {
            case RingMessage.Whole whole -> channel.onGossip(whole.state());
            case RingMessage.News news -> allocator.event(() -> take(news));
            case RingMessage.Digest digest -> allocator.event(() -> compare(digest));
            default -> throw new GossipException("IPAM: no delta for neighbours");
        }
        return Optional.empty();
    }

    /** Always empty, because the other channel gives the shorter form, too. */
    @Override
    public Optional<GossipData> gossip() {
        return Optional.empty();
    }

    private void compare(RingMessage.Digest digest) {
        Ring ring = estate.ring();
        boolean isSame =
                !ring.isEmpty()
                        && RingDigest.origin(ring) == digest.origin()
                        && RingDigest.hash(ring) == digest.hash();
        if (isSame) {
            channel.agreed(digest.teller());
            allocator.ringHeard(digest.teller());
        } else {
            ask(digest.teller(), digest.origin());
        }
    }

    /** Takes all of the news or nothing. If they lead to a dispute, the whole ring is asked for. */
    private void take(RingMessage.News news) {
        Ring ours = estate.ring();
        Optional<Ring> theirs = news.onto(ours);
        if (theirs.isEmpty()) {
            ask(news.teller(), news.origin());
            return;
        }
        RingMerge.Result result = RingMerge.merge(ours, theirs.get(), estate::isAnyInUse);
        if (result.refusal() == RingMerge.Refusal.NONE && result.disputes().isEmpty()) {
            estate.learnNicknames(news.nicknames());
            channel.taken(result, false);
        } else {
            askForAll(news.teller());
        }
    }

    /**
     * Asks a peer for the entries that differ, or for everything if its ring cannot be compared
     * with ours.
     */
    private void ask(PeerName teller, long origin) {
        Ring ring = estate.ring();
        boolean isComparable =
                !ring.isEmpty()
                        && RingDigest.origin(ring) == origin
                        && estate.conflicts().ringOf(teller).isEmpty();
        if (!isComparable) {
            askForAll(teller);
        } else if (questions.take(1)) {
            say(teller, RingMessage.Want.differing(ring));
        }
    }

    /**
     * Asks a peer for everything, but not too often. If something is still missing then, the next
     * digest shows it.
     */
    private void askForAll(PeerName teller) {
        if (whole.take(1)) {
            say(teller, new RingMessage.Want(List.of()));
        }
    }

    private void answer(PeerName asker, RingMessage.Want want) {
        Ring ring = estate.ring();
        Set<Long> tokens = want.isForAll() ? RingDigest.tokens(ring) : want.differingIn(ring);
        if (tokens.isEmpty() || !answered.take(tokens.size())) {
            return;
        }
        if (want.isForAll() || !RingMessage.News.isWorthIt(tokens, ring)) {
            messenger.sendRing(asker);
        } else {
            estate.journal().then(() -> say(asker, messenger.news(tokens)));
        }
    }

    private void say(PeerName to, RingMessage message) {
        if (!to.equals(estate.self())) {
            sender.unicast(to, message.encode());
        }
    }
}
