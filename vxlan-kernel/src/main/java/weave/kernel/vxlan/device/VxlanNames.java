package weave.kernel.vxlan.device;

import java.util.List;

/** The names of the links that the {@code VxlanDatapath} creates for a UDP port. */
public final class VxlanNames {
    private VxlanNames() {}

    /** The VXLAN devices, first the one that has the port. */
    public static List<String> devices(int udpPort) {
        return List.of(Devices.name(udpPort), Devices.plainName(udpPort));
    }

    /** The bridge port that leads to other hosts while no daemon runs. */
    public static String standIn(int udpPort) {
        return Devices.standInName(udpPort);
    }

    /** The other end of that port, which has no carrier while this one is down. */
    public static String standInEnd(int udpPort) {
        return Devices.standInEnd(udpPort);
    }
}
