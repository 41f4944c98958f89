package weave.kernel.odp;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import weave.core.engine.Doorbell;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;

/** The thread of a datapath, which sleeps until something comes or it is time for something. */
final class OdpThread {
    private static final Logger LOG = System.getLogger("weaved.odp");
    private static final long STOP_MILLIS = 5000;

    /** How long to rest after the kernel has refused something. */
    private static final int REST_MILLIS = 1000;

    private final OdpDatapath datapath;
    private final List<Integer> fds;
    private final Doorbell doorbell;
    private final Sightings sightings;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("weave-odp").unstarted(this::run);

    /** Why the datapath is not working at the moment, or "". */
    private volatile String trouble = "";

    private volatile boolean isStopping;
    private volatile boolean isAwake;

    /**
     * @param fds wake the thread when one of them is readable
     * @param doorbell wakes the thread when it is rung
     */
    OdpThread(OdpDatapath datapath, List<Integer> fds, Doorbell doorbell, Sightings sightings) {
        this.datapath = datapath;
        this.fds = List.copyOf(fds);
        this.doorbell = doorbell;
        this.sightings = sightings;
    }

    void start() {
        thread.start();
    }

    /** Has the thread look what there is to do, and when next. May be called on any thread. */
    void wake() {
        isAwake = true;
        doorbell.ring(new CallState());
    }

    /** Why the datapath is not working at the moment; "" if it is. May be called on any thread. */
    String trouble() {
        return trouble;
    }

    /** Stops the thread and waits until it has ended. */
    void stop() {
        isStopping = true;
        wake();
        try {
            thread.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pollfds = arena.allocate(Pollfd.LAYOUT, fds.size() + 1L);
            while (!isStopping) {
                sleep(state, pollfds);
                try {
                    datapath.work();
                    trouble = "";
                } catch (LinuxException e) {
                    refused(e);
                    rest(state, pollfds);
                } catch (RuntimeException e) {
                    // A bug that concerns one frame must not end the forwarding of all others.
                    LOG.log(Level.ERROR, "unexpected error in the Open vSwitch datapath thread", e);
                }
            }
        }
    }

    private void refused(LinuxException e) {
        if (!isStopping && !trouble.equals(e.getMessage())) {
            LOG.log(Level.ERROR, "the datapath is stalled: " + e.getMessage());
        }
        trouble = e.getMessage();
    }

    /**
     * Rests for a while, which only the doorbell can end: a descriptor that is readable now may be
     * so again at once.
     */
    private void rest(CallState state, MemorySegment pollfds) {
        Pollfd.set(pollfds, 0, doorbell.fd(), Pollfd.POLLIN);
        doorbell.lieDown();
        Polling.poll(state, pollfds.address(), 1, isStopping ? 0 : REST_MILLIS);
        doorbell.getUp(state, Pollfd.revents(pollfds, 0) != 0);
    }

    private void sleep(CallState state, MemorySegment pollfds) {
        int count = fds.size() + 1;
        for (int i = 0; i < fds.size(); i++) {
            Pollfd.set(pollfds, i * Pollfd.SIZE, fds.get(i), Pollfd.POLLIN);
        }
        long bell = fds.size() * Pollfd.SIZE;
        Pollfd.set(pollfds, bell, doorbell.fd(), Pollfd.POLLIN);
        int timeoutMillis = datapath.idleMillis();
        doorbell.lieDown();
        // What was put there before we said that we sleep has not rung the doorbell.
        boolean isNeeded = isStopping || isAwake || !sightings.isEmpty();
        Polling.poll(state, pollfds.address(), count, isNeeded ? 0 : timeoutMillis);
        isAwake = false;
        doorbell.getUp(state, Pollfd.revents(pollfds, bell) != 0);
    }
}
