package weave.bench.carrier;

import java.util.List;
import java.util.OptionalInt;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Side;

/**
 * The kernel's own VXLAN device and a bridge on each host, as a kernel overlay without any program
 * uses them.
 *
 * @param mtu of the containers; empty for the largest that the link carries
 */
public record KernelVxlan(OptionalInt mtu) implements Carrier {
    /** The port of the bridge that leads to the other host. */
    public static final String DEVICE = "vx";

    /** The length of the IPv4, UDP, VXLAN and inner Ethernet headers in bytes. */
    private static final int OVERHEAD = 20 + 8 + 8 + 14;

    public KernelVxlan() {
        this(OptionalInt.empty());
    }

    @Override
    public String name() {
        return "kernel-vxlan";
    }

    @Override
    public List<String> programs() {
        return List.of();
    }

    @Override
    public Ends up(Lab lab) {
        for (Side side : Side.values()) {
            Namespace host = lab.host(side);
            int bytes = mtu.orElse(host.mtu(Lab.UPLINK) - OVERHEAD);
            String bridge = lab.bridge(side);
            host.ip(
                    "link add "
                            + DEVICE
                            + " type vxlan id 42 dstport 4789 local "
                            + Lab.hostIp(side)
                            + " remote "
                            + Lab.hostIp(side.other()));
            host.ip("link set " + DEVICE + " mtu " + bytes + " master " + bridge + " up");
            lab.attach(side, bridge, bytes);
        }
        return Ends.containers(lab);
    }
}
