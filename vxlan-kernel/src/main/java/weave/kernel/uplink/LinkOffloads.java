package weave.kernel.uplink;

import static weave.kernel.uplink.OffloadLimits.LEGACY;
import static weave.linux.netlink.IfLinkConstants.IFLA_EXT_MASK;
import static weave.linux.netlink.IfLinkConstants.IFLA_GRO_IPV4_MAX_SIZE;
import static weave.linux.netlink.IfLinkConstants.IFLA_GRO_MAX_SIZE;
import static weave.linux.netlink.IfLinkConstants.IFLA_GSO_IPV4_MAX_SIZE;
import static weave.linux.netlink.IfLinkConstants.IFLA_GSO_MAX_SEGS;
import static weave.linux.netlink.IfLinkConstants.IFLA_GSO_MAX_SIZE;
import static weave.linux.netlink.IfLinkConstants.IFLA_TSO_MAX_SIZE;
import static weave.linux.netlink.IfLinkConstants.RTEXT_FILTER_SKIP_STATS;
import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETLINK;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWLINK;

import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.Ifinfomsg;

/**
 * Reads and sets the {@link OffloadLimits} of the links in the opening thread's network namespace.
 * The kernel announces no change of them. A refusal is a {@link LinuxException}.
 */
public final class LinkOffloads implements AutoCloseable {
    private final NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE);

    /**
     * A link's limits and capabilities.
     *
     * @param sizeMax the highest GSO limit that its driver allows
     * @param segmentsMax the most segments in one GSO packet
     * @param hasIpv4Limits whether the kernel has BIG TCP for IPv4 (Linux 6.3)
     */
    public record State(
            OffloadLimits limits, int sizeMax, int segmentsMax, boolean hasIpv4Limits) {}

    /** Empty if the link is gone. */
    public Optional<State> read(Link link) {
        RequestWriter request =
                about(RTM_GETLINK, link).putInt(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
        try {
            return socket.request("read the GSO limits of " + link.name(), request).stream()
                    .filter(answer -> answer.type() == RTM_NEWLINK)
                    .map(LinkOffloads::parse)
                    .findFirst();
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENODEV) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private static State parse(NetlinkMessage message) {
        int gsoIpv6 = LEGACY;
        int groIpv6 = LEGACY;
        int gsoIpv4 = 0;
        int groIpv4 = 0;
        int sizeMax = LEGACY;
        int segmentsMax = Integer.MAX_VALUE;
        AttributeReader attributes = message.attributes(Ifinfomsg.SIZE);
        while (attributes.next()) {
            switch (attributes.type()) {
                case IFLA_GSO_MAX_SIZE -> gsoIpv6 = attributes.asInt();
                case IFLA_GRO_MAX_SIZE -> groIpv6 = attributes.asInt();
                case IFLA_GSO_IPV4_MAX_SIZE -> gsoIpv4 = attributes.asInt();
                case IFLA_GRO_IPV4_MAX_SIZE -> groIpv4 = attributes.asInt();
                // Some virtual devices report UINT_MAX.
                case IFLA_TSO_MAX_SIZE ->
                        sizeMax = attributes.asInt() < 0 ? Integer.MAX_VALUE : attributes.asInt();
                case IFLA_GSO_MAX_SEGS -> segmentsMax = attributes.asInt();
                default -> {}
            }
        }
        boolean hasIpv4Limits = gsoIpv4 != 0;
        if (!hasIpv4Limits) {
            gsoIpv4 = Math.min(gsoIpv6, LEGACY);
            groIpv4 = Math.min(groIpv6, LEGACY);
        }
        OffloadLimits limits = new OffloadLimits(gsoIpv4, gsoIpv6, groIpv4, groIpv6);
        return new State(limits, sizeMax, segmentsMax, hasIpv4Limits);
    }

    /** One request: the kernel applies IPv6's limits first, which may overwrite IPv4's. */
    public void set(Link link, OffloadLimits limits) {
        socket.request(
                "set the GSO and GRO limits of " + link.name(),
                about(RTM_NEWLINK, link)
                        .putInt(IFLA_GSO_MAX_SIZE, limits.gsoIpv6())
                        .putInt(IFLA_GRO_MAX_SIZE, limits.groIpv6())
                        .putInt(IFLA_GSO_IPV4_MAX_SIZE, limits.gsoIpv4())
                        .putInt(IFLA_GRO_IPV4_MAX_SIZE, limits.groIpv4()));
    }

    static RequestWriter about(int type, Link link) {
        RequestWriter request = new RequestWriter(type, 0);
        Ifinfomsg.ifi_index(request.memory(), request.body(Ifinfomsg.SIZE), link.index());
        return request;
    }

    @Override
    public void close() {
        socket.close();
    }
}
