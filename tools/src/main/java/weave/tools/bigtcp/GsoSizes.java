package weave.tools.bigtcp;

import static weave.kernel.uplink.OffloadLimits.LEGACY;

/** The GSO limits of containers' interfaces, in bytes; never below the default. */
record GsoSizes(int ipv4, int ipv6) {
    static final GsoSizes DEFAULT = new GsoSizes(LEGACY, LEGACY);

    GsoSizes {
        ipv4 = Math.max(ipv4, LEGACY);
        ipv6 = Math.max(ipv6, LEGACY);
    }

    boolean isRaised() {
        return !equals(DEFAULT);
    }

    /** The lower limit in each family. */
    GsoSizes min(GsoSizes other) {
        return new GsoSizes(Math.min(ipv4, other.ipv4), Math.min(ipv6, other.ipv6));
    }

    @Override
    public String toString() {
        return ipv4 == ipv6 ? ipv4 + " bytes" : ipv4 + " bytes for IPv4, " + ipv6 + " for IPv6";
    }
}
