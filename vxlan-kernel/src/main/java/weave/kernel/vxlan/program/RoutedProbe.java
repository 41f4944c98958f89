package weave.kernel.vxlan.program;

import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.kernel.vxlan.maps.AddressPair;
import weave.kernel.vxlan.maps.DirectWay;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.kernel.vxlan.maps.RoutingMaps;

/**
 * A {@link ProbeFrame} in UDP between two container addresses, which tests the direct route.
 *
 * @param isFullSize whether it is padded to the containers' MTU
 */
public record RoutedProbe(AddressPair addresses, int token, boolean isFullSize) {
    /** None of the mesh's ports: a firewall that allows only those must drop the probe. */
    static final int PORT = 16_784;

    public byte[] encode(RoutingMaps.RouteEntry route, int mtu) {
        byte[] request = ProbeFrame.request(route.shortId(), token, ProbeFrame.DIRECT_PATH);
        int ip = Ethernet.HEADER_LENGTH;
        int length =
                Math.max(RoutingCode.HEADERS_LENGTH + request.length, isFullSize ? ip + mtu : 0);
        byte[] frame = new byte[length];
        ByteBuffer.wrap(frame)
                .put(ip, (byte) Snippets.VERSION_4_WITHOUT_OPTIONS)
                .putShort(ip + Ipv4.TOTAL_LENGTH_OFFSET, (short) (length - ip))
                .putShort(ip + Ipv4.FRAGMENT_OFFSET, (short) Ipv4.FLAG_DF)
                .put(ip + Ipv4.TIME_TO_LIVE_OFFSET, (byte) DirectWay.TTL)
                .put(ip + Ipv4.PROTOCOL_OFFSET, (byte) Ipv4.PROTOCOL_UDP)
                .position(RoutingCode.SOURCE)
                .putInt(addresses.local())
                .putInt(addresses.remote())
                .putShort((short) PORT)
                .putShort((short) PORT)
                .putShort((short) (length - ip - Ipv4.HEADER_LENGTH_MIN))
                .put(RoutingCode.HEADERS_LENGTH, request);
        UnsafeBuffer buffer = new UnsafeBuffer(frame);
        Ethernet.putDestination(buffer, 0, route.remoteMac());
        Ethernet.putSource(buffer, 0, route.link().mac());
        Ethernet.putType(buffer, 0, Ethernet.TYPE_IPV4);
        Ipv4.putHeaderChecksum(buffer, ip);
        return frame;
    }
}
