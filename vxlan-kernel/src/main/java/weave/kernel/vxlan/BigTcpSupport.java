package weave.kernel.vxlan;

import java.util.List;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.uplink.OffloadLimits;
import weave.kernel.vxlan.device.Devices;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.kernel.vxlan.program.BigPackets;

/** What the VXLAN datapath tells the owner of the GSO limits. May be read on any thread. */
public final class BigTcpSupport {
    private final DatapathMaps maps;
    private final PeerEntries peers;
    private final VxlanDevices vxlans;
    private final NeighbourPaths paths;
    private final int udpPort;
    private volatile int gsoSizeMax;

    BigTcpSupport(
            DatapathMaps maps,
            PeerEntries peers,
            VxlanDevices vxlans,
            NeighbourPaths paths,
            int udpPort) {
        this.maps = maps;
        this.peers = peers;
        this.vxlans = vxlans;
        this.paths = paths;
        this.udpPort = udpPort;
    }

    /** Finds out from a VXLAN device whether this kernel has BIG TCP, and tells the programs. */
    void probe(Link device) {
        try (LinkOffloads offloads = new LinkOffloads()) {
            gsoSizeMax = offloads.read(device).map(LinkOffloads.State::sizeMax).orElse(0);
        }
        BigPackets.allowInVxlan(maps, gsoSizeMax > OffloadLimits.LEGACY);
    }

    /** The highest GSO limit of a VXLAN device on this kernel, in bytes. */
    public int gsoSizeMax() {
        return gsoSizeMax;
    }

    /** How many packets above 64 KB the programs have sent. */
    public long packetsSent() {
        return peers.counters().traffic(maps.bigTraffic(), 0).datagramsSent();
    }

    /** The names of the datapath's VXLAN devices. */
    public List<String> deviceNames() {
        return Stream.concat(vxlans.names().stream(), Stream.of(Devices.plainName(udpPort)))
                .toList();
    }

    public NeighbourPaths neighbourPaths() {
        return paths;
    }
}
