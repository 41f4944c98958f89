package weave.gossip.shared;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.gob.GobException;
import weave.gossip.gob.GobField;
import weave.gossip.gob.GobType;

/** Reads and writes the messages of a channel. */
public interface SharedCodec<E> {
    /** What a message is. */
    GobType<SharedMessage<E>> type();

    /** The order of entries in messages. */
    Comparator<E> order();

    /** About how many letters an entry takes in a message. */
    int letters(E entry);

    default byte[] encode(SharedMessage<E> message) {
        return type().encode(message);
    }

    /**
     * @throws GobException if the message is malformed
     */
    default SharedMessage<E> decode(byte[] data) throws GobException {
        return Objects.requireNonNull(type().decode(data));
    }

    /**
     * A message of a channel that is not Weave Net's. The time in it makes messages differ that say
     * the same. Otherwise, peers that pass the channel on without knowing it would hold the second
     * one back.
     *
     * @param plural what the entries are called in it
     * @param entry as read; empty if it is passed over
     */
    static <E> GobType<SharedMessage<E>> message(
            String name, String plural, GobType<Optional<E>> entry) {
        GobField<Long> timestamp = new GobField<>("Timestamp", GobType.INT);
        GobField<List<Optional<E>>> entries = new GobField<>(plural, GobType.list(entry));
        return GobType.struct(
                name,
                List.of(timestamp, entries),
                row ->
                        new SharedMessage<>(
                                row.get(timestamp),
                                row.get(entries).stream().flatMap(Optional::stream).toList()),
                (row, message) ->
                        row.set(timestamp, message.timestamp())
                                .set(
                                        entries,
                                        message.entries().stream().map(Optional::of).toList()));
    }

    /**
     * The name for a number. A number that cannot be a peer's name becomes nobody's, so that the
     * entry is dropped like a stranger's.
     */
    static PeerName peer(long number) {
        return number >>> 8 * PeerName.LENGTH == 0 ? new PeerName(number) : PeerName.NONE;
    }
}
