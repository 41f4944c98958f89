package weave.core.sleeve.link;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;

/**
 * The life of one sleeve connection. Each side sends heartbeats over UDP and confirms the other's
 * over TCP; the connection is established for a side when its own have been confirmed.
 *
 * <pre>
 *            confirm()                  control 1                   stop(), 60 s of silence,
 *   prepared ---------> heartbeats every ---------> established:    refused by the system
 *                       500 ms                      heartbeats every ---------------------> stopped
 *                                                   10 s
 * </pre>
 *
 * The neighbour's address is where its last valid heartbeat came from: it may sit behind a
 * translator, or move. Every confirmation of a heartbeat also starts a fragmentation test, repeated
 * every 5 minutes, and a frame so large that the kernel says what the path carries.
 *
 * <p>Times are nanoseconds of a clock that never goes back and is not negative. Used by one thread.
 * What the neighbour says is not trusted: what makes no sense is ignored.
 */
public final class SleeveLink {
    private static final long HEARTBEAT_FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long HEARTBEAT_SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long HEARTBEAT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long FRAGMENTATION_TEST_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Longer than {@link PathWatch} rests between two checks. */
    private static final long UNWATCHED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SleeveLinkActions actions;
    private final long connectionUid;
    private final boolean isIpv6;
    private final int timeScale;
    private final PathMtuSearch search;
    private final PathWatch watch;
    private final ReportedMtu reported;

    private final Deadline heartbeat = new Deadline();
    private final Deadline heartbeatTimeout = new Deadline();
    private final Deadline fragmentationTest = new Deadline();

    private InetSocketAddress remoteAddress;
    private long heartbeatIntervalNanos;
    private boolean confirmed;
    private boolean heardFrom;
    private boolean established;
    private boolean fragmentationWorks;
    private boolean persists;
    private boolean hasMtuChanged;
    private long watchedNanos;
    private boolean stopped;

    /**
     * @param connectionUid the number that this connection's heartbeats carry
     * @param remoteAddress where the neighbour listens, or {@code null} until its heartbeat tells
     * @param isIpv6 whether the underlay is IPv6
     * @param tagLength of the connection's cipher in bytes; 0 if it is unencrypted
     * @param timeScale divides all timers but those of probes: 1, or more in tests
     */
    public SleeveLink(
            SleeveLinkActions actions,
            long connectionUid,
            InetSocketAddress remoteAddress,
            boolean isIpv6,
            int tagLength,
            int timeScale) {
        this.actions = actions;
        this.connectionUid = connectionUid;
        this.remoteAddress = remoteAddress;
        this.isIpv6 = isIpv6;
        this.timeScale = timeScale;
        search = new PathMtuSearch(actions, tagLength, isIpv6);
        watch = new PathWatch(actions, search);
        reported = new ReportedMtu(actions, search);
    }

    // --- The mesh connection.

    /** The mesh has accepted the connection; datagrams are exchanged from now on. */
    public void confirm(long nowNanos) {
        if (stopped || confirmed) {
            return;
        }
        confirmed = true;
        heartbeatIntervalNanos = scaled(HEARTBEAT_FAST_NANOS);
        heartbeatTimeout.set(nowNanos + scaled(HEARTBEAT_TIMEOUT_NANOS));
        if (remoteAddress != null) {
            beat(nowNanos);
        }
    }

    /**
     * Takes a control message of {@link SleeveControl}; others are ignored. So are all that come
     * before {@link #confirm}, when nothing has been sent that they could answer.
     */
    public void control(int tag, byte[] payload, long nowNanos) {
        if (stopped || !confirmed) {
            return;
        }
        switch (tag) {
            case SleeveControl.HEARTBEAT_RECEIVED -> heartbeatConfirmed(nowNanos);
            case SleeveControl.FRAGMENTATION_TEST_RECEIVED -> setFragmentationWorks(true);
            case SleeveControl.PROBE_RECEIVED -> {
                int mtu = SleeveControl.probedMtu(payload);
                int confirmedMtu = reported.acknowledged(mtu);
                if (confirmedMtu != 0) {
                    pathMtu(confirmedMtu, nowNanos);
                }
                search.acknowledged(mtu, nowNanos);
                watch.acknowledged(mtu, nowNanos);
                retestChangedPath(nowNanos);
            }
            default -> {}
        }
    }

