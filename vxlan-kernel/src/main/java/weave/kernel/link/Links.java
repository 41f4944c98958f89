package weave.kernel.link;

import static weave.linux.netlink.IfLinkConstants.IFF_UP;
import static weave.linux.netlink.IfLinkConstants.IFLA_ADDRESS;
import static weave.linux.netlink.IfLinkConstants.IFLA_AF_SPEC;
import static weave.linux.netlink.IfLinkConstants.IFLA_EXT_MASK;
import static weave.linux.netlink.IfLinkConstants.IFLA_GSO_MAX_SIZE;
import static weave.linux.netlink.IfLinkConstants.IFLA_IFALIAS;
import static weave.linux.netlink.IfLinkConstants.IFLA_IFNAME;
import static weave.linux.netlink.IfLinkConstants.IFLA_INET6_ADDR_GEN_MODE;
import static weave.linux.netlink.IfLinkConstants.IFLA_LINKINFO;
import static weave.linux.netlink.IfLinkConstants.IFLA_MASTER;
import static weave.linux.netlink.IfLinkConstants.IFLA_MTU;
import static weave.linux.netlink.IfLinkConstants.IFLA_NET_NS_FD;
import static weave.linux.netlink.IfLinkConstants.IFLA_NET_NS_PID;
import static weave.linux.netlink.IfLinkConstants.IN6_ADDR_GEN_MODE_NONE;
import static weave.linux.netlink.IfLinkConstants.RTEXT_FILTER_SKIP_STATS;
import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.NetlinkConstants.NLM_F_CREATE;
import static weave.linux.netlink.NetlinkConstants.NLM_F_EXCL;
import static weave.linux.netlink.RtnetlinkConstants.NETNSA_FD;
import static weave.linux.netlink.RtnetlinkConstants.NETNSA_NSID;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELLINK;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETLINK;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETNSID;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWLINK;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.NetlinkSocket.Refusal;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.Ifinfomsg;
import weave.linux.netlink.Rtgenmsg;

/**
 * The interfaces of the network namespace that the opening thread is in. A refusal by the kernel is
 * a {@link LinuxException} that says in words what was tried. Threads may share it.
 */
public final class Links implements AutoCloseable {
    /** Of the 255 bytes that the kernel keeps, with room for a character that is cut in two. */
    private static final int ALIAS_MAX = 250;

    private static final int MAC_DIGITS = 12;
    private static final HexFormat MAC_TEXT = HexFormat.ofDelimiter(":");

