package weave.kernel.link;

import static weave.linux.netlink.IfLinkConstants.BOND_LINK_UP;
import static weave.linux.netlink.IfLinkConstants.BOND_STATE_ACTIVE;
import static weave.linux.netlink.IfLinkConstants.IFLA_BOND_MODE;
import static weave.linux.netlink.IfLinkConstants.IFLA_BOND_SLAVE_MII_STATUS;
import static weave.linux.netlink.IfLinkConstants.IFLA_BOND_SLAVE_STATE;
import static weave.linux.netlink.IfLinkConstants.IFLA_INFO_DATA;
import static weave.linux.netlink.IfLinkConstants.IFLA_INFO_KIND;
import static weave.linux.netlink.IfLinkConstants.IFLA_INFO_SLAVE_DATA;
import static weave.linux.netlink.IfLinkConstants.IFLA_INFO_SLAVE_KIND;
import static weave.linux.netlink.IfLinkConstants.IFLA_LINKINFO;
import static weave.linux.netlink.IfLinkConstants.IFLA_NUM_RX_QUEUES;
import static weave.linux.netlink.IfLinkConstants.IFLA_VLAN_ID;
import static weave.linux.netlink.IfLinkConstants.IFLA_VLAN_PROTOCOL;

import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.linux.netlink.Ifinfomsg;

/**
 * A link with the attributes of VLANs, bonds and bond members.
 *
 * @param queuesMax the number of receive queues that the driver has allocated, used or not
 * @param vlanId 0 unless it is a VLAN
 * @param vlanProtocol the TPID of a VLAN's tags, else 0
 * @param bondMode such as {@code BOND_MODE_ACTIVEBACKUP}; -1 unless it is a bond
 * @param isStandby whether it is a bond's member that the bond does not use at present
 */
public record LinkDetails(
        Link link, int queuesMax, int vlanId, int vlanProtocol, int bondMode, boolean isStandby) {
    static LinkDetails of(NetlinkMessage message) {
        Parser parser = new Parser();
        int queuesMax = 1;
        AttributeReader attributes = message.attributes(Ifinfomsg.SIZE);
        while (attributes.next()) {
            switch (attributes.type()) {
                case IFLA_NUM_RX_QUEUES -> queuesMax = attributes.asInt();
                case IFLA_LINKINFO -> parser.information(attributes.nested());
                default -> {}
            }
        }
        return new LinkDetails(
                Link.of(message),
                queuesMax,
                parser.vlanId,
                parser.vlanProtocol,
                parser.bondMode,
                parser.isStandby);
    }

    /** Reads {@code IFLA_LINKINFO}, where each kind precedes the data that it describes. */
    private static final class Parser {
        private int vlanId;
        private int vlanProtocol;
        private int bondMode = -1;
        private boolean isStandby;

        void information(AttributeReader information) {
            String kind = "";
            String masterKind = "";
            while (information.next()) {
                int type = information.type();
                if (type == IFLA_INFO_KIND) {
                    kind = information.asString();
                } else if (type == IFLA_INFO_SLAVE_KIND) {
                    masterKind = information.asString();
                } else if (type == IFLA_INFO_DATA && kind.equals("vlan")) {
                    vlan(information.nested());
                } else if (type == IFLA_INFO_DATA && kind.equals("bond")) {
                    bond(information.nested());
                } else if (type == IFLA_INFO_SLAVE_DATA && masterKind.equals("bond")) {
                    member(information.nested());
                }
            }
        }

        private void vlan(AttributeReader data) {
            while (data.next()) {
                switch (data.type()) {
                    case IFLA_VLAN_ID -> vlanId = data.asShort();
                    case IFLA_VLAN_PROTOCOL -> vlanProtocol = data.asNetworkShort();
                    default -> {}
                }
            }
        }

        private void bond(AttributeReader data) {
            while (data.next()) {
                if (data.type() == IFLA_BOND_MODE) {
                    bondMode = data.asByte();
                }
            }
        }

        private void member(AttributeReader data) {
            while (data.next()) {
                switch (data.type()) {
                    case IFLA_BOND_SLAVE_STATE -> isStandby |= data.asByte() != BOND_STATE_ACTIVE;
                    case IFLA_BOND_SLAVE_MII_STATUS -> isStandby |= data.asByte() != BOND_LINK_UP;
                    default -> {}
                }
            }
        }
    }
}
