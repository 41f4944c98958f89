package weave.gossip.gob;

import java.util.Arrays;

/**
 * Encodes and decodes streams of one value. Their definitions are often longer than the value and
 * always the same between weaved peers, so they are written and compiled once. Immutable.
 */
final class SingleValueCodec<T> {
    private final GobType<T> type;
    private final int id;
    private final byte[] definitions;
    private final ValueReader<T> reader;

    SingleValueCodec(GobType<T> type) {
        GobWriter writer = new GobWriter();
        this.type = type;
        this.id = writer.define(type);
        this.definitions = writer.drain();
        try {
            TypeTable types = new TypeTable();
            GobInput in = new GobInput(definitions, 0, definitions.length);
            while (in.remaining() > 0) {
                GobInput definition = in.part(in.length());
                types.define(-definition.integer(), definition);
            }
            this.reader = types.reader(type, id);
        } catch (GobException e) {
            throw new AssertionError("a type matches its own definitions", e);
        }
    }

    byte[] encode(T value) {
        GobOutput out = new GobOutput();
        out.append(definitions, 0, definitions.length);
        GobWriter.message(out, id, type, value);
        return out.drain();
    }

    T decode(byte[] bytes) throws GobException {
        int start = definitions.length;
        if (bytes.length > start && Arrays.equals(bytes, 0, start, definitions, 0, start)) {
            GobInput in = new GobInput(bytes, start, bytes.length - start);
            GobInput message = in.part(in.length());
            if (message.integer() == id && (type instanceof GobStruct || message.uint() == 0)) {
                return reader.read(message);
            }
        }
        return new GobReader(bytes).next(type);
    }
}
