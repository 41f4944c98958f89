package weave.core.sleeve.link;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves lane 0 to another lane's port when the main flow, between the two usual ports, fails. A
 * firewall that limits states and has lost them gives them to the first flows, which may all be
 * lanes. Until those expire, they are the only way through in either direction. The neighbour
 * follows the source of heartbeats, as it does behind NAT. It also tries our lanes from its end,
 * because a full firewall may pass only flows that have had a reply.
 *
 * <pre>
 *   NORMAL --silence--> SEARCHING --arrival at a lane's port--> BORROWING
 *     ^                     | no success, or the neighbour borrows   | silence
 *     |                     +----------------> WAITING <-------------+
 *     +-- RETURNING <-- an arrival on the main flow, in any of these three states
 * </pre>
 *
 * It counts rounds instead of time, so a stall of this process is not taken for loss. Used by one
 * thread. See docs/protocol/sleeve.md.
 */
public final class LaneFailover {
    /** Stands for sleeve's usual port. */
    public static final int MAIN_PORT = 0;

    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SLOW_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Ports are tried in turn, because refused flows can make a firewall drop admitted ones. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int SEARCH_STEPS_MAX = 300;

    /** Ends well before {@link DeliveryWatch} interrupts the connection at either end. */
    private static final int SILENT_ROUNDS_MAX = 7;

    /** The checks go on through the pauses of bursty traffic. */
    private static final int IDLE_ROUNDS_MAX = 10;

    /** In so many rounds a lane's port must work while the main flow does not. */
    private static final int PROOFS_NEEDED = 6;

    /** How long the borrowed ports stay open for datagrams that are under way. */
    private static final int GRACE_ROUNDS = 10;

    /** The UDP ports of a flow. At most one is a lane's; the other is {@link #MAIN_PORT}. */
    public record Flow(int localPort, int remotePort) {
        public static final Flow MAIN = new Flow(MAIN_PORT, MAIN_PORT);
    }

    /** What the failover needs from its connection. None of the methods calls back into it. */
    public interface Actions {
        /** Stops the lanes and starts receiving at their ports, which it returns. */
        int[] borrowPorts();

        /** The source ports of the neighbour's lanes, if it receives at them in a failover. */
        int[] neighbourPorts();

        /** Keeps lane 0 on this flow, wherever heartbeats come from. */
        void use(Flow flow);

        /** Has lane 0 send as usual: from the main port to the source of the last heartbeat. */
        void followHeartbeats();

        /** Gives back all borrowed ports but this one, which may be {@link #MAIN_PORT}. */
        void releasePortsExcept(int port);

        void sendHeartbeat();

        /** Sends a heartbeat from the main port, whichever lane 0 uses. */
        void sendMainHeartbeat();

        void sendEchoRequest();

        /** A number that rises with container frames that are sent, or received on lanes. */
        long traffic();

        /** On lane 0. */
        long datagramsReceived();

        /** It is proved that the main flow fails while a lane works. */
        void mainFlowStarved();
    }

    private enum State {
        NORMAL,
        SEARCHING,
        BORROWING,
        WAITING,
        RETURNING
    }

    private final Actions actions;
    private final Deadline timer = new Deadline();
    private State state = State.NORMAL;
    private List<Flow> candidates = List.of();
    private long traffic;
    private long received;
    private int idleRounds;
    private boolean hasReply;

    // Since the state was entered.
    private int rounds;
    private int silentRounds;
    private int proofs;

    public LaneFailover(Actions actions) {
        this.actions = actions;
    }

    /** Whether the main flow is in doubt. No lane may be used or probed then. */
    public boolean isActive() {
        return state != State.NORMAL;
    }

    /** Whether lane 0 has moved to a lane's port. */
    public boolean isBorrowing() {
        return state == State.BORROWING;
    }

    /** While either end's lanes may hold states, the main flow is checked during traffic. */
    public void watch(boolean hasLanes, long nowNanos) {
        if (isActive()) {
            return;
        }
        if (!hasLanes) {
            timer.clear();
        } else if (timer.atNanos() == Deadline.NEVER && actions.traffic() > traffic) {
            silentRounds = 0;
            timer.set(Deadline.nextMultiple(nowNanos, ROUND_NANOS));
        }
    }

    /** Returns to the main port at once, as when the connection ends or the neighbour moves. */
    public void reset() {
        if (isActive()) {
            actions.followHeartbeats();
            actions.releasePortsExcept(MAIN_PORT);
        }
        state = State.NORMAL;
        timer.clear();
    }

