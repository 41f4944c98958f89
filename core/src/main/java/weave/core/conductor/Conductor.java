package weave.core.conductor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import weave.core.engine.Doorbell;
import weave.core.engine.Engine;
import weave.core.engine.EventRing;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Keeps the connections of sleeve and the fast datapath alive. Each duty cycle runs the commands of
 * the control thread, handles the events that the agents have reported, and runs the timers that
 * are due.
 */
public final class Conductor implements Agent {
    private static final int COMMANDS_MAX = 4096;
    private static final int SLEEP_MILLIS_MAX = 60_000;
    private static final int NOT_CUT_TOLD_MAX = 1_000;

    private final ManyToOneConcurrentArrayQueue<Runnable> commands =
            new ManyToOneConcurrentArrayQueue<>(COMMANDS_MAX);
    private final Int2ObjectHashMap<ConductedConnection> conducted = new Int2ObjectHashMap<>();
    private final Long2ObjectHashMap<ConductedFastPath> fastPaths = new Long2ObjectHashMap<>();
    private final List<Conducted> due = new ArrayList<>();
    private final FixedMtus fixedMtus = new FixedMtus();
    private final Engine engine;
    private final Optional<LanePlacement> placement;
    private final EventRing events;
    private final Doorbell doorbell;
    private volatile FastDatapath fastDatapath;
    private volatile IntConsumer portLost = errno -> {};
    private boolean portLostTold;
    private volatile IntConsumer upcallsLost = errno -> {};
    private volatile NotCutListener notCut = (destination, errno) -> {};
    private final Set<UdpAddress> notCutTold = new HashSet<>();

    public Conductor(Engine engine) {
        this.engine = engine;
        placement =
                Optional.of(new LanePlacement(engine, System.nanoTime()))
                        .filter(_ -> engine.hasSpreadingNic());
        events = engine.events();
        doorbell = engine.conductorDoorbell();
    }

    /** Sets the kernel datapath that is told where user space has seen MAC addresses. */
    public void tell(FastDatapath datapath) {
        fastDatapath = datapath;
    }

    /**
     * Sets who is told the errno, on the conductor's thread, when the local port is gone for good.
     */
    public void onPortLost(IntConsumer listener) {
        portLost = listener;
    }

    /**
     * Sets who is told the errno, on the conductor's thread, when the device for a kernel
     * datapath's upcalls is gone.
     */
    public void onUpcallsLost(IntConsumer listener) {
        upcallsLost = listener;
    }

    /** Hears that the kernel does not cut messages on the way to a destination. */
    @FunctionalInterface
    public interface NotCutListener {
        void notCut(UdpAddress destination, int errno);
    }

    /** Sets who is told so, on the conductor's thread and once for each address. */
    public void onNotCut(NotCutListener listener) {
        notCut = listener;
    }

    /**
     * Has a command run on the conductor's thread. Any thread may call this, with a {@code ringer}
     * of its own.
     *
     * @return false if so many commands wait already that something must be very wrong
     */
    boolean command(CallState ringer, Runnable command) {
        boolean taken = commands.offer(command);
        doorbell.ring(ringer);
        return taken;
    }

    public FixedMtus fixedMtus() {
        return fixedMtus;
    }

    /** Changes the MTU of this host's containers, and tells the neighbours. For any thread. */
    public void changeMtu(int bytes) {
        engine.publishLocalMtu(bytes);
        if (!command(new CallState(), this::announceMtu)) {
            throw new IllegalStateException("the conductor no longer accepts commands");
        }
    }

    private void announceMtu() {
        int mtu = engine.localMtu();
        conducted.values().forEach(connection -> connection.ownMtuChanged(mtu));
        fastPaths.values().forEach(path -> path.limit().ownMtuChanged(mtu, System.nanoTime()));
    }

    void confirm(ConductedConnection connection) {
        conducted.put(connection.id(), connection);
        connection.ownMtuChanged(engine.localMtu());
        NeighbourMtu neighbour = connection.neighbourMtu();
        if (!neighbour.hasPathLimits()) {
            long peer = connection.sleeve().remotePeer();
            fixedMtus.put(peer, connection.connectionUid(), neighbour.bytes());
        }
        engine.add(connection.sleeve());
        connection.confirm(System.nanoTime());
    }

    void stop(ConductedConnection connection) {
        conducted.remove(connection.id());
        fixedMtus.remove(connection.sleeve().remotePeer(), connection.connectionUid());
        engine.remove(connection.sleeve());
        connection.close();
    }

    void confirm(ConductedFastPath path) {
        fastPaths.put(path.connectionUid(), path);
        engine.add(path.path());
        path.confirm(System.nanoTime());
    }

    void stop(ConductedFastPath path) {
        // Removes this path only: neighbours choose half of the UID, so another connection may have
        // the same one.
        fastPaths.remove(path.connectionUid(), path);
        engine.remove(path.path());
        long peer = path.path().remotePeer();
        path.close(
                fastPaths.values().stream().anyMatch(other -> other.path().remotePeer() == peer));
    }

    /** Whether sleeve to a neighbour is established. Called on the conductor's thread. */
    boolean hasSleeve(long peer) {
        return conducted.values().stream()
                .anyMatch(one -> one.sleeve().remotePeer() == peer && one.isEstablished());
    }

