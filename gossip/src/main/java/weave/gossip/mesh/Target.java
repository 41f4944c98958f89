package weave.gossip.mesh;

import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;

/** An address to connect to, and when to try next. */
final class Target {
    enum State {
        /** The target is not tried before its time. */
        WAITING,
        ATTEMPTING,
        CONNECTED,
        /** The target is a direct peer that is connected in another way at present. */
        SUSPENDED
    }

    private final MeshTimes times;
    private State state = State.WAITING;
    private boolean never;
    private boolean isWanted = true;
    private long tryAtNanos;
    private long intervalNanos;
    private boolean isLost;
    private long lostAtNanos;

    /** Until when a successor may be starting there. */
    private long successorDueNanos;

    private String lastError;
    private PeerName lastPeer = PeerName.NONE;
    private CloseCause lastCause = CloseCause.ORDINARY;

    /** Makes a target that is to be tried at once. */
    Target(MeshTimes times, long nowNanos) {
        this.times = times;
        successorDueNanos = nowNanos;
        tryNow(nowNanos);
    }

    /** Makes a target that is to be tried at once, and then as rarely as this one. */
    Target movedTo(long nowNanos) {
        Target moved = new Target(times, nowNanos);
        moved.intervalNanos = intervalNanos;
        moved.isLost = isLost;
        moved.lostAtNanos = lostAtNanos;
        return moved;
    }

    State state() {
        return state;
    }

    void state(State next) {
        state = next;
    }

    /** False while an attempt runs out whose peer has been reached in another way. */
    boolean isWanted() {
        return isWanted;
    }

    void wanted(boolean value) {
        isWanted = value;
    }

    /** Why the last try failed; {@code null} if none did. */
    String lastError() {
        return lastError;
    }

    /** The kind of {@link #lastError()}. */
    CloseCause lastCause() {
        return lastCause;
    }

    /** The peer at the other end of the last connection; {@link PeerName#NONE} if unknown. */
    PeerName lastPeer() {
        return lastPeer;
    }

    void lastPeer(PeerName name) {
        lastPeer = name;
    }

    /** Whether there is no point in trying again. */
    boolean never() {
        return never;
    }

    /** Whether the target may become our neighbour: it is neither us nor a host with our name. */
    boolean isExpected() {
        return !never && (state == State.CONNECTED || lastCause != CloseCause.NAME_COLLISION);
    }

    /** When to try next, by the loop's clock; meaningless if {@link #never()}. */
    long tryAtNanos() {
        return tryAtNanos;
    }

    void tryNow(long nowNanos) {
        never = false;
        tryAtNanos = nowNanos;
        intervalNanos = times.retryFirst();
    }

    /** Notes that a direct peer's connection has ended, so that an outage is the likely cause. */
    void disconnected(long nowNanos) {
        isLost = true;
        lostAtNanos = nowNanos;
    }

    /** Whether a direct peer's connection has ended so recently that its dials are short. */
    boolean isRecentlyLost(long nowNanos) {
        return isLost && nowNanos - lostAtNanos < times.promptDialPeriod();
    }

    /** Notes that a dial failed, and schedules the next one. */
    void ended(String error, long nowNanos, RandomGenerator random) {
        await(error, CloseCause.ORDINARY);
        if (isLost) {
            intervalNanos = times.retryLost(nowNanos - lostAtNanos);
        }
        backOff(nowNanos, random);
    }

    /** Notes that nobody knows where the target is. */
    void lost(String error, long nowNanos) {
        await(error, CloseCause.ORDINARY);
        tryAtNanos = nowNanos + times.lookUpAgain();
    }

    /**
     * Notes that a TCP connection has ended. If it had lasted, the target is dialled again at once.
     */
    void closed(String error, CloseCause cause, long nowNanos, RandomGenerator random) {
        if (cause == CloseCause.SELF) {
            never = true;
        } else if (cause == CloseCause.NAME_COLLISION || cause == CloseCause.CLONE) {
            intervalNanos = Math.min(intervalNanos, times.cloneRetryMax());
            backOff(nowNanos, random);
        } else if (cause == CloseCause.HANDOVER) {
            successorDueNanos = nowNanos + times.successorStartTimeout();
            tryNow(nowNanos);
        } else if (hasLasted(nowNanos)) {
            tryNow(nowNanos);
        } else {
            backOff(nowNanos, random);
        }
        await(error, cause);
    }

    /** While a successor starts, a dial waits at its listening socket until the header is late. */
    private boolean hasLasted(long nowNanos) {
        long ageNanos = nowNanos - tryAtNanos;
        boolean awaitsSuccessor = nowNanos - successorDueNanos < 0;
        return ageNanos > times.retryReset()
                || (awaitsSuccessor && ageNanos >= times.headerDeadline());
    }

    private void await(String error, CloseCause cause) {
        state = State.WAITING;
        lastError = error;
        lastCause = cause;
    }

    private void backOff(long nowNanos, RandomGenerator random) {
        tryAtNanos = nowNanos + intervalNanos / 2 + random.nextLong(intervalNanos);
        intervalNanos = Math.min(intervalNanos + intervalNanos / 2, times.retryMax());
    }
}
