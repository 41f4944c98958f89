package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipSender;
import weave.gossip.channel.Shortened;

/**
 * Sends what we have to say on the channel. Messages wait for the journal, so that they tell
 * nothing that a crash could undo.
 *
 * <pre>
 *   unicast   | kind (1) | gob |     kind 0: a range, asked for   1: state   2: a range, denied
 *                                    kind 3: a range, of which one block is asked for
 *   others    | gob: state |
 * </pre>
 */
final class IpamMessenger {
    static final int SPACE_REQUEST = 0;
    static final int RING_UPDATE = 1;
    static final int SPACE_REQUEST_DENIED = 2;
    static final int BLOCK_REQUEST = 3;

    /**
     * The most messages that are passed on as they came while the disk is slow; with more, the
     * oldest are dropped.
     */
    private static final int RAW_MAX = 16;

    private final Estate estate;
    private final LongSupplier clockSeconds;
    private GossipSender sender;
    private Encoded last;

    /** An encoded state, which is used for all neighbours that get the same one. */
    private record Encoded(
            SavedIpam durable, long nowSeconds, Map<PeerName, String> nicknames, byte[] bytes) {}

    IpamMessenger(Estate estate, LongSupplier clockSeconds) {
        this.estate = estate;
        this.clockSeconds = clockSeconds;
    }

    /** Sets what sends messages; to be called before anything is said. */
    void sender(GossipSender value) {
        sender = value;
    }

    long nowSeconds() {
        return clockSeconds.getAsLong();
    }

    void requestSpace(PeerName owner, AddressRange wanted) {
        estate.journal()
                .then(() -> sender.unicast(owner, of(SPACE_REQUEST, IpamCodec.encode(wanted))));
    }

    /** Only for an owner with {@link UsageRecord#GRANTS_BLOCKS}: the kind would crash Weave Net. */
    void requestBlock(PeerName owner, AddressRange subnet) {
        estate.journal()
                .then(() -> sender.unicast(owner, of(BLOCK_REQUEST, IpamCodec.encode(subnet))));
    }

    /** Asks a peer for its ring, as an observer does. An elector without one starts a vote. */
    void requestRing(PeerName from) {
        IpamGossip empty = new IpamGossip(nowSeconds(), estate.nicknames(), null, null);
        sender.unicast(from, of(RING_UPDATE, IpamCodec.encode(empty)));
    }

    void denySpace(PeerName asker, AddressRange wanted) {
        estate.journal()
                .thenAnyway(() ->
                        sender.unicast(asker, of(SPACE_REQUEST_DENIED, IpamCodec.encode(wanted))));
    }

    /** Sends the ring as it is on the disk, which is safe also after a failed save. */
    void sendRing(PeerName to) {
        estate.journal().thenAnyway(() -> sender.unicast(to, of(RING_UPDATE, state())));
    }

    /** Tells everybody all our state. */
    void broadcast() {
        estate.journal().then(() -> sender.broadcast(everything()));
    }

    /**
     * Tells everybody all our state. Peers that take deltas are told only what has changed since
     * {@code before}.
     */
    void broadcastChanges(Ring before) {
        Set<Long> tokens = RingDigest.changed(before, estate.ring());
        estate.journal().then(() -> sender.broadcast(new State(0, List.of(), tokens, false)));
    }

    /** All our state, for the periodic exchange. Peers that take deltas are told a digest. */
    GossipData periodic() {
        return new State(0, List.of(), Set.of(), true);
    }

    /**
     * All our state, to pass on a message of another peer, with the message itself until we have
     * saved what it told.
     */
    GossipData relay(byte[] message, Ring before) {
        return new State(
                estate.journal().version(),
                List.of(new RingMessage.Whole(message)),
                RingDigest.changed(before, estate.ring()),
                false);
    }

    /** All our state, to pass on another peer's news, with the news themselves. */
    GossipData relay(RingMessage.News news) {
        return new State(estate.journal().version(), List.of(news), Set.of(), false);
    }

    /** A message with the entries of these tokens, as they are on the disk. */
    RingMessage news(Set<Long> tokens) {
        return RingMessage.News.of(estate.journal().durable().ring(), tokens, estate.nicknames());
    }

    /** A message with our whole state for peers that take deltas. */
    RingMessage whole() {
        return new RingMessage.Whole(state());
    }

    /** Our state as it is on the disk, because only that may be told. */
    private byte[] state() {
        SavedIpam durable = estate.journal().durable();
        boolean isSame =
                last != null
                        && last.durable() == durable
                        && last.nowSeconds() == nowSeconds()
                        && last.nicknames().equals(estate.nicknames());
        if (!isSame) {
            last = encoded(durable);
        }
        return last.bytes();
    }

