package weave.kernel.xfrm;

import static weave.linux.netlink.NetlinkConstants.NETLINK_XFRM;
import static weave.linux.socket.SocketConstants.IPPROTO_ESP;
import static weave.linux.xfrm.XfrmConstants.XFRMA_MARK;
import static weave.linux.xfrm.XfrmConstants.XFRMA_REPLAY_ESN_VAL;
import static weave.linux.xfrm.XfrmConstants.XFRMA_TMPL;
import static weave.linux.xfrm.XfrmConstants.XFRM_POLICY_OUT;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.xfrm.XfrmAeventId;
import weave.linux.xfrm.XfrmId;
import weave.linux.xfrm.XfrmMark;
import weave.linux.xfrm.XfrmReplayStateEsn;
import weave.linux.xfrm.XfrmSelector;
import weave.linux.xfrm.XfrmUserTmpl;
import weave.linux.xfrm.XfrmUserpolicyInfo;
import weave.linux.xfrm.XfrmUsersaInfo;

/**
 * The security associations and policies of the network namespace that the opening thread is in.
 * Keys are given and never read back. May be shared by threads.
 *
 * <p>All methods throw {@link LinuxException} if the kernel refuses.
 */
public final class Xfrm implements AutoCloseable {
    private final NetlinkSocket socket;

    /**
     * Opens a netlink socket for IPsec.
     *
     * @throws LinuxException {@code EPROTONOSUPPORT} if the kernel has no IPsec at all
     */
    public Xfrm() {
        socket = new NetlinkSocket(NETLINK_XFRM);
    }

    /**
     * Has the kernel choose the SPI for packets from {@code source}. It stays reserved for half a
     * minute; {@link #update} makes an association of it.
     */
    public int allocateSpi(InetAddress source, InetAddress destination, int requestId) {
        RequestWriter request = Requests.allocateSpi(source, destination, requestId);
        for (NetlinkMessage answer : socket.request("allocate an SPI", request)) {
            long info = answer.body(XfrmUsersaInfo.SIZE);
            return XfrmId.spi(answer.memory(), info + XfrmUsersaInfo.ID_OFFSET);
        }
        throw new LinuxException("allocate an SPI", Errno.EINVAL, "no answer");
    }

    /**
     * Adds an association.
     *
     * @param key {@link SecurityAssociation#KEY_LENGTH} bytes, not kept
     */
    public void add(SecurityAssociation association, byte[] key) {
        socket.request("add " + association, Requests.add(association, key));
    }

    /**
     * Turns a reserved SPI into an inbound association for UDP.
     *
     * @param key {@link SecurityAssociation#KEY_LENGTH} bytes, not kept
     * @param mark the bits that it sets in each packet's mark. A netfilter rule cannot, if the
     *     module {@code esp4_offload} or {@code esp6_offload} decrypts during GRO
     */
    public void update(SecurityAssociation association, byte[] key, int mark) {
        socket.request("set " + association, Requests.update(association, key, mark));
    }

    /** Removes an association. Returns false if there is none. */
    public boolean delete(SecurityAssociation association) {
        return isThere(Errno.ESRCH, "delete " + association, Requests.delete(association));
    }

    /** Lists all ESP associations with a request id, including SPIs that are only reserved. */
    public List<SecurityAssociation> associations(int requestId) {
        return socket.dump("list security associations", Requests.associations()).stream()
                .map(Xfrm::association)
                .filter(Objects::nonNull)
                .filter(association -> association.requestId() == requestId)
                .toList();
    }

    /** Returns the highest sequence number that has arrived; 0 if none has. */
    public long arrived(SecurityAssociation association) {
        for (NetlinkMessage answer :
                socket.request("look up " + association, Requests.state(association))) {
            AttributeReader attributes = answer.attributes(XfrmAeventId.SIZE);
            while (attributes.next()) {
                if (attributes.type() == XFRMA_REPLAY_ESN_VAL) {
                    MemorySegment memory = attributes.memory();
                    long replay = attributes.structure(XfrmReplayStateEsn.SIZE);
                    return (long) XfrmReplayStateEsn.seq_hi(memory, replay) << Integer.SIZE
                            | Integer.toUnsignedLong(XfrmReplayStateEsn.seq(memory, replay));
                }
            }
        }
        return 0;
    }

    /** Makes a policy. It replaces in one step the one with the same addresses and mark. */
    public void replace(SecurityPolicy policy) {
        socket.request("set " + policy, Requests.replace(policy));
    }

