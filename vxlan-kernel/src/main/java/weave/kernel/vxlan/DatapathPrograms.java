package weave.kernel.vxlan;

import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;

/** Assembles the datapath's programs for this kernel, and owns the tail calls that they share. */
final class DatapathPrograms implements AutoCloseable {
    /** The VXLAN id of the plain device. */
    static final int PLAIN_ID = SteeringProgram.PLAIN_ID;

    private final int keyLength = TunnelAddresses.keyLength();
    private final DatapathMaps maps;
    private final LifeSign daemon;
    private final GuardCall guard = new GuardCall();

    DatapathPrograms(DatapathMaps maps) {
        this.maps = maps;
        daemon = new LifeSign(maps, keyLength);
    }

    /** Frames that are left to user space go to the program in {@code tap} first. */
    BpfCode fromPort(BpfMap tap) {
        return OutboundProgram.assembleForPort(maps, daemon, tap, guard, keyLength);
    }

    BpfCode fromBridge() {
        return OutboundProgram.assembleForTap(maps, keyLength);
    }

    BpfCode standIn() {
        return OutboundProgram.assembleForStandIn(maps, daemon, keyLength);
    }

    BpfCode inbound(int udpPort) {
        return InboundProgram.assemble(maps, daemon, guard, udpPort, keyLength);
    }

    BpfCode steering(int udpPort) {
        return SteeringProgram.assemble(maps, daemon, guard, udpPort);
    }

    BpfCode delivery() {
        return DeliveryProgram.assemble(maps, daemon, guard, keyLength);
    }

    GuardCall guard() {
        return guard;
    }

    /** Tells the programs that a daemon runs. */
    void begin() {
        guard.begin();
        daemon.begin();
    }

    @Override
    public void close() {
        daemon.close();
        guard.close();
    }
}
