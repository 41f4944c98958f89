package weave.gossip.query;

import java.util.List;
import weave.gossip.gob.GobException;
import weave.gossip.gob.GobField;
import weave.gossip.gob.GobType;

/** Encodes and decodes messages, each one gob struct. */
final class QueryCodec {
    private static final List<Message.Type> TYPES = List.of(Message.Type.values());

    /** Fits a non-negative {@code int}. */
    private static final GobType<Long> NUMBER = GobType.uint(Integer.SIZE - 1);

    private static final GobField<Long> TYPE = new GobField<>("Type", NUMBER);
    private static final GobField<Long> ID = new GobField<>("ID", GobType.UINT);
    private static final GobField<Long> OFFSET = new GobField<>("Offset", NUMBER);
    private static final GobField<Long> SIZE = new GobField<>("Size", NUMBER);
    private static final GobField<byte[]> DATA = new GobField<>("Data", GobType.BYTES);

    private static final GobType<Message> MESSAGE =
            GobType.struct(
                    "QueryData",
                    List.of(TYPE, ID, OFFSET, SIZE, DATA),
                    row ->
                            new Message(
                                    type(row.get(TYPE).intValue()),
                                    row.get(ID),
                                    row.get(OFFSET).intValue(),
                                    row.get(SIZE).intValue(),
                                    row.get(DATA)),
                    (row, message) ->
                            row.set(TYPE, (long) TYPES.indexOf(message.type()))
                                    .set(ID, message.id())
                                    .set(OFFSET, (long) message.offset())
                                    .set(SIZE, (long) message.size())
                                    .set(DATA, message.data()));

    private QueryCodec() {}

    static byte[] encode(Message message) {
        return MESSAGE.encode(message);
    }

    /**
     * @throws GobException if the message is malformed or exceeds a limit
     */
    static Message decode(byte[] bytes) throws GobException {
        Message message = MESSAGE.decode(bytes);
        int dataMax =
                message.type() == Message.Type.REQUEST
                        ? QueryLimits.REQUEST_BYTES_MAX
                        : QueryLimits.CHUNK_BYTES;
        if (message.data().length > dataMax
                || Math.max(message.offset(), message.size()) > QueryLimits.RESPONSE_BYTES_MAX) {
            throw new GobException("query message exceeds a size limit");
        }
        if (message.type() == Message.Type.CHUNK
                && message.offset() + message.data().length > message.size()) {
            throw new GobException("chunk ends after its response");
        }
        return message;
    }

    private static Message.Type type(int number) {
        return number < TYPES.size() ? TYPES.get(number) : Message.Type.UNKNOWN;
    }
}
