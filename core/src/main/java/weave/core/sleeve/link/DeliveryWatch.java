package weave.core.sleeve.link;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import weave.core.overlay.Reachability;

/**
 * Checks that sleeve's datagrams reach a weaved neighbour while sleeve carries traffic. An echo
 * over UDP proves that. If echoes are lost, the neighbour's count of received datagrams decides, so
 * that an overloaded path does not count as broken. It counts rounds instead of time, so a stall of
 * this process is not taken for loss. Used by one thread. See docs/protocol/sleeve.md.
 */
public final class DeliveryWatch {
    /** The lengths of the special frames, which no MTU probe has. */
    public static final int ECHO_REQUEST_LENGTH = 23;

    public static final int ECHO_REPLY_LENGTH = 24;

    /** The tags of the control messages. */
    public static final int COUNT_REQUEST = 4;

    public static final int COUNT_RESPONSE = 5;

    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** At 10 % loss in each direction, ten echoes in a row are lost once in 16 million rounds. */
    private static final int MISSES_MAX = 10;

    private static final int MISSES_BEFORE_COUNTING = 2;

    /** In so many rounds the neighbour must report an unchanged count. */
    private static final int DENIALS_NEEDED = 4;

    private static final long UNKNOWN = -1;

    /** What the watch needs from its connection. None of the methods calls back into it. */
    public interface Actions {
        void sendSpecial(int frameLength);

        void sendControl(int tag, byte[] payload);

        /** A number that changes when datagrams with container frames are sent. */
        long trafficSent();

        long datagramsReceived();

        void reachability(Reachability state);
    }

    private final Actions actions;
    private final Deadline timer = new Deadline();
    private Reachability state = Reachability.REACHABLE;
    private long trafficSent;
    private long remoteCount = UNKNOWN;
    private boolean isPending;
    private boolean isDenied;
    private int misses;
    private int denials;

    public DeliveryWatch(Actions actions) {
        this.actions = actions;
    }

    /** Starts with an echo when sleeve begins to carry frames, and stops when it ends. */
    public void carry(boolean carries, long nowNanos) {
        delivered();
        timer.clear();
        if (carries) {
            request(nowNanos);
        }
    }

    /** Sends an echo request although there may be no traffic, if sleeve carries the frames. */
    public void check(long nowNanos) {
        if (!isPending && timer.atNanos() != Deadline.NEVER) {
            request(nowNanos);
        }
    }

    /** Takes a special frame; returns false if it is no echo. */
    public boolean takes(int frameLength) {
        if (frameLength == ECHO_REQUEST_LENGTH) {
            actions.sendSpecial(ECHO_REPLY_LENGTH);
        } else if (frameLength == ECHO_REPLY_LENGTH) {
            delivered();
        }
        return frameLength == ECHO_REQUEST_LENGTH || frameLength == ECHO_REPLY_LENGTH;
    }

    /** Takes a control message; others than its own, and malformed ones, are ignored. */
    public void control(int tag, byte[] payload) {
        if (tag == COUNT_REQUEST) {
            long count = actions.datagramsReceived();
            actions.sendControl(
                    COUNT_RESPONSE, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
        } else if (tag == COUNT_RESPONSE && payload.length == Long.BYTES && isPending) {
            long count = ByteBuffer.wrap(payload).getLong();
            if (remoteCount != UNKNOWN && count != remoteCount) {
                delivered();
            } else {
                isDenied = remoteCount != UNKNOWN;
                remoteCount = count;
            }
        }
    }

    /** When {@link #onTimer} has something to do, or {@link Deadline#NEVER}. */
    public long deadlineNanos() {
        return timer.atNanos();
    }

    /** Runs a round if one is due. */
    public void onTimer(long nowNanos) {
        if (!timer.fires(nowNanos)) {
            return;
        }
        long before = trafficSent;
        trafficSent = actions.trafficSent();
        if (isPending) {
            missed();
            request(nowNanos);
        } else if (trafficSent == before) {
            timer.set(Deadline.nextMultiple(nowNanos, IDLE_NANOS));
        } else {
            isPending = true;
            actions.sendSpecial(ECHO_REQUEST_LENGTH);
            timer.set(Deadline.nextMultiple(nowNanos, BUSY_NANOS));
        }
    }

    private void missed() {
        misses = Math.min(misses + 1, MISSES_MAX);
        denials = Math.min(denials + (isDenied ? 1 : 0), DENIALS_NEEDED);
        isDenied = false;
        if (misses == MISSES_MAX) {
            enter(denials == DENIALS_NEEDED ? Reachability.UNREACHABLE : Reachability.SILENT);
        }
        if (misses >= MISSES_BEFORE_COUNTING) {
            actions.sendControl(COUNT_REQUEST, SleeveControl.empty());
        }
    }

    private void request(long nowNanos) {
        isPending = true;
        timer.set(nowNanos + (misses < MISSES_MAX ? ROUND_NANOS : BUSY_NANOS));
        actions.sendSpecial(ECHO_REQUEST_LENGTH);
    }

    private void delivered() {
        isPending = false;
        isDenied = false;
        misses = 0;
        denials = 0;
        remoteCount = UNKNOWN;
        enter(Reachability.REACHABLE);
    }

    private void enter(Reachability next) {
        if (next != state) {
            state = next;
            actions.reachability(next);
        }
    }
}
