package weave.gossip.mesh;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;

/** Makes {@link Wire}s. All callbacks happen on the control loop. */
public interface Transport {
    /**
     * Opens a port. Nothing is accepted before {@link Listener#acceptOne()}. May block; not for the
     * loop's thread.
     *
     * @throws IOException if the port cannot be had; the message says why
     */
    Listener listen(InetSocketAddress address, Consumer<Wire> accepted) throws IOException;

    /**
     * Dials an address. The outcome is told to {@code handler}, never from inside this call.
     *
     * @param source the address to dial from, with an ephemeral port; {@code null} for any
     */
    void connect(InetAddress source, InetSocketAddress destination, DialHandler handler);

    /** Whether {@link #connect} would find a route. Sends nothing. */
    default boolean hasRoute(InetAddress source, InetAddress destination) {
        return true;
    }

    /** Like {@link #connect}, with a shorter timeout if the transport has one. */
    default void connectWithin(
            Duration timeout,
            InetAddress source,
            InetSocketAddress destination,
            DialHandler handler) {
        connect(source, destination, handler);
    }

    /**
     * Dials from a given port, which a connection of {@link #connect} may have already. If the
     * destination dials that port meanwhile, the two attempts become one connection. A transport
     * that cannot do so never reports an outcome.
     *
     * @param firstTtl the TTL of the first SYN; 0 for the system's
     * @param sent runs when that SYN has left
     * @return abandons the attempt, but not a connection that {@code handler} has received
     */
    default Cancellable punch(
            InetSocketAddress source,
            InetSocketAddress destination,
            int firstTtl,
            Runnable sent,
            DialHandler handler) {
        return () -> {};
    }

    /** Hears how dialling ended, by one call of one method. */
    interface DialHandler {
        void connected(Wire wire);

        /**
         * Dialling has failed; {@code reason} is one line for people, such as {@code connection
         * refused}.
         */
        void failed(String reason);
    }

    /** An open port. Connections wait in the kernel until they are asked for. */
    interface Listener {
        InetSocketAddress localAddress();

        /** Accepts one more connection as soon as there is one. */
        void acceptOne();

        /** Closes the port, not the connections that came through it. */
        void close();
    }
}
