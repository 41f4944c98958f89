package weave.xdp.socket;

import java.util.EnumMap;
import java.util.Map;
import weave.linux.LinuxException;

/** Finds out by trying what AF_XDP can do on a queue, and the reasons for what it cannot do. */
public final class XdpFeatures {
    private static final int FRAMES = 64;
    private static final int BUSY_POLL_BUDGET = 64;

    /** The features that not every kernel or driver has. */
    public enum Feature {
        /** The kernel sleeps until it is woken. */
        NEED_WAKEUP("need_wakeup", "Linux 5.4"),

        /** The network card writes and reads our memory itself. */
        ZERO_COPY("zero copy", "the driver"),

        /** The kernel moves frames in our system calls instead of in interrupts. */
        BUSY_POLL("busy polling", "Linux 5.11"),

        /** A packet may be longer than one frame of the memory. */
        MULTI_BUFFER("multi-buffer", "Linux 6.6"),

        /**
         * Frames may have metadata, for example where a checksum goes. Trying shows only that the
         * kernel takes such frames, not whether the driver, or the kernel in its place, acts on the
         * metadata: not all do.
         */
        METADATA("TX metadata", "Linux 6.11");

        private final String label;
        private final String since;

        Feature(String label, String since) {
            this.label = label;
            this.since = since;
        }

        /** The feature's name for people. */
        public String label() {
            return label;
        }
    }

    private final Map<Feature, String> reasons = new EnumMap<>(Feature.class);

    private XdpFeatures() {}

    /**
     * Tries each feature by opening and closing a socket. This disturbs a queue that is at work, so
     * the queue must not be in use.
     *
     * @param plain names the queue; only its device, index and queue number count
     */
    public static XdpFeatures probe(XdpSocketConfig plain) {
        XdpFeatures features = new XdpFeatures();
        XdpSocketConfig least =
                XdpSocketConfig.of(plain.device(), plain.interfaceIndex(), plain.queue())
                        .withCopyMode(CopyMode.COPY)
                        .withRingSize(FRAMES)
                        .withNeedsWakeup(false);
        features.consider(Feature.NEED_WAKEUP, least.withNeedsWakeup(true));
        features.consider(Feature.ZERO_COPY, least.withCopyMode(CopyMode.ZERO_COPY));
        features.consider(Feature.BUSY_POLL, least.withBusyPollBudget(BUSY_POLL_BUDGET));
        features.consider(Feature.MULTI_BUFFER, least.withMultiBuffer(true));
        features.consider(Feature.METADATA, least);
        return features;
    }

    private void consider(Feature feature, XdpSocketConfig config) {
        try (Umem umem = new Umem(FRAMES, ChunkSize.LARGE, false, feature == Feature.METADATA)) {
            XdpSocket.open(config, umem, umem.pool(FRAMES)).close();
        } catch (LinuxException refused) {
            reasons.put(feature, "needs " + feature.since + ": " + refused.getMessage());
        }
    }

    public boolean has(Feature feature) {
        return !reasons.containsKey(feature);
    }

    /** Returns why a feature is missing; {@code null} if it is there. */
    public String reason(Feature feature) {
        return reasons.get(feature);
    }
}
