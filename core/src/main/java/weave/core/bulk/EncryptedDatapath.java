package weave.core.bulk;

/**
 * What carries the frames of encrypted connections on a host with a kernel datapath.
 *
 * @param threshold the ESP traffic to a neighbour, in bit/s, from which flows move; 0 to derive it
 *     from the MTU
 */
public record EncryptedDatapath(Mode mode, long threshold) {
    public static final EncryptedDatapath ESP = new EncryptedDatapath(Mode.ESP, 0);

    /** The estimated CPU time of ESP and VXLAN at one end; see docs/performance.md. */
    private static final double NANOS_PER_PACKET = 2300;

    private static final double NANOS_PER_BYTE = 1.13;

    /** Below a whole core, so that a slower one reaches the threshold too. */
    private static final double CORE_SHARE = 0.7;

    public enum Mode {
        /** ESP, and sleeve for bulk flows. */
        AUTO,
        ESP,
        SLEEVE
    }

    /** The threshold in bit/s on a path with this limit: 2 Gbit/s for 1400, and 4 for 8900. */
    public double thresholdAt(int mtu) {
        if (threshold != 0) {
            return threshold;
        }
        return CORE_SHARE * Byte.SIZE * mtu * 1e9 / (NANOS_PER_PACKET + NANOS_PER_BYTE * mtu);
    }
}
