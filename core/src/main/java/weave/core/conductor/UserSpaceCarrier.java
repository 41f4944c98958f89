package weave.core.conductor;

import java.util.Optional;
import weave.core.fastdp.FrameCounts;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.UdpAddress;

/**
 * Has the agents carry all frames of the fast datapath. Egress knows from each {@link
 * weave.core.engine.FastPath} where they go, and ingress takes VXLAN at one port, so nobody else
 * has to be told anything.
 */
public final class UserSpaceCarrier implements FastCarrier {
    private final int udpPort;

    /**
     * @param udpPort where VXLAN is received
     */
    public UserSpaceCarrier(int udpPort) {
        this.udpPort = udpPort;
    }

    @Override
    public String name() {
        return "user space";
    }

    @Override
    public boolean carriesIpv6() {
        return true;
    }

    @Override
    public boolean isUserSpace() {
        return true;
    }

    @Override
    public boolean receivesAt(int port) {
        return port == udpPort;
    }

    @Override
    public void neighbour(long peer, UdpAddress address, UdpAddress local, boolean encrypted) {}

    @Override
    public void carry(long peer, boolean carries) {}

    @Override
    public void forget(long peer) {}

    @Override
    public boolean hasCounts() {
        return true;
    }

    @Override
    public Optional<FrameCounts> counts(long peer) {
        return Optional.of(FrameCounts.NONE);
    }

    /** Always true: what our agents carry is counted together with the heartbeats. */
    @Override
    public boolean isUsed(long peer) {
        return true;
    }

    @Override
    public OverlayTraffic traffic(long peer) {
        return OverlayTraffic.NONE;
    }
}
