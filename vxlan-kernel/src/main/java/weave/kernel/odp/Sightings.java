package weave.kernel.odp;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Tells the thread that makes flows which frames user space has got out of tunnels. There is one
 * writer and one reader, and neither waits. If there is no room, the next frame of the same kind is
 * told. HOT.
 *
 * <pre>
 *   | in port (32), tunnel id (32) | decrypted (32), tunnel source (32) |
 *   | source MAC | destination MAC |
 * </pre>
 */
final class Sightings {
    private static final int CAPACITY = 1024;
    private static final int FIELDS = 4;
    private static final long DECRYPTED = 1L << Integer.SIZE;
    private static final VarHandle HEAD = handle("head");
    private static final VarHandle TAIL = handle("tail");

    private final long[] fields = new long[CAPACITY * FIELDS];

    /** How many were written; used by the writer only. */
    private long tail;

    /** How many were read; used by the reader only. */
    private long head;

    /** Takes one sighting. */
    @FunctionalInterface
    interface Reader {
        void accept(FlowKey key);
    }

    /** Puts a sighting in; false if there is no room. */
    boolean offer(
            int inPort,
            int tunnelId,
            int tunnelSource,
            boolean isDecrypted,
            long source,
            long destination) {
        if (tail - (long) HEAD.getAcquire(this) == CAPACITY) {
            return false;
        }
        int at = (int) (tail & CAPACITY - 1) * FIELDS;
        fields[at] = (long) inPort << Integer.SIZE | tunnelId & 0xFFFF_FFFFL;
        fields[at + 1] = (isDecrypted ? DECRYPTED : 0) | tunnelSource & 0xFFFF_FFFFL;
        fields[at + 2] = source;
        fields[at + 3] = destination;
        TAIL.setRelease(this, tail + 1);
        return true;
    }

    boolean isEmpty() {
        return head == (long) TAIL.getAcquire(this);
    }

    /** Takes all sightings out, in order. */
    void drain(Reader reader) {
        long end = (long) TAIL.getAcquire(this);
        while (head < end) {
            int at = (int) (head & CAPACITY - 1) * FIELDS;
            FlowKey key =
                    new FlowKey(
                            (int) (fields[at] >>> Integer.SIZE),
                            new TunnelKey(
                                    (int) fields[at],
                                    (int) fields[at + 1],
                                    (fields[at + 1] & DECRYPTED) != 0),
                            fields[at + 2],
                            fields[at + 3]);
            HEAD.setRelease(this, head + 1);
            reader.accept(key);
        }
    }

    private static VarHandle handle(String field) {
        try {
            return MethodHandles.lookup().findVarHandle(Sightings.class, field, long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