    private Encoded encoded(SavedIpam durable) {
        Map<PeerName, String> nicknames = new LinkedHashMap<>(estate.nicknames());
        boolean hasRing = !durable.ring().isEmpty();
        boolean votes = estate.paxos().isElector() && !hasRing;
        IpamGossip gossip =
                new IpamGossip(
                        nowSeconds(),
                        nicknames,
                        votes ? durable.election() : null,
                        hasRing ? durable.ring() : null);
        return new Encoded(durable, gossip.nowSeconds(), nicknames, IpamCodec.encode(gossip));
    }

    private static byte[] of(int kind, byte[] gob) {
        byte[] message = new byte[1 + gob.length];
        message[0] = (byte) kind;
        System.arraycopy(gob, 0, message, 1, gob.length);
        return message;
    }

    /**
     * Our state with every entry of the ring marked as changed, so that peers that take deltas get
     * everything, too.
     */
    private GossipData everything() {
        return new State(0, List.of(), RingDigest.tokens(estate.ring()), false);
    }

    /**
     * The whole ring that results if news are added to the ring on the disk, for peers that do not
     * take deltas.
     */
    private Optional<byte[]> completed(RingMessage.News news) {
        Ring durable = estate.journal().durable().ring();
        return news.onto(durable)
                .map(ring ->
                        IpamCodec.encode(
                                new IpamGossip(nowSeconds(), news.nicknames(), null, ring)));
    }

    /**
     * Our state. Until it is on the disk, the messages from which we have learned it go before it.
     */
    private final class State implements Shortened {
        private final long version;
        private final List<RingMessage> raw;
        private final Set<Long> tokens;
        private final boolean digest;

        /**
         * @param raw messages as they came: news or everything
         * @param tokens the entries that peers which take deltas are told
         * @param digest whether these peers are told a digest, too
         */
        State(long version, List<RingMessage> raw, Set<Long> tokens, boolean digest) {
            this.version = version;
            this.raw = raw;
            this.tokens = tokens;
            this.digest = digest;
        }

        @Override
        public String channel() {
            return IpamChannel.NAME;
        }

        @Override
        public GossipData deltas() {
            return new Deltas(this);
        }

        @Override
        public List<byte[]> encode() {
            List<byte[]> messages = new ArrayList<>();
            if (!isDurable()) {
                for (RingMessage message : raw) {
                    switch (message) {
                        case RingMessage.Whole whole -> messages.add(whole.state());
                        case RingMessage.News news -> completed(news).ifPresent(messages::add);
                        default -> throw new AssertionError("nobody relays " + message);
                    }
                }
            }
            messages.add(state());
            return messages;
        }

        @Override
        public State merge(GossipData later) {
            State other = (State) later;
            List<RingMessage> both = new ArrayList<>(raw);
            both.addAll(other.raw);
            int dropped = Math.max(0, both.size() - RAW_MAX);
            Set<Long> all = new HashSet<>(tokens);
            add(other.tokens, all);
            for (RingMessage message : both.subList(0, dropped)) {
                if (message instanceof RingMessage.News news) {
                    add(news.tokens(), all);
                }
            }
            return new State(
                    Math.max(version, other.version),
                    List.copyOf(both.subList(dropped, both.size())),
                    Set.copyOf(all),
                    digest || other.digest);
        }

        /**
         * Adds tokens up to one more than fit into news. That many mean everything, whichever they
         * are.
         */
        private static void add(Set<Long> more, Set<Long> to) {
            Iterator<Long> next = more.iterator();
            while (next.hasNext() && to.size() <= RingMessage.News.ITEMS_MAX) {
                to.add(next.next());
            }
        }

        private boolean isDurable() {
            return estate.journal().durableVersion() >= version;
        }
    }

    /**
     * Our state for peers that take deltas: news as they came, and the other entries that have
     * changed.
     */
    private final class Deltas implements GossipData {
        private final State all;

        Deltas(State all) {
            this.all = all;
        }

        @Override
        public List<byte[]> encode() {
            List<RingMessage> messages = new ArrayList<>();
            for (RingMessage message : all.raw) {
                if (message instanceof RingMessage.News || !all.isDurable()) {
                    messages.add(message);
                }
            }
            Ring ring = estate.journal().durable().ring();
            if (ring.isEmpty() || !RingMessage.News.isWorthIt(all.tokens, ring)) {
                messages.add(whole());
            } else {
                if (!all.tokens.isEmpty()) {
                    messages.add(news(all.tokens));
                }
                if (all.digest) {
                    messages.add(RingMessage.Digest.of(ring));
                }
            }
            return messages.stream().map(RingMessage::encode).toList();
        }

        @Override
        public GossipData merge(GossipData later) {
            return new Deltas(all.merge(((Deltas) later).all));
        }
    }
}
