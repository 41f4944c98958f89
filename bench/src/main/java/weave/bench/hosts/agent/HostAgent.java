package weave.bench.hosts.agent;

import java.util.List;
import weave.bench.traffic.Responder;

/**
 * All that a client can request of a host. No argument names an address, a path or a command.
 *
 * <p>A <i>slot</i> selects a path: {@link #LINK}, {@link #INSTALLED}, or from 0 on a temporary
 * daemon.
 */
public interface HostAgent {
    /** The slot of the hosts' own network stacks. */
    int LINK = -2;

    /** The slot of the daemon that the operator runs. */
    int INSTALLED = -1;

    HostDescription describe();

    /**
     * Starts a temporary daemon, and does not wait for it.
     *
     * @param flags for {@link TuningFlags#parse}
     */
    void startDaemon(int slot, List<String> flags);

    /** The daemon's state; null while it starts. */
    DaemonState daemon(int slot);

    /** The daemon's connection to the peer with this name; null if none is established. */
    Connection connection(int slot, String peerName);

    /** Attaches a temporary container to the daemon. */
    void attach(int slot);

    /** Removes the containers and temporary daemons of these slots, as far as they exist. */
    void remove(List<Integer> slots);

    /**
     * @param isEnd whether the measurement ends, or begins
     */
    HostCounters counters(int slot, boolean isEnd);

    /** The host's counters at both ends of a short interval, which it waits for. */
    List<HostCounters> baseline();

    /** Starts a responder, in place of any other of its kind. */
    void startResponder(int slot, Responder.Spec spec);

    Responder.Count count(Responder.Kind kind);

    void stopResponder(Responder.Kind kind);

    /** Removes everything, and ends the session. */
    void finish();
}
