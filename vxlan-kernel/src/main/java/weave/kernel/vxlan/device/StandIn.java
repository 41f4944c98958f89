package weave.kernel.vxlan.device;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfMap;

/**
 * The port of the bridge that takes the place of its TAP while no daemon runs, as a TAP goes with
 * its process. So frames that pass the bridge are still carried: those of the host itself, and all
 * of them where somebody filters there. It is always there, as a process may be killed; while a
 * daemon runs, {@code LifeSign} keeps it still.
 *
 * <pre>
 *   bridge ─▶ port ─▶ OutboundProgram ─▶ link or vxlan device        known to it
 *                          ├──────────▶ a copy to every peer          not known
 *                          └──────────▶ dropped                       a daemon runs
 *   bridge ◀─ port ◀─ InboundProgram ◀─ vxlan device
 * </pre>
 *
 * <p>Nothing reaches the other end: the host would answer there, by a MAC address of its own.
 */
public final class StandIn {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private final VxlanConfig config;
    private final Devices devices;
    private final BpfMap neighbours;

    /** Why it is not there, as it was last said; "" if it is. */
    private String trouble = "";

    public StandIn(VxlanConfig config, Devices devices, BpfMap neighbours) {
        this.config = config;
        this.devices = devices;
        this.neighbours = neighbours;
    }

    /** Tells the programs of the one that a predecessor has left, until {@link #renew}. */
    public void adopt() {
        devices.links().byName(name()).ifPresent(this::tell);
    }

    /**
     * Puts a new one in the place of a predecessor's: by that the bridge has learned the addresses
     * of other hosts' containers, which are behind the TAP now.
     */
    public void renew() {
        devices.links().deleteIfThere(name());
        keep();
    }

    /** Makes it if there is none, and puts it on the bridge if it is on none. */
    public void keep() {
        Links links = devices.links();
        try {
            Link bridge = links.byName(config.bridge()).orElse(null);
            Link port = links.byName(name()).orElse(null);
            if (bridge == null || port != null && port.masterIndex() == bridge.index()) {
                return;
            }
            if (port == null) {
                port = make(links, bridge);
            }
            links.setMaster(port, bridge);
            trouble = "";
        } catch (LinuxException refused) {
            // Said once, not at every look.
            if (!refused.getMessage().equals(trouble)) {
                trouble = refused.getMessage();
                LOG.log(
                        Level.WARNING,
                        "while the daemon is stopped, bridged frames will not be forwarded to other"
                                + " hosts: "
                                + trouble);
            }
        }
    }

    private Link make(Links links, Link bridge) {
        String end = Devices.standInEnd(config.udpPort());
        Link port = links.createVethPair(name(), end, bridge.mtu());
        // The kernel would send frames of its own into the bridge.
        UpcallTap.keepQuiet(name());
        UpcallTap.keepQuiet(end);
        devices.attachStandIn(port, bridge);
        links.byName(end).ifPresent(links::setUp);
        links.setUp(port);
        tell(port);
        return port;
    }

    private void tell(Link port) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment key = arena.allocate(JAVA_INT);
            key.set(JAVA_INT, 0, DatapathMaps.STAND_IN);
            MemorySegment entry = arena.allocate(DatapathMaps.NEIGHBOUR_LENGTH, Long.BYTES);
            entry.set(JAVA_INT, DatapathMaps.NEIGHBOUR_DEVICE, port.index());
            neighbours.update(key, entry);
        }
    }

    private String name() {
        return Devices.standInName(config.udpPort());
    }
}