    /** Removes a policy, but only if it still demands the association that {@code policy} names. */
    public boolean delete(SecurityPolicy policy) {
        Optional<SecurityPolicy> present = find(policy);
        return present.filter(found -> found.spi() == policy.spi()).isPresent()
                && isThere(Errno.ENOENT, "delete " + policy, Requests.delete(policy));
    }

    /** Lists all policies for outgoing packets that demand an ESP association with a request id. */
    public List<SecurityPolicy> policies(int requestId) {
        return socket.dump("list policies", Requests.policies()).stream()
                .map(Xfrm::policy)
                .filter(Objects::nonNull)
                .filter(policy -> policy.requestId() == requestId)
                .toList();
    }

    /**
     * Tells whether there is a policy for outgoing packets that demands another mark than this one,
     * or none.
     */
    public boolean hasPolicyBut(int mark) {
        return socket.dump("list policies", Requests.policies()).stream()
                .anyMatch(policy -> isOutbound(policy) && mark(policy) != mark);
    }

    private static boolean isOutbound(NetlinkMessage policy) {
        long info = policy.body(XfrmUserpolicyInfo.SIZE);
        return XfrmUserpolicyInfo.dir(policy.memory(), info) == XFRM_POLICY_OUT;
    }

    /** Returns the mark that a policy demands; 0 if it demands none. */
    private static int mark(NetlinkMessage policy) {
        AttributeReader attributes = policy.attributes(XfrmUserpolicyInfo.SIZE);
        while (attributes.next()) {
            if (attributes.type() == XFRMA_MARK) {
                return XfrmMark.v(attributes.memory(), attributes.structure(XfrmMark.SIZE));
            }
        }
        return 0;
    }

    private Optional<SecurityPolicy> find(SecurityPolicy policy) {
        try {
            return socket.request("look up " + policy, Requests.find(policy)).stream()
                    .map(Xfrm::policy)
                    .filter(Objects::nonNull)
                    .findFirst();
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENOENT) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private boolean isThere(int absent, String operation, RequestWriter request) {
        try {
            socket.request(operation, request);
            return true;
        } catch (LinuxException refused) {
            if (refused.errno() == absent) {
                return false;
            }
            throw refused;
        }
    }

    /** Returns {@code null} if the message is about an association of another protocol. */
    static SecurityAssociation association(NetlinkMessage message) {
        MemorySegment memory = message.memory();
        long info = message.body(XfrmUsersaInfo.SIZE);
        long id = info + XfrmUsersaInfo.ID_OFFSET;
        if (XfrmId.proto(memory, id) != IPPROTO_ESP) {
            return null;
        }
        int family = XfrmUsersaInfo.family(memory, info);
        return new SecurityAssociation(
                XfrmAddress.get(memory, info + XfrmUsersaInfo.SADDR_OFFSET, family),
                XfrmAddress.get(memory, id + XfrmId.DADDR_OFFSET, family),
                XfrmId.spi(memory, id),
                XfrmUsersaInfo.reqid(memory, info));
    }

    /** Returns {@code null} if the policy is not of the kind that we make. */
    static SecurityPolicy policy(NetlinkMessage message) {
        MemorySegment memory = message.memory();
        long info = message.body(XfrmUserpolicyInfo.SIZE);
        AttributeReader attributes = message.attributes(XfrmUserpolicyInfo.SIZE);
        int mark = 0;
        int spi = 0;
        int requestId = 0;
        boolean hasTemplate = false;
        while (attributes.next()) {
            if (attributes.type() == XFRMA_MARK) {
                mark = XfrmMark.v(memory, attributes.structure(XfrmMark.SIZE));
            } else if (attributes.type() == XFRMA_TMPL) {
                long template = attributes.structure(XfrmUserTmpl.SIZE);
                spi = XfrmId.spi(memory, template + XfrmUserTmpl.ID_OFFSET);
                requestId = XfrmUserTmpl.reqid(memory, template);
                hasTemplate = true;
            }
        }
        if (!hasTemplate || XfrmUserpolicyInfo.dir(memory, info) != XFRM_POLICY_OUT) {
            return null;
        }
        long selector = info + XfrmUserpolicyInfo.SEL_OFFSET;
        int family = XfrmSelector.family(memory, selector);
        return new SecurityPolicy(
                XfrmAddress.get(memory, selector + XfrmSelector.SADDR_OFFSET, family),
                XfrmAddress.get(memory, selector + XfrmSelector.DADDR_OFFSET, family),
                mark,
                spi,
                requestId);
    }

    @Override
    public void close() {
        socket.close();
    }
}
