package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.InetAddress;
import weave.core.fastdp.KernelDatapath;
import weave.core.udp.UdpAddress;

/** A neighbour that is connected, or was until lately, as {@link PeerEntries} keeps it. */
public final class NeighbourEntry {
    public final int index;
    public InetAddress ip;
    InetAddress localIp;
    int device;
    public int mark;
    public DirectWay way = DirectWay.NONE;
    public int carries;
    public boolean forgotten;

    /** The longest packet for it, or {@link KernelDatapath#NO_LIMIT}. */
    public int limit;

    /** Whether it was forgotten so lately that no other route to it is trusted. */
    boolean awaited;

    /** Whether its probes were lost when its last connection ended. */
    public boolean wasLost;

    int timesForgotten;

    NeighbourEntry(int index) {
        this.index = index;
    }

    /** Whether the fast datapath is the chosen overlay. */
    public boolean isChosen() {
        return carries == DatapathMaps.CARRYING || carries == DatapathMaps.CARRYING_DIRECTLY;
    }

    /**
     * Writes the value for {@link DatapathMaps#neighbours}.
     *
     * @param isPlain whether frames leave by the VXLAN device even if there is a direct way
     */
    void encode(MemorySegment value, boolean isPlain) {
        boolean isDirect = !isPlain && mark == 0 && !way.equals(DirectWay.NONE);
        DirectWay used = isDirect ? way : DirectWay.NONE;
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_IP, number(ip));
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_MARK, mark);
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_DEVICE, device);
        boolean lacksWay = carries == DatapathMaps.CARRYING_DIRECTLY && !isDirect;
        value.set(
                JAVA_INT,
                DatapathMaps.NEIGHBOUR_CARRIES,
                lacksWay ? DatapathMaps.STANDING_BY : carries);
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_LINK, used.link());
        value.set(
                JAVA_INT,
                DatapathMaps.NEIGHBOUR_SOURCE,
                isDirect ? used.source() : number(localIp));
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_NEXT_HOP, used.nextHop());
        int portAndLimit = used.udpPort() | limit << DatapathMaps.NEIGHBOUR_LIMIT_SHIFT;
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_PORT, portAndLimit);
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_LENGTH_MAX, used.lengthMax());
        if (ip instanceof Inet4Address) {
            value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_SUM, used.sum(number(ip)));
        } else {
            value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_IPV6_INDEX, index);
        }
    }

    private static int number(InetAddress address) {
        return address instanceof Inet4Address ipv4
                ? UdpAddress.ipOf(ipv4)
                : DatapathMaps.OVER_IPV6;
    }
}
