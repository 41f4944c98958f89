package weave.bench.traffic;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import weave.bench.lab.Namespace;

/** One end of a benchmark's traffic, on this machine. It sends only to {@code peerIp}. */
public record Endpoint(
        Namespace namespace, String ip, String peerIp, Ports ports, Affinity affinity) {
    public Endpoint(Namespace namespace, String ip, String peerIp, Ports ports) {
        this(namespace, ip, peerIp, ports, Affinity.ANY);
    }

    InetSocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(ip), port);
    }

    InetSocketAddress peer(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(peerIp), port);
    }

    ProtocolFamily family() {
        return ip.contains(":") ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
    }

    UdpSocket udp(int port, int peerPort) {
        return namespace.call(() -> UdpSocket.open(ip, port, peerIp, peerPort));
    }
}
