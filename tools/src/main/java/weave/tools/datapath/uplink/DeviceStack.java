package weave.tools.datapath.uplink;

import static weave.linux.netlink.IfLinkConstants.BOND_MODE_8023AD;
import static weave.linux.netlink.IfLinkConstants.BOND_MODE_ACTIVEBACKUP;
import static weave.linux.netlink.IfLinkConstants.BOND_MODE_ROUNDROBIN;
import static weave.linux.netlink.IfLinkConstants.BOND_MODE_XOR;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.frame.Ethernet;
import weave.kernel.link.Link;
import weave.kernel.link.LinkDetails;
import weave.kernel.link.Links;
import weave.kernel.uplink.DeviceGraph;
import weave.xdp.program.VlanTag;

/**
 * The devices below an uplink: optionally a VLAN, optionally a bond, then NICs. An AF_XDP socket
 * receives only from the device whose driver runs the XDP program, so it is bound to the NICs.
 *
 * @param vlan no tag or one
 * @param bond the index of the bond; 0 for none
 * @param nics the uplink itself if there is an obstacle
 * @param obstacle why the NICs below cannot be served; empty if they can
 */
record DeviceStack(List<VlanTag> vlan, int bond, List<UplinkNic> nics, String obstacle) {
    /** The kinds of links that are not stacked on others. Hardware has no kind. */
    private static final Set<String> LEAVES = Set.of("", "veth", "tun");

    /** In these modes any active member may send any frame, with the bond's MAC. */
    private static final Set<Integer> BOND_MODES =
            Set.of(BOND_MODE_ROUNDROBIN, BOND_MODE_ACTIVEBACKUP, BOND_MODE_XOR, BOND_MODE_8023AD);

    static DeviceStack below(Links links, LinkDetails top) {
        DeviceGraph devices = DeviceGraph.of(links);
        LinkDetails lower = top;
        List<VlanTag> vlan = List.of();
        if (top.vlanId() != 0) {
            Optional<LinkDetails> parent =
                    devices.parent(top.link()).flatMap(link -> links.details(link.index()));
            if (parent.isEmpty()) {
                return unserved(
                        top,
                        "the parent of VLAN "
                                + top.link().name()
                                + " is in another network namespace");
            }
            lower = parent.get();
            vlan =
                    List.of(
                            new VlanTag(
                                    top.vlanProtocol() == Ethernet.TYPE_VLAN_SERVICE,
                                    top.vlanId()));
        }
        Link link = lower.link();
        boolean isBond = link.kind().equals("bond");
        if (isBond && !BOND_MODES.contains(lower.bondMode())) {
            return unserved(
                    top,
                    "bond "
                            + link.name()
                            + " is not in mode active-backup, 802.3ad, balance-xor or balance-rr");
        }
        List<LinkDetails> leaves =
                isBond
                        ? devices.members(link).stream()
                                .flatMap(member -> links.details(member.index()).stream())
                                .toList()
                        : List.of(lower);
        if (leaves.isEmpty()) {
            return unserved(top, "bond " + link.name() + " has no members");
        }
        for (LinkDetails leaf : leaves) {
            if (!LEAVES.contains(leaf.link().kind())) {
                return unserved(
                        top,
                        leaf.link().name()
                                + " is a "
                                + leaf.link().kind()
                                + " device; AF_XDP supports a NIC, a bond of NICs, or one VLAN on"
                                + " either");
            }
        }
        boolean isTagged = !vlan.isEmpty();
        return new DeviceStack(
                vlan,
                isBond ? link.index() : 0,
                leaves.stream().map(leaf -> UplinkNic.of(leaf, isTagged)).toList(),
                "");
    }

    private static DeviceStack unserved(LinkDetails top, String obstacle) {
        return new DeviceStack(List.of(), 0, List.of(UplinkNic.of(top, false)), obstacle);
    }
}
