package weave.kernel.uplink;

import static weave.linux.netlink.IfLinkConstants.IFLA_INFO_DATA;
import static weave.linux.netlink.IfLinkConstants.IFLA_LINKINFO;
import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETLINK;
import static weave.linux.route.RouteConstants.IFLA_VXLAN_LINK;

import java.util.List;
import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.link.LinkDetails;
import weave.kernel.link.Links;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.netlink.Ifinfomsg;

/** A {@link DeviceGraph} that queries the kernel at each call. */
record KernelDevices(Links links) implements DeviceGraph {
    @Override
    public Optional<Link> link(int index) {
        return index == 0 ? Optional.empty() : links.byIndex(index);
    }

    @Override
    public List<Link> members(Link master) {
        return links.members(master).stream().map(LinkDetails::link).toList();
    }

    /** Unlike a list of links, it also finds the device that a VXLAN device is bound to. */
    @Override
    public Optional<Link> parent(Link link) {
        return link.kind().equals("vxlan") && link.peerNamespaceId() < 0
                ? link(vxlanParent(link))
                : DeviceGraph.super.parent(link);
    }

    private static int vxlanParent(Link vxlan) {
        try (NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE)) {
            RequestWriter request = LinkOffloads.about(RTM_GETLINK, vxlan);
            NetlinkMessage link = socket.request("read link " + vxlan.name(), request).getFirst();
            return find(link.attributes(Ifinfomsg.SIZE), IFLA_LINKINFO)
                    .flatMap(information -> find(information.nested(), IFLA_INFO_DATA))
                    .flatMap(data -> find(data.nested(), IFLA_VXLAN_LINK))
                    .map(AttributeReader::asInt)
                    .orElse(0);
        }
    }

    private static Optional<AttributeReader> find(AttributeReader attributes, int type) {
        while (attributes.next()) {
            if (attributes.type() == type) {
                return Optional.of(attributes);
            }
        }
        return Optional.empty();
    }
}
