package weave.kernel.vxlan;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.kernel.link.Link;
import weave.kernel.vxlan.device.Devices;
import weave.kernel.vxlan.device.Refusals;
import weave.kernel.vxlan.maps.PeerEntries;

/** The VXLAN device of each UDP port in use, which is recreated if deleted. Thread-safe. */
final class VxlanDevices {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private final Devices devices;
    private final PeerEntries peers;
    private final Refusals refusals;
    private final long self;
    private final Map<Integer, Link> byPort = new HashMap<>();

    VxlanDevices(Devices devices, PeerEntries peers, Refusals refusals, long self) {
        this.devices = devices;
        this.peers = peers;
        this.refusals = refusals;
        this.self = self;
    }

    /** The action, as {@link Refusals} names it. */
    static String receiving(int udpPort) {
        return "receive VXLAN on UDP port " + udpPort;
    }

    /** If the device had been deleted, all neighbours that used it move to the new one. */
    synchronized Link forPort(int udpPort) {
        Link device = devices.vxlan(udpPort, self);
        Link before = byPort.put(udpPort, device);
        if (before != null && before.index() != device.index()) {
            LOG.log(Level.WARNING, "fast datapath: recreated " + device.name());
            peers.moveDevice(before.index(), device.index());
        }
        return device;
    }

    /** Recreates the devices that are gone. */
    void restore() {
        all().forEach((udpPort, device) ->
                refusals.attempt(
                        receiving(udpPort),
                        () -> {
                            if (devices.links().byIndex(device.index()).isEmpty()) {
                                forPort(udpPort);
                            }
                        }));
    }

    List<String> names() {
        return all().values().stream().map(Link::name).toList();
    }

    private synchronized Map<Integer, Link> all() {
        return Map.copyOf(byPort);
    }
}
