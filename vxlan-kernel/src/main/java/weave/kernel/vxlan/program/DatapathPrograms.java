package weave.kernel.vxlan.program;

import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;

/** Assembles the datapath's programs for this kernel, and owns the tail calls that they share. */
public final class DatapathPrograms implements AutoCloseable {
    /** The VXLAN id of the plain device. */
    public static final int PLAIN_ID = SteeringProgram.PLAIN_ID;

    private final int keyLength = TunnelAddresses.keyLength();
    private final DatapathMaps maps;
    private final LifeSign daemon;
    private final GuardCall guard = new GuardCall();

    public DatapathPrograms(DatapathMaps maps) {
        this.maps = maps;
        daemon = new LifeSign(maps, keyLength);
    }

    /** Frames that are left to user space go to the program in {@code tap} first. */
    public BpfCode fromPort(BpfMap tap) {
        return OutboundProgram.assembleForPort(maps, daemon, tap, guard, keyLength);
    }

    public BpfCode fromBridge() {
        return OutboundProgram.assembleForTap(maps, keyLength);
    }

    public BpfCode standIn() {
        return OutboundProgram.assembleForStandIn(maps, daemon, keyLength);
    }

    public BpfCode inbound(int udpPort) {
        return InboundProgram.assemble(maps, daemon, guard, udpPort, keyLength);
    }

    public BpfCode steering(int udpPort) {
        return SteeringProgram.assemble(maps, daemon, guard, udpPort);
    }

    public BpfCode delivery() {
        return DeliveryProgram.assemble(maps, daemon, guard, keyLength);
    }

    public GuardCall guard() {
        return guard;
    }

    /** Tells the programs that a daemon runs. */
    public void begin() {
        guard.begin();
        daemon.begin();
    }

    @Override
    public void close() {
        daemon.close();
        guard.close();
    }
}
