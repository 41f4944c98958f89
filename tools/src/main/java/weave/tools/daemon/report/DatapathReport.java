package weave.tools.daemon.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weave.core.dataplane.DataplaneStatus;
import weave.core.engine.DataplaneCounter;
import weave.core.engine.Limits;
import weave.core.fastdp.KernelDatapathStatus;
import weave.core.overlay.OverlayTraffic;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshStatus;

/**
 * What the datapath tells of itself.
 *
 * @param interfaceName the local port and how it is served
 * @param captureStats the original's counters of the local port and all of ours, sorted by name
 * @param overlayDiagnostics per overlay; of sleeve, how it uses the machine
 * @param macs who was seen where, and when
 */
public record DatapathReport(
        String interfaceName,
        SortedMap<String, Long> captureStats,
        Map<String, Object> overlayDiagnostics,
        List<Report.Mac> macs) {
    /** As many addresses of one peer are worth a line. */
    private static final int CROWD = Limits.MACS_MAX / 4 * 3;

    /**
     * @param tap the name of the local port
     * @param kernel {@code null} if it carries nothing without us
     * @param ways which way frames go, and why, where there is a choice
     * @param uplink what there is to tell of one; empty for nothing
     * @param containers what containers are called, by their MACs
     */
    public static DatapathReport of(
            String tap,
            DataplaneStatus dataplane,
            KernelDatapathStatus kernel,
            Map<String, String> ways,
            Map<String, Object> uplink,
            MeshStatus mesh,
            Map<Long, String> containers,
            Instant now) {
        return new DatapathReport(
                tap + " (via TAP)",
                counters(dataplane.counters()),
                overlays(dataplane, kernel, ways, uplink, mesh),
                macs(dataplane.macs(), mesh.peers(), containers, now));
    }

    private static Map<String, Object> overlays(
            DataplaneStatus dataplane,
            KernelDatapathStatus kernel,
            Map<String, String> ways,
            Map<String, Object> uplink,
            MeshStatus mesh) {
        Map<String, Object> overlays = new LinkedHashMap<>();
        if (kernel != null) {
            Map<String, Object> fast = new LinkedHashMap<>();
            fast.put("Datapath", kernel.name());
            fast.put("Devices", kernel.devices());
            fast.putAll(ways);
            fast.put("Entries", kernel.flows());
            fast.put("Carried", carried("fastdp", mesh));
            fast.put("Details", kernel.details());
            fast.put("Troubles", kernel.troubles());
            overlays.put("fastdp", fast);
        }
        Map<String, String> sleeve = new LinkedHashMap<>(dataplane.tuning());
        if (kernel == null) {
            sleeve.putAll(ways);
        }
        crowd(dataplane.macs(), mesh.peers()).ifPresent(text -> sleeve.put("MAC addresses", text));
        overlays.put("sleeve", sleeve);
        if (!uplink.isEmpty()) {
            overlays.put("xdp", uplink);
        }
        return overlays;
    }

    /**
     * What an overlay has carried on the connections that there are, the kernel's part included.
     */
    private static Map<String, Long> carried(String overlay, MeshStatus mesh) {
        OverlayTraffic sum = OverlayTraffic.NONE;
        for (MeshStatus.Connection connection : mesh.connections()) {
            if (connection.overlay() != null) {
                var traffic = connection.overlay().traffic();
                sum = sum.plus(traffic.getOrDefault(overlay, OverlayTraffic.NONE));
            }
        }
        Map<String, Long> sums = new LinkedHashMap<>();
        sums.put("SentFrames", sum.datagramsSent());
        sums.put("SentBytes", sum.bytesSent());
        sums.put("ReceivedFrames", sum.datagramsReceived());
        sums.put("ReceivedBytes", sum.bytesReceived());
        return sums;
    }

    /** Who shows so many addresses that the table is full, or soon will be. */
    private static Optional<String> crowd(
            List<DataplaneStatus.MacEntry> macs, List<MeshStatus.Peer> peers) {
        return macs.stream()
                .collect(
                        Collectors.groupingBy(
                                DataplaneStatus.MacEntry::peer, Collectors.counting()))
                .entrySet()
                .stream()
                .filter(peer -> peer.getValue() >= CROWD)
                .max(Map.Entry.comparingByValue())
                .map(peer ->
                        "%d at %s, whose oldest entries are evicted; other peers are not affected"
                                .formatted(peer.getValue(), text(peer.getKey(), peers)));
    }

    private static String text(long peer, List<MeshStatus.Peer> peers) {
        PeerName name = new PeerName(peer);
        String nickName = nickNames(peers).get(name);
        return nickName == null ? name.toString() : name + "(" + nickName + ")";
    }

    private static Map<PeerName, String> nickNames(List<MeshStatus.Peer> peers) {
        Map<PeerName, String> nickNames = new HashMap<>();
        peers.forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
        return nickNames;
    }

    private static SortedMap<String, Long> counters(Map<DataplaneCounter, Long> values) {
        SortedMap<String, Long> counters = new TreeMap<>();
        values.forEach((counter, value) -> counters.put(camelCase(counter.name()), value));
        counters.put("PacketsReceived", values.get(DataplaneCounter.FRAMES_CAPTURED));
        counters.put("PacketsDropped", values.get(DataplaneCounter.CAPTURED_MALFORMED));
        counters.put("PacketsIfDropped", 0L);
        return counters;
    }

    private static List<Report.Mac> macs(
            List<DataplaneStatus.MacEntry> entries,
            List<MeshStatus.Peer> peers,
            Map<Long, String> containers,
            Instant now) {
        Map<PeerName, String> nickNames = nickNames(peers);
        List<Report.Mac> macs = new ArrayList<>();
        for (DataplaneStatus.MacEntry entry : entries) {
            PeerName peer = new PeerName(entry.peer());
            macs.add(
                    new Report.Mac(
                            PeerName.format(entry.mac()),
                            peer.toString(),
                            nickNames.getOrDefault(peer, ""),
                            now.minusNanos(entry.ageNanos()),
                            containers.get(entry.mac())));
        }
        return macs;
    }

    /** {@code FRAMES_SENT} becomes {@code FramesSent}. */
    public static String camelCase(String constant) {
        StringBuilder text = new StringBuilder();
        for (String word : constant.split("_")) {
            text.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return text.toString();
    }
}
