package weave.kernel.vxlan.maps;

import weave.core.udp.UdpAddress;

/** The IPv4 addresses of a container on this host and of one on a neighbour, in host order. */
public record AddressPair(int local, int remote) {
    @Override
    public String toString() {
        return UdpAddress.inetOf(local).getHostAddress()
                + " and "
                + UdpAddress.inetOf(remote).getHostAddress();
    }
}
