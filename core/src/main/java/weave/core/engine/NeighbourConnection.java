package weave.core.engine;

/** The way of one overlay to one neighbour. */
public interface NeighbourConnection {
    /**
     * The number of the connection, which no other has in the life of a process, whatever its
     * overlay.
     */
    int id();

    /** The neighbour's name. */
    long remotePeer();

    /** By which it is looked up and assigned to a queue: the neighbour's name, or its lane's. */
    default long key() {
        return remotePeer();
    }
}
