package weave.gossip.gob;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The type of a value, as this side sees it. One declaration serves reading and writing. What the
 * other side sends must be of the same kind; its structs are matched by field name.
 *
 * @param <T> what holds a value here, never {@code null}
 */
// Nothing but this class uses GobScalar, so no thread begins with initializing that one.
@SuppressWarnings("ClassInitializationDeadlock")
public abstract sealed class GobType<T> permits GobScalar, GobList, GobMap, GobStruct {
    public static final GobType<Boolean> BOOL = GobScalar.ofBool();

    /** The type of signed numbers of 64 bits. */
    public static final GobType<Long> INT = integer(Long.SIZE);

    /** The type of unsigned numbers of 64 bits. */
    public static final GobType<Long> UINT = uint(Long.SIZE);

    public static final GobType<byte[]> BYTES = GobScalar.ofBytes();
    public static final GobType<String> STRING = GobScalar.ofString();

    /** Made on first use; threads that race make equal ones. */
    private volatile SingleValueCodec<T> codec;

    GobType() {}

    /**
     * The type of signed numbers of {@code bits} bits. One that needs more is refused on reading.
     */
    public static GobType<Long> integer(int bits) {
        return GobScalar.ofInteger(bits);
    }

    /**
     * The type of unsigned numbers of {@code bits} bits. One that needs more is refused on reading.
     */
    public static GobType<Long> uint(int bits) {
        return GobScalar.ofUint(bits);
    }

    /** The type of lists. An absent list reads as an empty one. */
    public static <E> GobType<List<E>> list(GobType<E> element) {
        return new GobList<>(element);
    }

    /**
     * A {@link #list} type for successive versions of one long list of immutable elements. It
     * encodes only the part that differs from the list written last. For one thread.
     */
    public static <E> GobType<List<E>> incrementalList(GobType<E> element) {
        return new IncrementalList<>(element);
    }

    /**
     * The type of maps, in the order of the wire. An empty map as a struct's field is written,
     * unlike an absent one; {@link GobRow#has} tells them apart on reading.
     */
    public static <K, V> GobType<Map<K, V>> map(GobType<K> key, GobType<V> value) {
        return new GobMap<>(key, value);
    }

    /**
     * The type of structs. Fields of the wire that are not among {@code fields} are skipped; fields
     * that the wire leaves out read as zero.
     *
     * @param name for readers of the bytes; decoders ignore it
     * @param reader makes the value from the fields that came
     * @param writer sets the fields to be sent
     */
    public static <T> GobType<T> struct(
            String name,
            List<GobField<?>> fields,
            Function<GobRow, T> reader,
            BiConsumer<GobRow, T> writer) {
        return new GobStruct<>(name, fields, reader, writer);
    }

    /** A stream with this one value, as {@link GobWriter} writes it. */
    public final byte[] encode(T value) {
        return codec().encode(value);
    }

    /**
     * The first value of a stream, as {@link GobReader} reads it.
     *
     * @throws GobException if there is none, or it is malformed or of another type
     */
    public final T decode(byte[] stream) throws GobException {
        return codec().decode(stream);
    }

    private SingleValueCodec<T> codec() {
        if (codec == null) {
            codec = new SingleValueCodec<>(this);
        }
        return codec;
    }

    /** The number that every stream knows the type by, or 0 if each stream must define it. */
    int builtIn() {
        return 0;
    }

    /** Describes a type that is not built in. */
    abstract WireType describe(int id, TypeNumbers numbers);

    /**
     * Returns what reads values that the stream declares to be of type {@code wireId}.
     *
     * @throws GobException if that type is of another kind
     */
    abstract ValueReader<T> reader(int wireId, TypeTable types) throws GobException;

    abstract void write(GobOutput out, T value);

    /** Whether a struct leaves a field of this value out. */
    abstract boolean omits(T value);

    /** The value of an absent field. */
    abstract T zero();
}
