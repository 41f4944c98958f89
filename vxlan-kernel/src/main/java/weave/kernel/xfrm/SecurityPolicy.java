package weave.kernel.xfrm;

import java.net.InetAddress;

/**
 * A policy by which UDP packets with a mark, from one host to another, leave by one {@link
 * SecurityAssociation} only.
 *
 * @param source our own address
 * @param destination of the same family
 * @param mark the bits that must be set in a packet's mark
 * @param spi the SPI of the association
 * @param requestId the request id of the association
 */
public record SecurityPolicy(
        InetAddress source, InetAddress destination, int mark, int spi, int requestId) {
    @Override
    public String toString() {
        return String.format(
                "policy for UDP with mark 0x%x from %s to %s",
                mark, source.getHostAddress(), destination.getHostAddress());
    }
}
