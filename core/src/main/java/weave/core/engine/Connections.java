package weave.core.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The connections of one overlay that may send and receive, by id and by neighbour. The conductor
 * writes, by publishing a new table; the agents read the one that was current when their duty cycle
 * began.
 */
public final class Connections<C extends NeighbourConnection> {
    private static final VarHandle CURRENT;

    static {
        try {
            CURRENT =
                    MethodHandles.lookup().findVarHandle(Connections.class, "current", Table.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unused") // used through CURRENT
    private Table<C> current = new Table<>();

    /** The connections of one moment; never changed once published. */
    public static final class Table<C extends NeighbourConnection> {
        private final Int2ObjectHashMap<C> byId = new Int2ObjectHashMap<>();
        private final Long2ObjectHashMap<C> byNeighbour = new Long2ObjectHashMap<>();

        /**
         * All connections, for {@link #at}: the maps have iterators that two threads must not
         * share.
         */
        private final List<C> all = new ArrayList<>();

        /** The connection with this {@link NeighbourConnection#key}, or {@code null}. */
        public C byNeighbour(long peer) {
            return byNeighbour.get(peer);
        }

        /** The connection with this id, or {@code null} when it is gone. */
        public C byId(int id) {
            return byId.get(id);
        }

        /** The number of connections. */
        public int count() {
            return all.size();
        }

        /** One of the connections: {@code index} is below {@link #count}. */
        public C at(int index) {
            return all.get(index);
        }

        private Table<C> copy() {
            Table<C> copy = new Table<>();
            copy.byId.putAll(byId);
            copy.byNeighbour.putAll(byNeighbour);
            return copy;
        }
    }

    @SuppressWarnings("unchecked") // only such tables are stored
    public Table<C> currentAcquire() {
        return (Table<C>) CURRENT.getAcquire(this);
    }

    /** Makes this the connection to its neighbour. Called by the conductor. */
    public void add(C connection) {
        Table<C> next = currentAcquire().copy();
        next.byId.put(connection.id(), connection);
        next.byNeighbour.put(connection.key(), connection);
        next.all.addAll(next.byId.values());
        CURRENT.setRelease(this, next);
    }

    /**
     * Removes a connection, which neither sends nor receives any more. A later one to the same
     * neighbour stays. Called by the conductor.
     */
    public void remove(C connection) {
        Table<C> next = currentAcquire().copy();
        next.byId.remove(connection.id());
        if (next.byNeighbour.get(connection.key()) == connection) {
            next.byNeighbour.remove(connection.key());
        }
        next.all.addAll(next.byId.values());
        CURRENT.setRelease(this, next);
    }
}