    /**
     * Takes a heartbeat or an echo of the neighbour.
     *
     * @param port at which it arrived: a borrowed one, or {@link #MAIN_PORT}
     * @param isFromMainPort whether it left from the neighbour's usual port
     * @param isReply whether it is an echo reply, which proves both directions
     */
    public void arrived(int port, boolean isFromMainPort, boolean isReply, long nowNanos) {
        if (state == State.NORMAL || state == State.RETURNING) {
            return;
        }
        if (port == MAIN_PORT && isFromMainPort) {
            enter(State.RETURNING, MAIN_PORT, nowNanos);
        } else if (state == State.BORROWING) {
            hasReply |= isReply;
        } else if (port != MAIN_PORT) {
            actions.releasePortsExcept(port);
            enter(State.BORROWING, port, nowNanos);
        } else {
            // One of the neighbour's lanes passes, and it needs a response there.
            if (state == State.SEARCHING) {
                enter(State.WAITING, MAIN_PORT, nowNanos);
            }
            silentRounds = 0;
            actions.followHeartbeats();
        }
    }

    private void enter(State next, int port, long nowNanos) {
        state = next;
        rounds = 0;
        silentRounds = 0;
        proofs = 0;
        hasReply = false;
        actions.use(new Flow(port, MAIN_PORT));
        timer.set(nowNanos);
    }

    /** When {@link #onTimer} has something to do, or {@link Deadline#NEVER}. */
    public long deadlineNanos() {
        return timer.atNanos();
    }

    public void onTimer(long nowNanos) {
        if (!timer.fires(nowNanos)) {
            return;
        }
        switch (state) {
            case NORMAL -> check(nowNanos);
            case SEARCHING -> search(nowNanos);
            case BORROWING -> borrow(nowNanos);
            case WAITING, RETURNING -> announceMainPort(nowNanos);
        }
    }

    private void check(long nowNanos) {
        long before = received;
        received = actions.datagramsReceived();
        silentRounds = received == before ? silentRounds + 1 : 0;
        long total = actions.traffic();
        idleRounds = total > traffic ? 0 : idleRounds + 1;
        traffic = Math.max(traffic, total);
        if (silentRounds > SILENT_ROUNDS_MAX) {
            candidates = candidates(actions.borrowPorts(), actions.neighbourPorts());
            enter(State.SEARCHING, MAIN_PORT, nowNanos);
        } else if (idleRounds < IDLE_ROUNDS_MAX || silentRounds > 0) {
            actions.sendEchoRequest();
            timer.set(Deadline.nextMultiple(nowNanos, ROUND_NANOS));
        }
    }

    private static List<Flow> candidates(int[] own, int[] ofNeighbour) {
        List<Flow> flows = new ArrayList<>(List.of(Flow.MAIN));
        for (int i = 0; i < Math.max(own.length, ofNeighbour.length); i++) {
            if (i < own.length) {
                flows.add(new Flow(own[i], MAIN_PORT));
            }
            if (i < ofNeighbour.length) {
                flows.add(new Flow(MAIN_PORT, ofNeighbour[i]));
            }
        }
        return flows;
    }

    /** Two steps for each flow: a heartbeat, and an echo request. */
    private void search(long nowNanos) {
        if (rounds == SEARCH_STEPS_MAX) {
            enter(State.WAITING, MAIN_PORT, nowNanos);
            return;
        }
        if (rounds % 2 == 0) {
            actions.use(candidates.get(rounds / 2 % candidates.size()));
            actions.sendHeartbeat();
        } else {
            actions.sendEchoRequest();
        }
        rounds++;
        timer.set(nowNanos + STEP_NANOS);
    }

    /** A heartbeat that passes on the main flow moves the neighbour, and its reply, back there. */
    private void borrow(long nowNanos) {
        silentRounds = hasReply ? 0 : silentRounds + 1;
        if (silentRounds > 2 * SILENT_ROUNDS_MAX) {
            enter(State.WAITING, MAIN_PORT, nowNanos);
            return;
        }
        if (!hasReply) {
            actions.sendHeartbeat();
        } else if (proofs < PROOFS_NEEDED && ++proofs == PROOFS_NEEDED) {
            actions.mainFlowStarved();
        }
        hasReply = false;
        actions.sendMainHeartbeat();
        actions.sendEchoRequest();
        timer.set(nowNanos + (proofs < PROOFS_NEEDED ? ROUND_NANOS : SLOW_ROUND_NANOS));
    }

    /** The neighbour may still be sending to a borrowed port. */
    private void announceMainPort(long nowNanos) {
        if (rounds == GRACE_ROUNDS) {
            actions.releasePortsExcept(MAIN_PORT);
            if (state == State.RETURNING) {
                reset();
                return;
            }
        }
        if (++silentRounds == SILENT_ROUNDS_MAX) {
            // Each end may have followed the other to a port that is no longer read.
            actions.use(Flow.MAIN);
        }
        actions.sendHeartbeat();
        actions.sendEchoRequest();
        timer.set(nowNanos + (rounds < GRACE_ROUNDS ? ROUND_NANOS : SLOW_ROUND_NANOS));
        rounds = Math.min(rounds + 1, GRACE_ROUNDS);
    }
}
