package weave.core.overlay;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One overlay's part of a connection, as the {@link OverlaySwitch} sees it. */
final class SwitchedOverlay implements OverlayListener {
    private static final Logger LOG = System.getLogger("weaved.overlay");

    private final OverlaySwitch overlaySwitch;
    private final String name;
    private final int index;

    /** {@code null} if the overlay could not be prepared. */
    private OverlayConnection connection;

    private boolean alive;
    private boolean established;
    private boolean onHold;
    private boolean carrying;
    private Reachability reachability = Reachability.REACHABLE;

    /** Why the overlay is dead or on hold. */
    private String reason = "";

    SwitchedOverlay(OverlaySwitch overlaySwitch, String name, int index) {
        this.overlaySwitch = overlaySwitch;
        this.name = name;
        this.index = index;
    }

    /**
     * Prepares the overlay. If it cannot be prepared it is dead from the start, but keeps its
     * index.
     */
    void prepare(Overlay overlay, OverlayRequest request) {
        try {
            connection = overlay.prepare(request, this);
            alive = true;
        } catch (OverlayException e) {
            reason = e.getMessage();
        }
    }

    String name() {
        return name;
    }

    /** The position of the overlay among the common ones. */
    int index() {
        return index;
    }

    /**
     * Whether the overlay may still carry frames. A dead one does not come back during a
     * connection.
     */
    boolean isAlive() {
        return alive;
    }

    boolean isEstablished() {
        return established;
    }

    boolean isUsable() {
        return alive && !onHold;
    }

    String reason() {
        return reason;
    }

    Reachability reachability() {
        return reachability;
    }

    String condition() {
        if (!alive) {
            return "dead: " + reason;
        }
        if (established && !onHold) {
            return reachability == Reachability.REACHABLE
                    ? "established"
                    : "interrupted: the peer does not confirm our datagrams";
        }
        String tooNarrow = connection.tooNarrow(overlaySwitch.underlayMtu());
        return (onHold ? "on hold: " + reason : "not established yet")
                + (tooNarrow.isEmpty() ? "" : ", and " + tooNarrow);
    }

    /**
     * The fault of the path that keeps this overlay from carrying frames. A dead overlay has none:
     * its cause lies with one of the hosts.
     *
     * @param isEarly whether the first heartbeats may still be under way
     */
    PathFault fault(boolean isEarly) {
        if (!alive || established && !onHold) {
            return PathFault.NONE;
        }
        PathFault mtu = connection.mtuFault(overlaySwitch.underlayMtu());
        boolean isSilent = mtu.equals(PathFault.NONE) && (onHold || !isEarly);
        return isSilent ? PathFault.of(PathFault.Kind.PREFERRED_OVERLAY_SILENT) : mtu;
    }

    /**
     * The longest packet that the path is known to carry, in bytes; 0 if the overlay knows nothing
     * of the path.
     */
    int underlayMtu() {
        return alive ? connection.underlayMtu() : 0;
    }

    boolean hasHeard() {
        return connection != null && connection.hasHeard();
    }

    OverlayStatus status() {
        return connection == null
                ? new OverlayStatus(name, false, 0, false, OverlayTraffic.NONE, Map.of())
                : connection.status();
    }

    Optional<InetSocketAddress> udpAddress() {
        return alive ? connection.udpAddress() : Optional.empty();
    }

    Optional<FrameTunnel> tunnel(int socket, Consumer<String> onEnd) throws OverlayException {
        return alive ? connection.tunnel(socket, onEnd) : Optional.empty();
    }

    void checkDelivery() {
        if (alive) {
            connection.checkDelivery();
        }
    }

    void repeatHeartbeat() {
        if (alive) {
            connection.repeatHeartbeat();
        }
    }

    void confirm() {
        if (alive) {
            connection.confirm();
        }
    }

    /**
     * Tells the overlay whether it carries the frames, if that has changed. One that is not
     * established carries nothing yet.
     */
    void carry(boolean isBest) {
        boolean carries = isBest && established && alive;
        if (carries != carrying && succeeds(() -> connection.carry(carries))) {
            carrying = carries;
        }
    }

    void control(int tag, byte[] payload) {
        connection.control(tag, payload);
    }

    void stop() {
        if (connection != null) {
            succeeds(connection::stop);
        }
    }

    /**
     * Runs a call of the overlay; returns false if it failed. A bug in one overlay must stop
     * neither the others nor the mesh.
     */
    private boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (RuntimeException | AssertionError bug) {
            LOG.log(Level.ERROR, name + ": unexpected " + bug.getClass(), bug);
            return false;
        }
    }

    @Override
    public void established() {
        if (isHeard()) {
            established = true;
            overlaySwitch.memberEstablished();
        }
    }

    @Override
    public void failed(String why) {
        if (isHeard()) {
            alive = false;
            reason = why;
            stop();
            overlaySwitch.reconsider();
        }
    }

    @Override
    public void unhealthy(String why) {
        if (isHeard()) {
            onHold = true;
            reason = why;
            overlaySwitch.reconsider();
        }
    }

    @Override
    public void recovered() {
        if (isHeard()) {
            onHold = false;
            overlaySwitch.reconsider();
        }
    }

    @Override
    public void reachability(Reachability state) {
        if (isHeard()) {
            reachability = state;
            overlaySwitch.reconsider();
        }
    }

    @Override
    public void sendControl(int tag, byte[] payload) {
        if (isHeard()) {
            overlaySwitch.send(this, tag, payload);
        }
    }

    private boolean isHeard() {
        return alive && !overlaySwitch.isStopped();
    }
}
