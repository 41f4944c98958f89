package weave.core.conductor;

import weave.core.engine.Engine;
import weave.core.sleeve.link.DeliveryWatch;
import weave.core.sleeve.link.LaneFailover;
import weave.core.udp.UdpAddress;

/** Connects a {@link LaneFailover} to its connection. Used on the conductor's thread. */
final class ConductedFailover implements LaneFailover.Actions {
    private final ConductedConnection connection;
    private final int mainPort;
    private final ConductedLanes lanes;
    private final BorrowedPorts ports;
    private final LaneFailover failover = new LaneFailover(this);

    /** The neighbour's usual address, once it is known that there is no NAT. */
    private UdpAddress usual = UdpAddress.NONE;

    ConductedFailover(ConductedConnection connection, ConductedLanes lanes, Engine engine) {
        this.connection = connection;
        this.lanes = lanes;
        mainPort = engine.port();
        ports = new BorrowedPorts(connection.sleeve(), engine);
    }

    LaneFailover machine() {
        return failover;
    }

    /** Both ends see the same addresses, so the present one is the neighbour's usual one. */
    void confirmAddress() {
        usual = ports.ofHeartbeats();
    }

    /** The source of the neighbour's last heartbeat, wherever lane 0 is sending. */
    UdpAddress ofHeartbeats() {
        return ports.ofHeartbeats();
    }

    /** Whether the neighbour's lane 0 has moved to a lane's port. */
    boolean isNeighbourBorrowing() {
        return isOnUsualHost(ofHeartbeats()) && !ofHeartbeats().equals(usual);
    }

    /** Whether the address is the neighbour's usual one, or that of one of its lanes. */
    boolean isOnUsualHost(UdpAddress address) {
        return !usual.isNone() && address.hasIpOf(usual);
    }

    void remoteAddress(UdpAddress address) {
        if (!isOnUsualHost(address)) {
            usual = UdpAddress.NONE;
            failover.reset();
        }
        ports.remoteAddress(address);
    }

    void fragmentationWorks(boolean works) {
        ports.fragmentationWorks(works);
    }

    /** Takes a valid heartbeat or an echo. */
    void arrived(UdpAddress from, int localPort, boolean isReply, long nowNanos) {
        if (isOnUsualHost(from) && (localPort == mainPort || ports.has(localPort))) {
            int port = localPort == mainPort ? LaneFailover.MAIN_PORT : localPort;
            failover.arrived(port, from.equals(usual), isReply, nowNanos);
        }
    }

    // --- What the failover wants done.

    @Override
    public int[] borrowPorts() {
        return ports.borrow(lanes.takeSockets(), usual);
    }

    @Override
    public int[] neighbourPorts() {
        return lanes.neighbourPorts();
    }

    @Override
    public void use(LaneFailover.Flow flow) {
        ports.use(flow);
    }

    @Override
    public void followHeartbeats() {
        ports.followHeartbeats();
    }

    @Override
    public void releasePortsExcept(int port) {
        ports.releaseExcept(port);
    }

    @Override
    public void sendHeartbeat() {
        connection.sendHeartbeat();
    }

    @Override
    public void sendMainHeartbeat() {
        connection.sendMainHeartbeat();
    }

    @Override
    public void sendEchoRequest() {
        connection.sendSpecial(DeliveryWatch.ECHO_REQUEST_LENGTH);
    }

    @Override
    public long traffic() {
        return connection.trafficSent() + lanes.datagramsReceived();
    }

    @Override
    public long datagramsReceived() {
        return connection.datagramsReceived();
    }

    @Override
    public void mainFlowStarved() {
        lanes.reduce(LaneLimits.Cause.MAIN_FLOW);
    }
}
