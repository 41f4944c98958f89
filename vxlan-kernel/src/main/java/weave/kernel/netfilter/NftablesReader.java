package weave.kernel.netfilter;

import static weave.linux.netlink.NetfilterConstants.NFNL_SUBSYS_NFTABLES;
import static weave.linux.netlink.NetfilterConstants.NFTA_RULE_CHAIN;
import static weave.linux.netlink.NetfilterConstants.NFTA_RULE_TABLE;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_DESC;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_DESC_SIZE;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_LIST_ELEMENTS;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_LIST_SET;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_LIST_TABLE;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_NAME;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_TABLE;
import static weave.linux.netlink.NetfilterConstants.NFT_MSG_GETRULE;
import static weave.linux.netlink.NetfilterConstants.NFT_MSG_GETSET;
import static weave.linux.netlink.NetfilterConstants.NFT_MSG_GETSETELEM;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_CONSTANT;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_EVAL;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_INTERVAL;
import static weave.linux.netlink.NetlinkConstants.NETLINK_NETFILTER;

import java.util.ArrayList;
import java.util.List;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.Nfgenmsg;

/**
 * Reads one nftables table of the opening thread's network namespace, a chain or a set at a time. A
 * dump of a whole large table would take quadratic time in the kernel, and every commit would
 * restart it. Two reads may see different generations of the rules; see {@link RulesetMark}.
 */
public final class NftablesReader implements AutoCloseable {
    private static final int SUBSYSTEM_SHIFT = 8;
    private static final int NFT_MSG_GETTABLE = 1;
    private static final int NFTA_TABLE_NAME = 1;
    private static final int NFTA_TABLE_FLAGS = 2;
    private static final int NFT_TABLE_F_DORMANT = 1;

    /** Two names of at most 256 bytes, and the headers. */
    private static final int REQUEST_LENGTH_MAX = 640;

    private final NetlinkSocket socket = new NetlinkSocket(NETLINK_NETFILTER);
    private final int family;
    private final String table;

    /**
     * @param family such as {@code NFPROTO_IPV4}
     */
    public NftablesReader(int family, String table) {
        this.family = family;
        this.table = table;
    }

    /**
     * Whether the table's chains receive no packets; also if it does not exist.
     *
     * @throws LinuxException if the kernel refuses
     */
    public boolean isDormant() {
        for (NetlinkMessage answer : dump("list tables of nftables", request(NFT_MSG_GETTABLE))) {
            AttributeReader attributes = answer.attributes(Nfgenmsg.SIZE);
            String name = "";
            int flags = 0;
            while (attributes.next()) {
                switch (attributes.type()) {
                    case NFTA_TABLE_NAME -> name = attributes.asString();
                    case NFTA_TABLE_FLAGS -> flags = attributes.asNetworkInt();
                    default -> {}
                }
            }
            if (name.equals(table)) {
                return (flags & NFT_TABLE_F_DORMANT) != 0;
            }
        }
        return true;
    }

    /**
     * The rules of a chain, in order; none if it does not exist.
     *
     * @throws LinuxException if the kernel refuses
     */
    public List<NftRule> rules(String chain) {
        RequestWriter request =
                request(NFT_MSG_GETRULE)
                        .putString(NFTA_RULE_TABLE, table)
                        .putString(NFTA_RULE_CHAIN, chain);
        return dump("list rules of nftables", request).stream()
                .map(answer -> NftRule.read(answer.attributes(Nfgenmsg.SIZE)))
                .toList();
    }

    /**
     * The elements of a set or map, in no particular order; none if it does not exist.
     *
     * @throws LinuxException if the kernel refuses
     */
    public List<NftElement> elements(String set) {
        RequestWriter request =
                request(NFT_MSG_GETSETELEM)
                        .putString(NFTA_SET_ELEM_LIST_TABLE, table)
                        .putString(NFTA_SET_ELEM_LIST_SET, set);
        List<NftElement> elements = new ArrayList<>();
        for (NetlinkMessage answer : dump("list a set of nftables", request)) {
            AttributeReader attributes = answer.attributes(Nfgenmsg.SIZE);
            while (attributes.next()) {
                if (attributes.type() == NFTA_SET_ELEM_LIST_ELEMENTS) {
                    AttributeReader list = attributes.nested();
                    while (list.next()) {
                        elements.add(NftElement.read(list.nested()));
                    }
                }
            }
        }
        return elements;
    }

    /**
     * The flags of a set or map. {@code NFT_SET_EVAL} is also set if rules may add to the set
     * without that flag, or if it does not exist.
     *
     * @throws LinuxException if the kernel refuses
     */
    public int setFlags(String set) {
        RequestWriter request =
                request(NFT_MSG_GETSET)
                        .putString(NFTA_SET_TABLE, table)
                        .putString(NFTA_SET_NAME, set);
        try {
            return socket.request("find a set of nftables", request).stream()
                    .map(answer -> readFlags(answer.attributes(Nfgenmsg.SIZE)))
                    .findFirst()
                    .orElse(NFT_SET_EVAL);
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENOENT) {
                return NFT_SET_EVAL;
            }
            throw refused;
        }
    }

    /** The kernel gives a size to a set that a rule adds to. */
    private static int readFlags(AttributeReader attributes) {
        int flags = 0;
        boolean hasSize = false;
        while (attributes.next()) {
            if (attributes.type() == NFTA_SET_FLAGS) {
                flags = attributes.asNetworkInt();
            } else if (attributes.type() == NFTA_SET_DESC) {
                AttributeReader description = attributes.nested();
                while (description.next()) {
                    hasSize |= description.type() == NFTA_SET_DESC_SIZE;
                }
            }
        }
        boolean isFixed = !hasSize || (flags & (NFT_SET_CONSTANT | NFT_SET_INTERVAL)) != 0;
        return isFixed ? flags : flags | NFT_SET_EVAL;
    }

    private RequestWriter request(int message) {
        int type = NFNL_SUBSYS_NFTABLES << SUBSYSTEM_SHIFT | message;
        RequestWriter request = new RequestWriter(type, 0, REQUEST_LENGTH_MAX);
        Nfgenmsg.nfgen_family(request.memory(), request.body(Nfgenmsg.SIZE), family);
        return request;
    }

    private List<NetlinkMessage> dump(String operation, RequestWriter request) {
        try {
            return socket.dump(operation, request);
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENOENT) {
                return List.of();
            }
            throw refused;
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