    /** Sets whether the link outlasts missing heartbeats, because its frames use a TCP tunnel. */
    public void persist(boolean value) {
        persists = value;
    }

    /** Ends the link: no action follows. */
    public void stop() {
        stopped = true;
    }

    // --- Special frames from the neighbour.

    /**
     * A heartbeat has arrived.
     *
     * @param uid the connection UID that it carries
     * @param from the UDP address it came from
     */
    public void heartbeatReceived(long uid, InetSocketAddress from, long nowNanos) {
        if (stopped || uid != connectionUid) {
            return;
        }
        adopt(from, nowNanos);
        if (!heardFrom) {
            heardFrom = true;
            actions.sendControl(SleeveControl.HEARTBEAT_RECEIVED, SleeveControl.empty());
        }
        if (confirmed) {
            heartbeatTimeout.set(nowNanos + scaled(HEARTBEAT_TIMEOUT_NANOS));
        }
    }

    /** A fragmentation test has arrived with all its bytes zero. */
    public void fragmentationTestReceived() {
        if (!stopped) {
            actions.sendControl(SleeveControl.FRAGMENTATION_TEST_RECEIVED, SleeveControl.empty());
        }
    }

    /** An MTU probe of this many bytes has arrived. */
    public void probeReceived(int frameLength) {
        if (!stopped) {
            int mtu = frameLength - SpecialFrame.HEADER_LENGTH;
            actions.sendControl(SleeveControl.PROBE_RECEIVED, SleeveControl.probeReceived(mtu));
        }
    }

    // --- What the kernel says.

    /**
     * A datagram with DF was refused as too long.
     *
     * @param pathMtu what the kernel believes the path to carry, in bytes
     */
    public void pathMtu(int pathMtu, long nowNanos) {
        if (!stopped && !watch.takes(search.innerMtuOf(pathMtu), nowNanos)) {
            boolean isFirst = search.innerMtu() == SleeveLayout.MTU_INITIAL;
            search.refused(pathMtu, nowNanos);
            if (isIpv6 && isFirst && established && !fragmentationWorks) {
                // IPv6 routers do not fragment: the first test may only have taught the kernel the
                // path MTU.
                testFragmentation(nowNanos);
            }
        }
    }

    /**
     * Probes the path if the kernel reports a lower MTU than the one in use. Datagrams that are too
     * short for {@link #longDatagramSent} may still exceed it.
     */
    public void checkReportedMtu(long nowNanos) {
        int pathMtu = !stopped && established ? reported.lower() : 0;
        if (pathMtu == 0) {
            return;
        }
        if (search.innerMtu() != SleeveLayout.MTU_INITIAL) {
            watch.longDatagramSent(nowNanos);
        } else if (pathMtu < SpecialFrame.DISCOVERY_LENGTH) {
            // The link has refused nothing, so there is no MTU to compare with.
            pathMtu(pathMtu, nowNanos);
        }
    }

    /** A datagram has left that a narrower path would lose. */
    public void longDatagramSent(long nowNanos) {
        if (!stopped && established) {
            // Unwatched, a path may have widened and narrowed again: then the MTU is still right,
            // but the kernel no longer fragments for it.
            if (hasMtuChanged && fragmentationWorks && nowNanos - watchedNanos > UNWATCHED_NANOS) {
                testFragmentation(nowNanos);
            }
            watchedNanos = nowNanos;
            watch.longDatagramSent(nowNanos);
        }
    }

