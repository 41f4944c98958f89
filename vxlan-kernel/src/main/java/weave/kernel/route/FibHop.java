package weave.kernel.route;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static weave.linux.netlink.NetlinkConstants.NLA_TYPE_MASK;
import static weave.linux.netlink.RtnetlinkConstants.RTA_ENCAP;
import static weave.linux.netlink.RtnetlinkConstants.RTA_GATEWAY;
import static weave.linux.netlink.RtnetlinkConstants.RTA_VIA;
import static weave.linux.route.RouteConstants.RTNH_F_DEAD;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.MalformedMessageException;
import weave.linux.netlink.Nlattr;
import weave.linux.route.Rtnexthop;

/**
 * One next hop of a route.
 *
 * @param link the index of the link by which packets leave
 * @param gateway a router of the destination's family
 * @param via a router of the other family, such as an IPv6 one for IPv4 packets
 * @param isDead whether the kernel skips it, because its link is down
 */
public record FibHop(
        int link,
        Optional<InetAddress> gateway,
        Optional<InetAddress> via,
        boolean isEncapsulated,
        boolean isDead) {
    /** Of either family; empty if the destination is on the link. */
    public Optional<InetAddress> router() {
        return gateway.or(() -> via);
    }

    /** Parses {@code RTA_MULTIPATH}: for each next hop a header, and then its attributes. */
    static List<FibHop> ofMultipath(AttributeReader multipath) {
        MemorySegment memory = multipath.memory();
        List<FibHop> hops = new ArrayList<>();
        long at = multipath.structure(0);
        long end = at + multipath.length();
        while (end - at >= Rtnexthop.SIZE) {
            long hopEnd = endOf(at, Rtnexthop.rtnh_len(memory, at), Rtnexthop.SIZE, end);
            Builder hop = new Builder(Rtnexthop.rtnh_flags(memory, at));
            hop.link(Rtnexthop.rtnh_ifindex(memory, at));
            at += Rtnexthop.SIZE;
            while (hopEnd - at >= Nlattr.SIZE) {
                long valueEnd = endOf(at, Nlattr.nla_len(memory, at), Nlattr.SIZE, hopEnd);
                long value = at + Nlattr.SIZE;
                hop.attribute(
                        Nlattr.nla_type(memory, at) & NLA_TYPE_MASK,
                        memory.asSlice(value, valueEnd - value).toArray(JAVA_BYTE));
                at = aligned(valueEnd);
            }
            hops.add(hop.build());
            at = aligned(hopEnd);
        }
        return hops;
    }

    private static long endOf(long start, int length, long headerLength, long limit) {
        if (length < headerLength || start + length > limit) {
            throw new MalformedMessageException("a next hop has a part of " + length + " bytes");
        }
        return start + length;
    }

    private static long aligned(long offset) {
        return Math.ceilDiv(offset, Nlattr.SIZE) * Nlattr.SIZE;
    }

    static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException wrongLength) {
            throw new MalformedMessageException("an address of " + bytes.length + " bytes");
        }
    }

    /** Collects the attributes of one next hop. */
    static final class Builder {
        private final boolean isDead;
        private int link;
        private Optional<InetAddress> gateway = Optional.empty();
        private Optional<InetAddress> via = Optional.empty();
        private boolean isEncapsulated;

        Builder(int flags) {
            isDead = (flags & RTNH_F_DEAD) != 0;
        }

        void link(int index) {
            link = index;
        }

        void attribute(int type, byte[] value) {
            switch (type) {
                case RTA_GATEWAY -> gateway = Optional.of(address(value));
                case RTA_VIA -> {
                    // In struct rtvia, the address follows its family.
                    int start = Math.min(Short.BYTES, value.length);
                    via = Optional.of(address(Arrays.copyOfRange(value, start, value.length)));
                }
                case RTA_ENCAP -> isEncapsulated = true;
                default -> {}
            }
        }

        FibHop build() {
            return new FibHop(link, gateway, via, isEncapsulated, isDead);
        }
    }
}
