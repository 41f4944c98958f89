package weave.core.fastdp;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import weave.core.sleeve.link.Deadline;
import weave.core.udp.UdpAddress;

/**
 * The life of one connection's fast datapath. Each side sends heartbeats in VXLAN and confirms the
 * other's over TCP.
 *
 * <pre>
 *            confirm()                  HEARTBEAT_RECEIVED
 *   prepared ---------> heartbeats every -----------------> established: heartbeats every 10 s
 *                       500 ms
 *                              silence for 60 s, or the other side's
 *   established, or not yet ----------------------------------------> unhealthy
 *                           <----------------------------------------
 *                              a heartbeat, and the other side's HEARTBEAT_RECEIVED
 * </pre>
 *
 * <p>Peers that both announce it send heartbeats <em>quickly</em> once the path is established:
 * every 150 ms, so that half a second of silence says that something is wrong. Who notices tells
 * the other side, as a path may be broken in one direction only. Of quick heartbeats only some have
 * the length of the longest frame, which proves that the path carries it.
 *
 * <p>While nothing but heartbeats goes by the path, peers that both announce that, too, become
 * <em>quiet</em>: they beat every 3 s, so that an idle host sleeps. The length of the short
 * heartbeats says so, a few times before it happens.
 *
 * <p>Peers that announce it request an overdue heartbeat again: see {@link HeartbeatRequests}.
 *
 * <p>A host that was paused finds its neighbours silent although they are not. So the time by which
 * its timers are late does not count as silence, up to a limit.
 *
 * <p>A link never fails for good. Times are nanoseconds of a clock that never goes back. One
 * thread. What the neighbour says is not trusted: what makes no sense is ignored.
 */
public final class FastLink {
    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SLOW_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long QUICK_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Leaves at least 350 ms for {@link HeartbeatRequests}. */
    private static final long REPEATING_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    /** The other side must know before we become quiet, although two heartbeats may be lost. */
    private static final int QUIET_ANNOUNCED = 3;

    /** How often a heartbeat has the full length once the path is established. */
    static final long FULL_NANOS = QUICK_NANOS * 20;

    /** How long heartbeats of full length may be missing: two may be lost. */
    private static final long FULL_TIMEOUT_NANOS = FULL_NANOS * 3;

    /**
     * Only those of full length are left. As it is a multiple of the quick interval, a host wakes
     * once for neighbours of both kinds.
     */
    private static final long QUIET_NANOS = FULL_NANOS;

    /**
     * A timer that runs this late shows that the process was paused, and has yet to read what came
     * meanwhile.
     */
    private static final long OVERSLEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Once this much is excused, late timers count, so that an overloaded host still fails over.
     */
    private static final long EXCUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final FastLinkActions actions;
    private final long connectionUid;
    private final FastPace pace;
    private final boolean quick;
    private final int timeScale;
    private final Deadline heartbeat = new Deadline();

    /** From when on the next heartbeat has the full length. */
    private final Deadline full = new Deadline();

    private final Deadline timeout = new Deadline();
    private final Deadline fullTimeout = new Deadline();
    private final HeartbeatRequests requests;

    /** The length of our full heartbeats, and of the neighbour's. */
    private int fullLength;

    private int fullLengthThere;
    private UdpAddress remoteIp;
    private long intervalNanos;

    /** How many short heartbeats in a row have said that we become quiet. */
    private int quietAnnounced;

    private boolean confirmed;
    private boolean heardFrom;
    private boolean established;
    private boolean stopped;

    /** Whether the neighbour is known to send heartbeats quickly. */
    private boolean quickThere;

    /** Whether it has said that it becomes quiet. */
    private boolean quietThere;

    /** How much of the silence since the last heartbeat was excused by pauses of this process. */
    private long excusedNanos;

    /** Why no heartbeats arrive here; {@code null} while they do. */
    private String silence;

    /** Whether a control message has arrived since the silence began. */
    private boolean respondsOverTcp;

    /** Whether heartbeats of full length are missing here. */
    private boolean fullMissed;

    /** Whether the neighbour says that our heartbeats are missing there. */
    private boolean missedThere;

    /** Whether the probes that travel like container frames get no response. */
    private boolean probesLost;

    /** Why the frame counts speak against this path; empty if they do not. */
    private String mismatch = "";

    private boolean unhealthy;

    /**
     * @param connectionUid the number that this connection's heartbeats carry
     * @param remoteIp where the neighbour is
     * @param fullLength the length of the longest frame that is to be carried, in bytes
     * @param pace what both sides know beyond heartbeats every 10 s
     * @param timeScale divides the timers of slow heartbeats: 1, or more in tests
     */
    public FastLink(
            FastLinkActions actions,
            long connectionUid,
            UdpAddress remoteIp,
            int fullLength,
            FastPace pace,
            int timeScale) {
        this.actions = actions;
        this.connectionUid = connectionUid;
        this.remoteIp = remoteIp;
        this.fullLength = fullLength;
        fullLengthThere = fullLength;
        this.pace = pace;
        quick = pace != FastPace.SLOW;
        this.timeScale = timeScale;
        requests = new HeartbeatRequests(actions);
    }

