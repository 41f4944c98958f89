package weave.core.udp;

/**
 * The sender of the current datagram: a mutable {@link UdpAddress} that one agent reuses, so that
 * unknown senders cost neither an object nor a table entry.
 */
public final class SourceAddress {
    /** The first ten bits of {@code fe80::/10}. */
    private static final long LINK_LOCAL = 0x3FA;

    private static final int LINK_LOCAL_SHIFT = Long.SIZE - 10;

    private long high;
    private long low = UdpAddress.NONE.low();
    private int port;

    /** The arguments are the components of a {@link UdpAddress}. */
    public void set(long high, long low, int port) {
        this.high = high;
        this.low = low;
        this.port = port;
    }

    public void set(SourceAddress other) {
        set(other.high, other.low, other.port);
    }

    public void setIpv4(int ip, int port) {
        set(0, UdpAddress.mapped(ip), port);
    }

    /** Sets {@link UdpAddress#NONE}. */
    public void clear() {
        setIpv4(0, 0);
    }

    public long high() {
        return high;
    }

    public long low() {
        return low;
    }

    public int port() {
        return port;
    }

    public boolean isNone() {
        return port == 0 && hasIpOf(UdpAddress.NONE);
    }

    public boolean isIpv6() {
        return !UdpAddress.isMapped(high, low);
    }

    public boolean isIpv6LinkLocal() {
        return high >>> LINK_LOCAL_SHIFT == LINK_LOCAL;
    }

    public boolean hasIpOf(UdpAddress other) {
        return low == other.low() && high == other.high();
    }

    /** Allocates, so it is not for agents. */
    public UdpAddress copy() {
        return new UdpAddress(high, low, port);
    }
}
