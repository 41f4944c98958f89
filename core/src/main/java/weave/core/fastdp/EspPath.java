package weave.core.fastdp;

import java.net.InetAddress;

/** The two sockets between which one connection's VXLAN is encrypted. */
public record EspPath(InetAddress localIp, InetAddress remoteIp, int udpPort, long connectionUid) {}
