package weave.gossip.shared;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.gossip.channel.GossipData;

/** Entries on their way to others. */
public final class SharedData<E extends SharedEntry<E>> implements GossipData {
    /**
     * The most letters in a message, each of up to 3 bytes: far below the mesh's limit of 10 MiB.
     */
    private static final int LETTERS_PER_MESSAGE = 1 << 20;

    private final SharedCodec<E> codec;
    private final SharedMessage<E> message;

    /**
     * The messages, which are encoded once for all neighbours; {@code null} until the first
     * neighbour takes them.
     */
    private List<byte[]> encoded;

    public SharedData(SharedCodec<E> codec, long timestamp, List<E> entries) {
        this.codec = codec;
        this.message = new SharedMessage<>(timestamp, entries);
    }

    public SharedMessage<E> message() {
        return message;
    }

    /** The entries in order, as a rule in one message. */
    @Override
    public List<byte[]> encode() {
        if (encoded == null) {
            encoded = List.copyOf(messages());
        }
        return encoded;
    }

    private List<byte[]> messages() {
        List<E> entries = new ArrayList<>(message.entries());
        entries.sort(codec.order());
        List<byte[]> messages = new ArrayList<>();
        int from = 0;
        do {
            int to = from;
            int letters = 0;
            while (to < entries.size() && letters < LETTERS_PER_MESSAGE) {
                letters += codec.letters(entries.get(to++));
            }
            messages.add(
                    codec.encode(
                            new SharedMessage<>(message.timestamp(), entries.subList(from, to))));
            from = to;
        } while (from < entries.size());
        return messages;
    }

    @Override
    public GossipData merge(GossipData later) {
        @SuppressWarnings("unchecked") // a channel's data have one type of entries
        SharedMessage<E> other = ((SharedData<E>) later).message;
        Map<Object, E> both = new LinkedHashMap<>();
        message.entries().forEach(entry -> both.put(entry.identity(), entry));
        for (E entry : other.entries()) {
            both.merge(entry.identity(), entry, (a, b) -> b.supersedes(a) ? b : a);
        }
        long timestamp = Math.max(message.timestamp(), other.timestamp());
        return new SharedData<>(codec, timestamp, List.copyOf(both.values()));
    }

    @Override
    public boolean mayBeBatched() {
        return true;
    }
}
