package weave.core.sleeve.link;

import java.net.InetSocketAddress;

/** The actions that a {@link SleeveLink} asks for. None of them calls back into the link. */
public interface SleeveLinkActions {
    /** Sends a heartbeat on the DF path. */
    void sendHeartbeat();

    /** Sends a fragmentation test on the non-DF path. */
    void sendFragmentationTest();

    /**
     * Sends a special frame of {@code frameLength} bytes, all zero, on the DF path; if the kernel
     * refuses it as too long, {@link SleeveLink#pathMtu} is to be called.
     */
    void sendProbe(int frameLength);

    /**
     * The path MTU that the kernel has cached for the neighbour's address, in bytes with the IP
     * header; 0 or less if it is unknown.
     */
    default int reportedPathMtu() {
        return 0;
    }

    /**
     * Has {@link SleeveLink#longDatagramSent} called once when the next datagram leaves that a
     * narrower path would lose. This is so from the beginning.
     */
    void awaitLongDatagram();

    /** Sends one of {@link SleeveControl}'s messages to the neighbour over the mesh's TCP. */
    void sendControl(int tag, byte[] payload);

    /** The neighbour has confirmed that our heartbeats arrive. Called once. */
    void established();

    /** The link is dead and has stopped itself. Called at most once. */
    void failed(String reason);

    /** Datagrams for the neighbour go to this address from now on. */
    void remoteAddress(InetSocketAddress address);

    /**
     * What the path carries has changed.
     *
     * @param innerMtu the largest inner IP packet that travels whole, in bytes
     * @param maxPayload the largest UDP payload, in bytes
     */
    void mtuChanged(int innerMtu, int maxPayload);

    /** Whether fragments of datagrams are known to arrive. */
    void fragmentationWorks(boolean works);
}
