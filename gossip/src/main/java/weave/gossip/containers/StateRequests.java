package weave.gossip.containers;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.channel.GossipSender;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.shared.SharedChannel;

/**
 * Adds the unicasts by which a starting peer asks the others for their own entries. A neighbour
 * sends all that it knows unasked, but a Weave Net relay knows nothing, and no such message says
 * that a peer's entries are complete. See docs/protocol/containers.md.
 */
final class StateRequests implements GossipChannel {
    private static final byte REQUEST = 1;
    private static final byte PART = 2;
    private static final byte LAST_PART = 3;

    /** Each delay is half as long again as the one before, so the rounds last about a minute. */
    private static final long FIRST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int ROUNDS = 16;

    /** Enough for the routes to settle in both directions. Older peers never answer. */
    private static final int REQUESTS_MAX = 10;

    private final SharedChannel<Container, ContainerTable> channel;
    private final ControlLoop loop;
    private final Runnable onAnswer;
    private final Set<PeerName> answered = new HashSet<>();
    private final Map<PeerName, Integer> requests = new HashMap<>();
    private GossipSender sender;
    private Supplier<List<PeerName>> others = List::of;
    private boolean isAsking;
    private boolean isAnswering;

    StateRequests(
            SharedChannel<Container, ContainerTable> channel, ControlLoop loop, Runnable onAnswer) {
        this.channel = channel;
        this.loop = loop;
        this.onAnswer = onAnswer;
    }

    void sender(GossipSender registered) {
        sender = registered;
    }

    /** Asks these peers, beginning with the first connection. */
    void ask(Supplier<List<PeerName>> peers) {
        others = peers;
    }

    void beginAnswering() {
        isAnswering = true;
    }

    Set<PeerName> answered() {
        return Set.copyOf(answered);
    }

    /** The mesh calls this for each new neighbour. */
    @Override
    public Optional<GossipData> gossip() {
        if (!isAsking && !others.get().isEmpty()) {
            isAsking = true;
            scheduleRound(ROUNDS, FIRST_DELAY_NANOS);
        }
        return channel.gossip();
    }

    private void scheduleRound(int remaining, long delayNanos) {
        loop.schedule(
                delayNanos,
                () -> {
                    if (remaining > 1) {
                        scheduleRound(remaining - 1, delayNanos + delayNanos / 2);
                    }
                    others.get().forEach(this::request);
                });
    }

    private void request(PeerName peer) {
        if (!answered.contains(peer) && requests.merge(peer, 1, Integer::sum) <= REQUESTS_MAX) {
            sender.unicast(peer, new byte[] {REQUEST});
        }
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) throws GossipException {
        byte kind = data.length == 0 ? 0 : data[0];
        if (kind == REQUEST && isAnswering) {
            answer(source);
        } else if ((kind == PART || kind == LAST_PART) && requests.containsKey(source)) {
            byte[] message = Arrays.copyOfRange(data, 1, data.length);
            // The table takes it like gossip, and what is new to us may be new to our neighbours.
            channel.onGossip(message).ifPresent(sender::gossip);
            if (kind == LAST_PART && answered.add(source)) {
                onAnswer.run();
            }
        }
    }

    private void answer(PeerName asker) {
        List<byte[]> parts = channel.ownEntries().encode();
        for (int i = 0; i < parts.size(); i++) {
            byte[] part = parts.get(i);
            byte[] data = new byte[1 + part.length];
            data[0] = i == parts.size() - 1 ? LAST_PART : PART;
            System.arraycopy(part, 0, data, 1, part.length);
            sender.unicast(asker, data);
        }
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) throws GossipException {
        return channel.onBroadcast(source, data);
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) throws GossipException {
        return channel.onGossip(data);
    }
}