    private final NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE);

    /**
     * Whether there is an interface of that name; Java's own look passes by those without address.
     */
    public static boolean isThere(String name) {
        try (Links links = new Links()) {
            return links.byName(name).isPresent();
        }
    }

    /** All links. */
    public List<Link> all() {
        RequestWriter request = question(0);
        return socket.dump("list links", request).stream().map(Link::of).toList();
    }

    /** The link with this name, if there is one. */
    public Optional<Link> byName(String name) {
        return find("find link " + name, question(0).putString(IFLA_IFNAME, name));
    }

    /** The link with this index, if there is one. */
    public Optional<Link> byIndex(int index) {
        return find("find link " + index, question(index));
    }

    /** The link with this index and its details, if there is one. */
    public Optional<LinkDetails> details(int index) {
        return message("find link " + index, question(index)).map(LinkDetails::of);
    }

    /** The members of a bond, or the ports of a bridge. */
    public List<LinkDetails> members(Link master) {
        RequestWriter request = question(0).putInt(IFLA_MASTER, master.index());
        return socket.dump("list members of " + master.name(), request).stream()
                .map(LinkDetails::of)
                .filter(member -> member.link().masterIndex() == master.index())
                .toList();
    }

    /**
     * Makes a bridge that forwards at once and to everyone: no spanning tree, no delay of new
     * ports, no snooping of multicast groups. It is down.
     *
     * @param mac 48 bits, the first byte being the most significant
     * @param mtu bytes; it then keeps it whatever its ports have
     */
    public Link createBridge(String name, long mac, int mtu) {
        RequestWriter request =
                about(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0)
                        .putString(IFLA_IFNAME, name)
                        .putMac(IFLA_ADDRESS, mac)
                        .putNested(IFLA_LINKINFO, LinkKinds::bridge);
        socket.request("create bridge " + name, request);
        Link bridge = created(name);
        try {
            // Not in the first request, because the kernel would take the MTU for a default and let
            // ports lower it.
            setMtu(bridge, mtu);
        } catch (LinuxException refused) {
            delete(bridge);
            throw refused;
        }
        return created(name);
    }

    /** Makes two Ethernet interfaces here, each receiving what the other sends. Both are down. */
    public Link createVethPair(String name, String peerName, int mtu) {
        return createVethPair(new VethEnd(name), new VethEnd(peerName), mtu);
    }

    /**
     * Makes two Ethernet interfaces, each receiving what the other sends. Both are down. They are
     * born with their MACs, because udev changes that of every virtual interface to which the
     * kernel had to give one, and does so when somebody may already know it.
     *
     * @param end the one that is returned; it is here
     * @param peer the other one
     * @param mtu of both, in bytes
     */
    public Link createVethPair(VethEnd end, VethEnd peer, int mtu) {
        RequestWriter request =
                LinkKinds.vethEnd(about(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0), end, mtu)
                        .putNested(
                                IFLA_LINKINFO,
                                information -> LinkKinds.veth(information, peer, mtu));
        return socket
                .requestTogether(
                        "create veth pair " + end.name() + ", " + peer.name(),
                        request,
                        question(0).putString(IFLA_IFNAME, end.name()))
                .stream()
                .filter(answer -> answer.type() == RTM_NEWLINK)
                .map(Link::of)
                .findFirst()
                .orElseThrow(() -> new LinuxException("find new link " + end.name(), Errno.ENODEV));
    }

    /**
     * Makes a VXLAN device that has no remote host and no VNI of its own: each packet brings them
     * along, as a BPF program or a route set them, and those that arrive carry where they came
     * from. It learns nothing. Checksums of the outer UDP header are neither made nor wanted. It is
     * down.
     *
     * @param mac 48 bits, the first byte being the most significant
     * @param mtu bytes of the largest packet inside
     * @param port the UDP port that it receives on, and sends to
     */
    public Link createVxlan(String name, long mac, int mtu, int port) {
        socket.request("create VXLAN device " + name, vxlan(name, mac, mtu, port));
        return created(name);
    }

    /**
     * Makes a VXLAN device that receives what has one tunnel id, and knows nobody to send to. It is
     * down.
     *
     * @param mac 48 bits, the first byte being the most significant
     * @param mtu bytes of the largest packet inside
     * @param id 24 bits
     * @param port the UDP port that it receives on
     */
    public Link createPlainVxlan(String name, long mac, int mtu, int id, int port) {
        RequestWriter request =
                about(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0)
                        .putInt(IFLA_MTU, mtu)
                        .putMac(IFLA_ADDRESS, mac)
                        .putString(IFLA_IFNAME, name)
                        .putNested(
                                IFLA_LINKINFO,
                                information -> LinkKinds.plainVxlan(information, id, port));
        socket.request("create VXLAN device " + name, request);
        return created(name);
    }

    /** Switches a link on. */
    public void setUp(Link link) {
        setFlag(link, IFF_UP, "set " + link.name() + " up");
    }

    /**
     * Makes a link a port of a bridge, and does what {@link #plugIn(Link, String)} does.
     *
     * @param hairpin whether it is also sent what came from it
     */
    public void plugIn(Link port, Link bridge, boolean hairpin, String alias) {
        String operation = "put " + port.name() + " on " + bridge.name();
        plugIn(
                port,
                alias,
                List.of(
                        new Step(operation, change(port).putInt(IFLA_MASTER, bridge.index())),
                        new Step(
                                "set hairpin mode of " + port.name() + " to " + hairpin,
                                hairpin(port, hairpin))));
    }

    /**
     * Switches a link on at whose other end somebody is. It gets no address of IPv6 of its own.
     *
     * @param alias who that is, as for {@link #setAlias}; what is noted stays if it is empty
     */
    public void plugIn(Link port, String alias) {
        plugIn(port, alias, List.of());
    }

    /** Something the kernel is asked for, and what that is in words. */
    private record Step(String operation, RequestWriter request) {}

    private void plugIn(Link port, String alias, List<Step> before) {
        List<Step> steps = new ArrayList<>(before);
        int optional = steps.size();
        // A setting below /proc/sys could switch IPv6 off. But while interfaces are changed
        // elsewhere, the kernel lets nobody wait who writes that: the thread would try again and
        // again.
        steps.add(
                new Step(
                        "disable address generation on " + port.name(),
                        change(port).putNested(IFLA_AF_SPEC, Links::withoutOwnAddresses)));
        RequestWriter up = flag(port.index(), IFF_UP);
        steps.add(new Step("set " + port.name() + " up", alias.isEmpty() ? up : alias(up, alias)));
        List<Refusal> refusals =
                socket.requestAll(
                        i -> steps.get(i).operation, steps.stream().map(Step::request).toList());
        for (Refusal refusal : refusals) {
            // Where the kernel has no IPv6 at all, nothing is to be left out.
            if (refusal.index() != optional) {
                throw refusal.reason();
            }
        }
    }

    private static void withoutOwnAddresses(RequestWriter families) {
        families.putNested(
                AF_INET6,
                settings -> settings.putByte(IFLA_INET6_ADDR_GEN_MODE, IN6_ADDR_GEN_MODE_NONE));
    }

    /** Switches a link off. */
    public void setDown(Link link) {
        setFlag(link, 0, "set " + link.name() + " down");
    }

    /** Makes a link a port of a bridge. */
    public void setMaster(Link link, Link bridge) {
        socket.request(
                "put " + link.name() + " on " + bridge.name(),
                change(link).putInt(IFLA_MASTER, bridge.index()));
    }

    /** Takes a link off its bridge. */
    public void clearMaster(Link link) {
        socket.request(
                "remove " + link.name() + " from its bridge", change(link).putInt(IFLA_MASTER, 0));
    }

    /** Sets whether a port of a bridge is also sent what came from it: hairpin mode. */
    public void setHairpin(Link port, boolean enabled) {
        socket.request(
                "set hairpin mode of " + port.name() + " to " + enabled, hairpin(port, enabled));
    }

    private static RequestWriter hairpin(Link port, boolean enabled) {
        return change(port)
                .putNested(IFLA_LINKINFO, information -> LinkKinds.hairpin(information, enabled));
    }

    /** Sets the 48-bit MAC address of a link. */
    public void setMac(Link link, long mac) {
        socket.request(
                "set MAC of " + link.name() + " to " + text(mac),
                change(link).putMac(IFLA_ADDRESS, mac));
    }

    /** Sets the MTU of a link in bytes. */
    public void setMtu(Link link, int mtu) {
        socket.request("set MTU of " + link.name() + " to " + mtu, mtu(link.index(), mtu));
    }

    /**
     * Sets whether a bridge looks into IGMP and MLD and sends multicast only where somebody joined.
     * Links made by {@link #createBridge} do not.
     */
    public void setMulticastSnooping(Link bridge, boolean enabled) {
        socket.request(
                "set multicast snooping of " + bridge.name() + " to " + enabled,
                change(bridge)
                        .putNested(
                                IFLA_LINKINFO,
                                information -> LinkKinds.snooping(information, enabled)));
    }

    /** Sets the length of the largest super-frame that is handed to a link, in bytes. */
    public void setGsoMaxSize(Link link, int size) {
        socket.request(
                "set the maximum GSO size of " + link.name() + " to " + size,
                change(link).putInt(IFLA_GSO_MAX_SIZE, size));
    }

    /** Renames a link; {@code link} keeps its index and so remains usable. */
    public void setName(Link link, String name) {
        socket.request(
                "rename " + link.name() + " to " + name, change(link).putString(IFLA_IFNAME, name));
    }

    /** Notes at a link what it is for, in some 250 bytes. */
    public void setAlias(Link link, String text) {
        socket.request("describe " + link.name(), alias(change(link), text));
    }

    private static RequestWriter alias(RequestWriter change, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, ALIAS_MAX);
        return change.putString(IFLA_IFALIAS, new String(bytes, 0, length, StandardCharsets.UTF_8));
    }

    /** Moves a link into the namespace behind the descriptor; it is then no longer here. */
    public void moveToNamespace(Link link, int fd) {
        socket.request(
                "move " + link.name() + " to another namespace",
                change(link).putInt(IFLA_NET_NS_FD, fd));
    }

    /** Moves a link into the namespace of a process; it is then no longer here. */
    public void moveToNamespaceOf(Link link, int pid) {
        socket.request(
                "move " + link.name() + " to the namespace of process " + pid,
                change(link).putInt(IFLA_NET_NS_PID, pid));
    }

    /**
     * The number by which this namespace knows another one, as in {@link Link#peerNamespaceId}.
     *
     * @return -1 if it does not know the other one
     */
    public int idOf(Namespace other) {
        RequestWriter request = new RequestWriter(RTM_GETNSID, 0);
        request.body(Rtgenmsg.SIZE);
        request.putInt(NETNSA_FD, other.number());
        for (NetlinkMessage answer : socket.request("identify namespace " + other, request)) {
            AttributeReader attributes = answer.attributes(Rtgenmsg.SIZE);
            while (attributes.next()) {
                if (attributes.type() == NETNSA_NSID) {
                    return attributes.asInt();
                }
            }
        }
        return -1;
    }

    /** Removes a link, and with one end of a veth pair the other. */
    public void delete(Link link) {
        socket.request("delete " + link.name(), about(RTM_DELLINK, 0, link.index()));
    }

    /** Removes the link with this name, if there is one. */
    public void deleteIfThere(String name) {
        try {
            socket.request("delete " + name, about(RTM_DELLINK, 0, 0).putString(IFLA_IFNAME, name));
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.ENODEV) {
                throw refused;
            }
        }
    }

    @Override
    public void close() {
        socket.close();
    }

    private Optional<Link> find(String operation, RequestWriter request) {
        return message(operation, request).map(Link::of);
    }

    private Optional<NetlinkMessage> message(String operation, RequestWriter request) {
        try {
            List<NetlinkMessage> answers = socket.request(operation, request);
            return answers.stream().filter(m -> m.type() == RTM_NEWLINK).findFirst();
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENODEV) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private Link created(String name) {
        return byName(name)
                .orElseThrow(() -> new LinuxException("find new link " + name, Errno.ENODEV));
    }

    private void setFlag(Link link, int value, String operation) {
        socket.request(operation, flag(link.index(), value));
    }

    /** A request that switches a link on or off. */
    static RequestWriter flag(int index, int value) {
        RequestWriter request = new RequestWriter(RTM_NEWLINK, 0);
        long body = request.body(Ifinfomsg.SIZE);
        Ifinfomsg.ifi_index(request.memory(), body, index);
        Ifinfomsg.ifi_flags(request.memory(), body, value);
        Ifinfomsg.ifi_change(request.memory(), body, IFF_UP);
        return request;
    }

    static RequestWriter vxlan(String name, long mac, int mtu, int port) {
        return about(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0)
                .putInt(IFLA_MTU, mtu)
                .putMac(IFLA_ADDRESS, mac)
                .putString(IFLA_IFNAME, name)
                .putNested(IFLA_LINKINFO, information -> LinkKinds.vxlan(information, port));
    }

    static RequestWriter mtu(int linkIndex, int mtu) {
        return about(RTM_NEWLINK, 0, linkIndex).putInt(IFLA_MTU, mtu);
    }

    /** Without the counters, which are most of an answer. */
    private static RequestWriter question(int index) {
        return about(RTM_GETLINK, 0, index).putInt(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    }

    private static RequestWriter change(Link link) {
        return about(RTM_NEWLINK, 0, link.index());
    }

    private static RequestWriter about(int type, int flags, int index) {
        RequestWriter request = new RequestWriter(type, flags);
        Ifinfomsg.ifi_index(request.memory(), request.body(Ifinfomsg.SIZE), index);
        return request;
    }

    private static String text(long mac) {
        HexFormat plain = HexFormat.of();
        return MAC_TEXT.formatHex(plain.parseHex(plain.toHexDigits(mac, MAC_DIGITS)));
    }
}