    /** Sending failed for another reason than length. */
    public void sendFailed(String reason) {
        fail(reason);
    }

    // --- Time.

    /** When {@link #onTimer} has something to do, or {@link Long#MAX_VALUE}. */
    public long nextDeadlineNanos() {
        if (stopped) {
            return Deadline.NEVER;
        }
        long own = Math.min(heartbeat.atNanos(), heartbeatTimeout.atNanos());
        long path = Math.min(search.deadlineNanos(), watch.deadlineNanos());
        long tests = Math.min(fragmentationTest.atNanos(), reported.deadlineNanos());
        return Math.min(Math.min(own, tests), path);
    }

    /** Does everything that is due; harmless if nothing is. */
    public void onTimer(long nowNanos) {
        if (stopped) {
            return;
        }
        if (heartbeatTimeout.fires(nowNanos)) {
            if (!persists) {
                fail("timed out waiting for UDP heartbeat");
                return;
            }
            heartbeatTimeout.set(nowNanos + scaled(HEARTBEAT_TIMEOUT_NANOS));
        }
        if (heartbeat.fires(nowNanos)) {
            beat(nowNanos);
            checkReportedMtu(nowNanos);
        }
        if (fragmentationTest.fires(nowNanos)) {
            testFragmentation(nowNanos);
        }
        reported.onTimer(nowNanos);
        reported.repeated(search.onTimer(nowNanos), nowNanos);
        reported.repeated(watch.onTimer(nowNanos), nowNanos);
        retestChangedPath(nowNanos);
    }

    // --- For status pages.

    /** Where datagrams for the neighbour go; {@code null} while it is not known. */
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    public boolean isEstablished() {
        return established;
    }

    /** The largest inner IP packet that travels whole, in bytes. */
    public int innerMtu() {
        return search.innerMtu();
    }

    /** The same, but a safe lower value while probes have not confirmed it. */
    public int provenMtu() {
        return search.provenMtu();
    }

    /** The largest UDP payload that the path carries, in bytes. */
    public int maxPayload() {
        return search.maxPayload();
    }

    /** Whether fragments of datagrams are known to arrive. */
    public boolean fragmentationWorks() {
        return fragmentationWorks;
    }

    // --- Steps.

    private void adopt(InetSocketAddress from, long nowNanos) {
        if (from.equals(remoteAddress)) {
            return;
        }
        boolean first = remoteAddress == null;
        remoteAddress = from;
        actions.remoteAddress(from);
        if (first && confirmed) {
            beat(nowNanos);
        }
    }

    private void beat(long nowNanos) {
        heartbeat.set(nowNanos + heartbeatIntervalNanos);
        actions.sendHeartbeat();
    }

    private void heartbeatConfirmed(long nowNanos) {
        if (!established) {
            established = true;
            heartbeatIntervalNanos = scaled(HEARTBEAT_SLOW_NANOS);
            heartbeat.set(nowNanos + heartbeatIntervalNanos);
            actions.established();
        }
        testFragmentation(nowNanos);
        actions.sendProbe(SpecialFrame.DISCOVERY_LENGTH);
    }

    private void testFragmentation(long nowNanos) {
        setFragmentationWorks(false);
        fragmentationTest.set(nowNanos + scaled(FRAGMENTATION_TEST_NANOS));
        actions.sendFragmentationTest();
    }

    /** Another MTU means another path, and the kernel may still fragment for the old one. */
    private void retestChangedPath(long nowNanos) {
        if (search.takeChange() && established) {
            hasMtuChanged = true;
            testFragmentation(nowNanos);
        }
    }

    private void setFragmentationWorks(boolean works) {
        if (fragmentationWorks != works) {
            fragmentationWorks = works;
            actions.fragmentationWorks(works);
        }
    }

    private void fail(String reason) {
        if (!stopped) {
            stop();
            actions.failed(reason);
        }
    }

    private long scaled(long nanos) {
        return nanos / timeScale;
    }
}
