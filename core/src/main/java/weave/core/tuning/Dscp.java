package weave.core.tuning;

import weave.core.frame.TrafficClass;

/**
 * Chooses the DSCP of outer headers. Its methods work on whole {@link TrafficClass} bytes.
 *
 * @param inheritsInClear whether unencrypted connections copy the DSCP of the inner packet
 * @param inheritsEncrypted whether encrypted connections do
 * @param codePoint the DSCP of every packet, 0 to {@link #CODE_POINT_MAX}; 0 if it is inherited
 */
public record Dscp(boolean inheritsInClear, boolean inheritsEncrypted, int codePoint) {
    public static final int CODE_POINT_MAX = 63;

    /**
     * The default. On an encrypted connection the class would be visible, and priority queues could
     * reorder packets beyond ESP's replay window.
     */
    public static final Dscp AUTO = new Dscp(true, false, 0);

    public static final Dscp INHERIT = new Dscp(true, true, 0);
    public static final Dscp OFF = fixed(0);

    public Dscp {
        assert codePoint >= 0 && codePoint <= CODE_POINT_MAX : codePoint;
        assert codePoint == 0 || !(inheritsInClear || inheritsEncrypted) : codePoint;
    }

    public static Dscp fixed(int codePoint) {
        return new Dscp(false, false, codePoint);
    }

    /** The bits of the inner class that are copied as the DSCP. */
    public int copiedBits(boolean encrypted) {
        return (encrypted ? inheritsEncrypted : inheritsInClear) ? TrafficClass.DSCP_MASK : 0;
    }

    /** The bits that every outer header has. */
    public int fixedBits() {
        return codePoint << TrafficClass.DSCP_SHIFT;
    }

    /**
     * The class of the outer header for a packet of class {@code inner}.
     *
     * @param copiesEcn RFC 6040's normal mode, or else its compatibility mode: Not-ECT
     */
    public int outerClass(int inner, boolean encrypted, boolean copiesEcn) {
        int copied = copiedBits(encrypted) | (copiesEcn ? TrafficClass.ECN_MASK : 0);
        return (inner & copied) | fixedBits();
    }

    /** The value of the flag. */
    @Override
    public String toString() {
        if (inheritsInClear) {
            return inheritsEncrypted ? "inherit" : "auto";
        }
        return codePoint == 0 ? "off" : Integer.toString(codePoint);
    }
}
