package weave.kernel.xfrm;

import java.net.InetAddress;

/**
 * A security association, which protects the packets of one direction: ESP in transport mode with
 * AES-256-GCM (RFC 4106), sequence numbers of 64 bits and a replay window of 256 packets. The key
 * is not kept here.
 *
 * @param source IPv4 or IPv6
 * @param destination of the same family
 * @param spi the number by which every packet names its association
 * @param requestId tells which daemon it belongs to, and ties it to a policy
 */
public record SecurityAssociation(
        InetAddress source, InetAddress destination, int spi, int requestId) {
    /** The length of a key in bytes: 32 for AES-256, and 4 for the salt. */
    public static final int KEY_LENGTH = 36;

    @Override
    public String toString() {
        return String.format(
                "ESP 0x%08x from %s to %s",
                spi, source.getHostAddress(), destination.getHostAddress());
    }
}