    /** The established sleeve of the same mesh connection. Called on the conductor's thread. */
    Optional<ConductedConnection> sleeveBeside(ConductedFastPath path) {
        long peer = path.path().remotePeer();
        return Optional.ofNullable(engine.sleeveTo(peer))
                .map(sleeve -> conducted.get(sleeve.id()))
                .filter(one -> one.connectionUid() == path.connectionUid() && one.isEstablished());
    }

    @Override
    public int doWork() {
        int workCount = commands.drain(Runnable::run);
        workCount += events.drain(this::onEvent);
        workCount += runTimers(System.nanoTime());
        engine.flushHeartbeats();
        return workCount;
    }

    private void onEvent(int type, DirectBuffer buffer, int index, int length) {
        int value = EventRing.value(buffer, index);
        switch (type) {
            case EventRing.PORT_LOST -> tellPortLost(value);
            case EventRing.UPCALLS_LOST -> upcallsLost.accept(value);
            case EventRing.NOT_CUT -> tellNotCut(EventRing.address(buffer, index), value);
            case EventRing.FAST_HEARTBEAT -> onFastHeartbeat(buffer, index, value);
            case EventRing.LEARNED -> tellLearned(buffer, index);
            default -> onSleeveEvent(type, buffer, index, value);
        }
    }

    private void onFastHeartbeat(DirectBuffer buffer, int index, int length) {
        ConductedFastPath path = fastPaths.get(EventRing.connectionUid(buffer, index));
        if (path == null) {
            return;
        }
        int knownMtu = path.neighbourMtu().bytes();
        path.heartbeat(length, EventRing.address(buffer, index), EventRing.nanos(buffer, index));
        int shownMtu = path.neighbourMtu().bytes();
        if (shownMtu != knownMtu) {
            fixedMtus.put(path.path().remotePeer(), path.connectionUid(), shownMtu);
        }
    }

    private void tellLearned(DirectBuffer buffer, int index) {
        FastDatapath told = fastDatapath;
        if (told != null) {
            told.learned(EventRing.connectionUid(buffer, index), EventRing.peer(buffer, index));
        }
    }

    private void onSleeveEvent(int type, DirectBuffer buffer, int index, int value) {
        ConductedConnection connection = conducted.get(EventRing.connectionId(buffer, index));
        if (connection == null) {
            return;
        }
        switch (type) {
            case EventRing.HEARTBEAT ->
                    connection.heartbeat(
                            EventRing.connectionUid(buffer, index),
                            EventRing.address(buffer, index),
                            EventRing.localPort(buffer, index),
                            System.nanoTime());
            case EventRing.FRAGMENTATION_TEST -> connection.fragmentationTestArrived();
            case EventRing.PROBE ->
                    connection.probeArrived(
                            value,
                            EventRing.address(buffer, index),
                            EventRing.localPort(buffer, index));
            case EventRing.KEYS_SPENT -> connection.keysSpent();
            case EventRing.LONG_SENT -> connection.longDatagramSent();
            case EventRing.TUNNEL_ENDED -> connection.tunnelEnded();
            default -> connection.tooBig();
        }
    }

    /** Tells the listener once, although every queue of the port reports the loss. */
    private void tellPortLost(int errno) {
        if (!portLostTold) {
            portLostTold = true;
            portLost.accept(errno);
        }
    }

    /** Tells the listener once, although every socket finds out by itself, and again and again. */
    private void tellNotCut(UdpAddress destination, int errno) {
        if (notCutTold.size() < NOT_CUT_TOLD_MAX && notCutTold.add(destination)) {
            notCut.notCut(destination, errno);
        }
    }

    private int runTimers(long nowNanos) {
        addDue(conducted.values(), nowNanos);
        addDue(fastPaths.values(), nowNanos);
        for (Conducted connection : due) {
            connection.onTimer(nowNanos);
        }
        placement.ifPresent(lanes -> lanes.onTimer(nowNanos));
        int count = due.size();
        due.clear();
        return count;
    }

    private void addDue(Collection<? extends Conducted> all, long nowNanos) {
        for (Conducted connection : all) {
            if (connection.deadlineNanos() <= nowNanos) {
                due.add(connection);
            }
        }
    }

    /** How long the conductor may sleep from now, in milliseconds. */
    public int sleepMillis() {
        long nowNanos = System.nanoTime();
        long untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(SLEEP_MILLIS_MAX);
        for (Conducted connection : conducted.values()) {
            untilNanos = Math.min(untilNanos, connection.deadlineNanos());
        }
        for (Conducted connection : fastPaths.values()) {
            untilNanos = Math.min(untilNanos, connection.deadlineNanos());
        }
        if (placement.isPresent()) {
            untilNanos = Math.min(untilNanos, placement.get().deadlineNanos());
        }
        long sleepNanos = Math.max(untilNanos, nowNanos) - nowNanos;
        // Rounded up, so that the conductor does not wake just before the time.
        return (int) (sleepNanos / 1_000_000) + 1;
    }

    @Override
    public String roleName() {
        return "conductor";
    }
}
