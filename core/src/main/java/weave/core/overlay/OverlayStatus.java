package weave.core.overlay;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An overlay connection as status pages show it.
 *
 * @param overlay the name of the overlay that carries the frames at present
 * @param established whether the peer has confirmed that our frames arrive
 * @param mtu the largest inner IP packet carried whole, in bytes; 0 when not known yet
 * @param encrypted whether the frames are encrypted
 * @param traffic what each overlay of the connection has carried, by name; the one that carries at
 *     present is not the only one that ever did
 * @param details further facts for humans, in the order to be shown (remote UDP address, reasons)
 * @param fault what is wrong with the path; set by the {@link OverlaySwitch}, which sees all
 *     overlays
 * @param lossPerMille of the packets recently sent to the peer, or {@link #LOSS_UNKNOWN}
 */
public record OverlayStatus(
        String overlay,
        boolean established,
        int mtu,
        boolean encrypted,
        Map<String, OverlayTraffic> traffic,
        Map<String, String> details,
        PathFault fault,
        int lossPerMille) {
    /** The peer does not report counts, or too little was sent lately. */
    public static final int LOSS_UNKNOWN = -1;

    public OverlayStatus {
        traffic = Collections.unmodifiableMap(new LinkedHashMap<>(traffic));
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    /** Without a loss figure. */
    public OverlayStatus(
            String overlay,
            boolean established,
            int mtu,
            boolean encrypted,
            Map<String, OverlayTraffic> traffic,
            Map<String, String> details,
            PathFault fault) {
        this(overlay, established, mtu, encrypted, traffic, details, fault, LOSS_UNKNOWN);
    }

    /** Without a fault. */
    public OverlayStatus(
            String overlay,
            boolean established,
            int mtu,
            boolean encrypted,
            Map<String, OverlayTraffic> traffic,
            Map<String, String> details) {
        this(overlay, established, mtu, encrypted, traffic, details, PathFault.NONE);
    }

    /** Of one overlay by itself. */
    public OverlayStatus(
            String overlay,
            boolean established,
            int mtu,
            boolean encrypted,
            OverlayTraffic traffic,
            Map<String, String> details) {
        this(overlay, established, mtu, encrypted, Map.of(overlay, traffic), details);
    }

    /** The same with a loss figure. */
    public OverlayStatus withLoss(int perMille) {
        return new OverlayStatus(
                overlay, established, mtu, encrypted, traffic, details, fault, perMille);
    }
}
