package weave.gossip.gob;

/** Writes a stream: each type's definition once, before the first value that needs it. */
public final class GobWriter {
    /** The first number that the original implementation gives to a defined type. */
    private static final int FIRST_ID = 65;

    private final TypeNumbers numbers = new TypeNumbers(FIRST_ID);
    private final GobOutput stream = new GobOutput();

    /** Appends a value. */
    public <T> GobWriter write(GobType<T> type, T value) {
        message(stream, define(type), type, value);
        return this;
    }

    /** Appends the definitions that a type still needs; returns its number. */
    int define(GobType<?> type) {
        int id = numbers.of(type);
        for (WireType definition : numbers.takeUndefined()) {
            message(stream, -definition.common().id(), Definitions.TYPE, definition);
        }
        return id;
    }

    /** The bytes that have been written since the last call. */
    public byte[] drain() {
        return stream.drain();
    }

    /** Appends one message. */
    static <T> void message(GobOutput out, int id, GobType<T> type, T value) {
        int start = out.length();
        out.integer(id);
        if (!(type instanceof GobStruct)) {
            out.uint(0);
        }
        type.write(out, value);
        out.prefixLength(start);
    }
}
