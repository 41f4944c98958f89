package weave.kernel.uplink;

import java.util.Optional;
import java.util.function.Function;
import weave.kernel.generic.GenericFamily;
import weave.kernel.generic.GenericSocket;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.RequestWriter;
import weave.linux.LinuxException;
import weave.linux.netlink.Genlmsghdr;

/**
 * The XDP features that a driver declares in the netlink family {@code netdev}, from Linux 6.3.
 * Unlike binding a socket, the query does not disturb the NIC.
 */
public final class XdpFeatures {
    private static final int NETDEV_FAMILY_VERSION = 1;
    private static final int NETDEV_CMD_DEV_GET = 1;
    private static final int NETDEV_A_DEV_IFINDEX = 1;
    private static final int NETDEV_A_DEV_XDP_FEATURES = 3;
    private static final long NETDEV_XDP_ACT_XSK_ZEROCOPY = 8;
    private static final int NETDEV_A_DEV_XDP_ZC_MAX_SEGS = 4;
    private static final int NETDEV_A_DEV_XSK_FEATURES = 6;
    private static final long NETDEV_XSK_FLAGS_TX_CHECKSUM = 2;

    private XdpFeatures() {}

    /** Whether the driver has AF_XDP zero copy; empty if the kernel does not report it. */
    public static Optional<Boolean> hasZeroCopy(int interfaceIndex) {
        return has(interfaceIndex, NETDEV_A_DEV_XDP_FEATURES, NETDEV_XDP_ACT_XSK_ZEROCOPY);
    }

    /** Whether a zero-copy frame may span several buffers; reported from Linux 6.6. */
    public static boolean hasMultiBufferZeroCopy(int interfaceIndex) {
        return read(interfaceIndex, NETDEV_A_DEV_XDP_ZC_MAX_SEGS, AttributeReader::asInt).orElse(1)
                > 1;
    }

    /** Whether the driver completes checksums of zero-copy frames; reported from Linux 6.8. */
    public static boolean completesChecksums(int interfaceIndex) {
        return has(interfaceIndex, NETDEV_A_DEV_XSK_FEATURES, NETDEV_XSK_FLAGS_TX_CHECKSUM)
                .orElse(false);
    }

    private static Optional<Boolean> has(int interfaceIndex, int attribute, long flag) {
        return read(interfaceIndex, attribute, AttributeReader::asLong)
                .map(features -> (features & flag) != 0);
    }

    private static <T> Optional<T> read(
            int interfaceIndex, int attribute, Function<AttributeReader, T> value) {
        try (GenericSocket socket = new GenericSocket()) {
            return socket.family("netdev")
                    .flatMap(family -> find(socket, family, interfaceIndex, attribute))
                    .map(value);
        } catch (LinuxException _) {
            return Optional.empty();
        }
    }

    private static Optional<AttributeReader> find(
            GenericSocket socket, GenericFamily family, int index, int attribute) {
        RequestWriter request =
                family.request(NETDEV_CMD_DEV_GET, NETDEV_FAMILY_VERSION, 0)
                        .putInt(NETDEV_A_DEV_IFINDEX, index);
        for (NetlinkMessage message : socket.request("read XDP features", request)) {
            AttributeReader attributes = message.attributes(Genlmsghdr.SIZE);
            while (attributes.next()) {
                if (attributes.type() == attribute) {
                    return Optional.of(attributes);
                }
            }
        }
        return Optional.empty();
    }
}