    /**
     * Starts the heartbeats: the mesh has accepted the connection, and what encrypts it is in
     * place.
     */
    public void confirm(long nowNanos) {
        if (stopped || confirmed) {
            return;
        }
        confirmed = true;
        intervalNanos = FIRST_NANOS / timeScale;
        timeout.set(nowNanos + SLOW_TIMEOUT_NANOS / timeScale);
        beat(nowNanos);
    }

    /** Changes the frame length of our full heartbeats, and the one expected of the neighbour's. */
    public void setFullLengths(int sent, int expected) {
        fullLength = sent;
        fullLengthThere = expected;
    }

    /** Takes a control message whose payload does not matter. Unknown tags are ignored. */
    public void control(int tag, long nowNanos) {
        if (stopped || !confirmed) {
            return;
        }
        respondsOverTcp = true;
        if (tag == FastControl.HEARTBEAT_RECEIVED) {
            missedThere = false;
            if (!established) {
                established = true;
                intervalNanos = quick ? QUICK_NANOS : SLOW_NANOS / timeScale;
                heartbeat.set(nextBeat(nowNanos));
                full.set(Deadline.nextMultiple(nowNanos, FULL_NANOS));
                actions.established();
            }
            judge(nowNanos);
        } else if (tag == FastControl.HEARTBEAT_MISSED && quick) {
            missedThere = true;
            if (pace == FastPace.REPEATING) {
                actions.sendControl(FastControl.MISSED_ACK);
            }
            judge(nowNanos);
        }
    }

    /**
     * Takes a heartbeat that has arrived whole.
     *
     * @param uid the connection UID that it carries
     * @param length of its frame, in bytes
     * @param ip the address that it came from; the port is ignored
     */
    public void heartbeatReceived(long uid, int length, UdpAddress ip, long nowNanos) {
        if (stopped || uid != connectionUid) {
            return;
        }
        if (!ip.hasIpOf(remoteIp)) {
            remoteIp = ip;
            actions.remoteIp(ip);
        }
        boolean first = !heardFrom;
        heardFrom = true;
        boolean missedBefore = isMissed();
        silence = null;
        excusedNanos = 0;
        if (length >= fullLengthThere) {
            fullMissed = false;
            fullTimeout.set(nowNanos + FULL_TIMEOUT_NANOS);
        } else if (pace == FastPace.REPEATING && FastHeartbeat.isRequest(length)) {
            repeat(length == FastHeartbeat.LENGTH_FULL_REQUEST);
        } else {
            quickThere = quick;
            quietThere = mayBeQuiet() && length >= FastHeartbeat.LENGTH_QUIET;
        }
        // An earlier request might leave unencrypted, and its only acknowledgement be ignored.
        if (pace == FastPace.REPEATING && confirmed) {
            requests.received(length >= fullLengthThere, quickThere && !quietThere, nowNanos);
        }
        listen(nowNanos);
        if (first || quick && missedBefore && !isMissed()) {
            actions.sendControl(FastControl.HEARTBEAT_RECEIVED);
        }
        judge(nowNanos);
    }

    /** Takes the verdict of the probes. While they are lost, the link is unhealthy. */
    public void probesLost(boolean areLost, long nowNanos) {
        if (!stopped) {
            probesLost = areLost;
            judge(nowNanos);
        }
    }

    /** Takes the verdict of the frame counts. The link is unhealthy unless the reason is empty. */
    public void mismatch(String reason, long nowNanos) {
        if (!stopped) {
            mismatch = reason;
            judge(nowNanos);
        }
    }

    /** Ends the link: no action follows. */
    public void stop() {
        stopped = true;
        heartbeat.clear();
        timeout.clear();
        fullTimeout.clear();
    }

    /** When {@link #onTimer} has something to do, or {@link Long#MAX_VALUE}. */
    public long nextDeadlineNanos() {
        if (stopped) {
            return Deadline.NEVER;
        }
        long silence = Math.min(timeout.atNanos(), quick ? fullTimeout.atNanos() : Deadline.NEVER);
        return Math.min(Math.min(heartbeat.atNanos(), requests.deadlineNanos()), silence);
    }

    /** Does everything that is due; harmless if nothing is. */
    public void onTimer(long nowNanos) {
        if (stopped) {
            return;
        }
        long lateNanos = nowNanos - nextDeadlineNanos();
        if (quickThere && lateNanos > OVERSLEPT_NANOS) {
            excuse(lateNanos, nowNanos);
        }
        if (timeout.fires(nowNanos)) {
            silence = String.format(Locale.ROOT, "no heartbeat for %.1f s", patienceNanos() / 1e9);
            respondsOverTcp = false;
            requests.giveUp();
            miss(nowNanos);
        }
        if (requests.onTimer(nowNanos) || quick && fullTimeout.fires(nowNanos)) {
            fullTimeout.clear();
            fullMissed = true;
            miss(nowNanos);
        }
        if (heartbeat.fires(nowNanos)) {
            beat(nowNanos);
        }
    }

    public boolean isEstablished() {
        return established;
    }

