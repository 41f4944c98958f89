package weave.core.conductor;

import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayRequest;
import weave.core.udp.SocketFamily;
import weave.core.udp.UdpAddress;

/** Refuses connections between addresses that the outer sockets cannot use. */
final class UnderlayCheck {
    private UnderlayCheck() {}

    static void require(String overlay, SocketFamily sockets, OverlayRequest request)
            throws OverlayException {
        UdpAddress remote = UdpAddress.of(request.remote());
        UdpAddress local = UdpAddress.of(request.local());
        String refusal = overlay + " cannot reach " + remote + ": ";
        boolean hasSocket = remote.isIpv6() ? sockets.hasIpv6() : sockets.hasIpv4();
        if (remote.isNone() || !hasSocket || local.isIpv6() != remote.isIpv6()) {
            throw new OverlayException(
                    refusal + "no local " + (remote.isIpv6() ? "IPv6" : "IPv4") + " socket");
        }
        if (remote.isIpv6()
                && (remote.inet().isLinkLocalAddress() || local.inet().isLinkLocalAddress())) {
            throw new OverlayException(refusal + "link-local IPv6 addresses are not supported");
        }
    }
}
