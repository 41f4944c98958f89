package weave.linux.route;

/**
 * Constants of {@code <linux/rtnetlink.h>} and {@code <linux/nexthop.h>} beyond the released ones
 * in {@link weave.linux.netlink.RtnetlinkConstants}.
 */
public final class RouteConstants {
    public static final int RTM_GETRULE = 34;
    public static final int RTNLGRP_NEXTHOP = 32;
    public static final int RTM_NEWNEXTHOP = 104;
    public static final int RTM_DELNEXTHOP = 105;
    public static final int RTM_GETNEXTHOP = 106;
    public static final int RTM_F_LOOKUP_TABLE = 0x1000;
    public static final int RTM_F_FIB_MATCH = 0x2000;

    public static final int RTA_IIF = 3;
    public static final int RTA_PRIORITY = 6;
    public static final int RTA_MULTIPATH = 9;
    public static final int RTA_MARK = 16;
    public static final int RTA_UID = 25;
    public static final int RTA_IP_PROTO = 27;
    public static final int RTA_SPORT = 28;
    public static final int RTA_DPORT = 29;
    public static final int RTA_NH_ID = 30;

    public static final int RTNH_F_DEAD = 1;
    public static final int RTPROT_KERNEL = 2;
    public static final int RT_TABLE_LOCAL = 255;

    public static final int NHA_ID = 1;
    public static final int NHA_GROUP = 2;
    public static final int NHA_OIF = 5;
    public static final int NHA_GATEWAY = 6;
    public static final int NHA_ENCAP = 8;

    /** Of {@code <linux/if_link.h>}: the link by which a VXLAN device's packets are routed. */
    public static final int IFLA_VXLAN_LINK = 3;

    /** Of {@code <errno.h>}: a lookup's result if the reverse path filter drops the packet. */
    public static final int EXDEV = 18;

    private RouteConstants() {}
}