    /** Whether heartbeats get through in both directions, as far as is known. */
    public boolean isHealthy() {
        return !unhealthy;
    }

    /**
     * Whether the neighbour's daemon is silent over TCP too, and nothing else is known against the
     * path. That daemon may hang, or be exiting, while its kernel forwards.
     */
    public boolean suspectsStalledDaemon() {
        return silence != null && !respondsOverTcp && !isPathFaulty();
    }

    /** Whether anything is known against the path, besides heartbeats that are missing here. */
    private boolean isPathFaulty() {
        return missedThere || probesLost || !mismatch.isEmpty();
    }

    /** Whether short heartbeats arrive, and those as long as the longest frame do not. */
    public boolean missesOnlyFullHeartbeats() {
        return silence == null && fullMissed;
    }

    private void beat(long nowNanos) {
        if (!quick || !established) {
            heartbeat.set(nextBeat(nowNanos));
            actions.sendHeartbeat(fullLength);
            return;
        }
        boolean isFull = full.fires(nowNanos);
        boolean isQuiet = mayBeQuiet() && !unhealthy && !actions.isUsed();
        if (!isQuiet) {
            quietAnnounced = 0;
        } else if (!isFull && quietAnnounced < QUIET_ANNOUNCED) {
            quietAnnounced++;
        }
        intervalNanos = quietAnnounced < QUIET_ANNOUNCED ? QUICK_NANOS : QUIET_NANOS;
        heartbeat.set(nextBeat(nowNanos));
        if (isFull) {
            full.set(Deadline.nextMultiple(nowNanos, FULL_NANOS));
            actions.sendHeartbeat(fullLength);
        } else {
            actions.sendHeartbeat(isQuiet ? FastHeartbeat.LENGTH_QUIET : FastHeartbeat.LENGTH_MIN);
        }
    }

    /** The short heartbeat tells a narrow path from a silent one. */
    private void repeat(boolean withFull) {
        if (established) {
            actions.sendHeartbeat(
                    quietAnnounced > 0 ? FastHeartbeat.LENGTH_QUIET : FastHeartbeat.LENGTH_MIN);
            if (withFull) {
                actions.sendHeartbeat(fullLength);
            }
        }
    }

    private boolean mayBeQuiet() {
        return pace == FastPace.QUIET || pace == FastPace.REPEATING;
    }

    private long nextBeat(long nowNanos) {
        return quick && established
                ? Deadline.nextMultiple(nowNanos, intervalNanos)
                : nowNanos + intervalNanos;
    }

    private void listen(long nowNanos) {
        timeout.set(nowNanos + patienceNanos() / (quickThere ? 1 : timeScale));
    }

    /** How long there may be no heartbeat, before the scale is applied to slow ones. */
    private long patienceNanos() {
        if (!quickThere) {
            return SLOW_TIMEOUT_NANOS;
        }
        if (quietThere) {
            return FULL_TIMEOUT_NANOS;
        }
        return pace == FastPace.REPEATING ? REPEATING_TIMEOUT_NANOS : QUICK_TIMEOUT_NANOS;
    }

    /** Postpones both timeouts by the pause, and leaves time to read what came meanwhile. */
    private void excuse(long lateNanos, long nowNanos) {
        if (silence != null || excusedNanos >= EXCUSED_NANOS_MAX) {
            return;
        }
        long leftNanos = timeout.atNanos() - nowNanos;
        long delayNanos =
                Math.clamp(leftNanos + lateNanos, QUICK_NANOS, patienceNanos()) - leftNanos;
        excusedNanos += delayNanos;
        timeout.set(timeout.atNanos() + delayNanos);
        if (fullTimeout.atNanos() != Deadline.NEVER) {
            fullTimeout.set(fullTimeout.atNanos() + delayNanos);
        }
    }

    private boolean isMissed() {
        return silence != null || fullMissed;
    }

    private void miss(long nowNanos) {
        if (quick && heardFrom) {
            actions.sendControl(FastControl.HEARTBEAT_MISSED);
        } else if (!quick) {
            intervalNanos = SLOW_NANOS / timeScale;
        }
        judge(nowNanos);
    }

    private void judge(long nowNanos) {
        boolean bad = isMissed() || isPathFaulty();
        if (bad == unhealthy) {
            return;
        }
        unhealthy = bad;
        if (bad) {
            beatQuickly(nowNanos);
            actions.unhealthy(trouble());
        } else {
            actions.recovered();
        }
    }

    /** So that both sides notice at once when the path is whole again. */
    private void beatQuickly(long nowNanos) {
        if (quietAnnounced == QUIET_ANNOUNCED) {
            quietAnnounced = 0;
            intervalNanos = QUICK_NANOS;
            heartbeat.set(nextBeat(nowNanos));
        }
    }

    private String trouble() {
        if (silence != null) {
            return silence;
        }
        if (!fullMissed && !missedThere) {
            return probesLost
                    ? "heartbeats arrive, but probes on the path of container frames are lost"
                    : mismatch;
        }
        return fullMissed
                ? "no heartbeat of " + fullLengthThere + " bytes received"
                : "the peer is not receiving our heartbeats";
    }
}
