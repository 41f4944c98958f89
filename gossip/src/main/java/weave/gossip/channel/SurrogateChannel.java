package weave.gossip.channel;

import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import weave.core.peer.PeerName;
import weave.gossip.hash.Sha256;

/**
 * Stands in for a channel that this peer does not serve, so that peers that do serve it hear each
 * other through us. As we do not understand the gossip, we cannot tell what is new. So that it does
 * not go round in circles, the same bytes are passed on only once in a while.
 */
public final class SurrogateChannel implements GossipChannel {
    /** The most digests that are remembered; with more, the oldest are forgotten early. */
    private static final int REMEMBERED_MAX = 4096;

    private final Map<String, Long> seen = new LinkedHashMap<>();
    private final long rememberNanos;
    private final LongSupplier clock;

    /**
     * @param rememberNanos how long the same gossip is held back: about the gossip interval
     */
    public SurrogateChannel(long rememberNanos, LongSupplier clock) {
        this.rememberNanos = rememberNanos;
        this.clock = clock;
    }

    /** Ignored, because nobody here wants it. */
    @Override
    public void onUnicast(PeerName source, byte[] data) {}

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
        return Optional.of(new SurrogateData(data));
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) {
        forgetOld();
        String digest = digest(data);
        if (seen.containsKey(digest)) {
            return Optional.empty();
        }
        seen.put(digest, clock.getAsLong());
        return Optional.of(new SurrogateData(data));
    }

    /** Always empty, because we have no state of our own to offer. */
    @Override
    public Optional<GossipData> gossip() {
        return Optional.empty();
    }

    private void forgetOld() {
        long now = clock.getAsLong();
        Iterator<Long> times = seen.values().iterator();
        while (times.hasNext()) {
            boolean old = now - times.next() >= rememberNanos;
            if (!old && seen.size() < REMEMBERED_MAX) {
                return;
            }
            times.remove();
        }
    }

    private static String digest(byte[] data) {
        return HexFormat.of().formatHex(Sha256.of(data));
    }
}
