package weave.kernel.xfrm;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static weave.linux.socket.SocketConstants.IPPROTO_ESP;
import static weave.linux.socket.SocketConstants.IPPROTO_UDP;
import static weave.linux.xfrm.XfrmConstants.XFRMA_ALG_AEAD;
import static weave.linux.xfrm.XfrmConstants.XFRMA_MARK;
import static weave.linux.xfrm.XfrmConstants.XFRMA_REPLAY_ESN_VAL;
import static weave.linux.xfrm.XfrmConstants.XFRMA_SET_MARK;
import static weave.linux.xfrm.XfrmConstants.XFRMA_SET_MARK_MASK;
import static weave.linux.xfrm.XfrmConstants.XFRMA_SRCADDR;
import static weave.linux.xfrm.XfrmConstants.XFRMA_TMPL;
import static weave.linux.xfrm.XfrmConstants.XFRM_AE_RVAL;
import static weave.linux.xfrm.XfrmConstants.XFRM_MODE_TRANSPORT;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_ALLOCSPI;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_DELPOLICY;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_DELSA;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_GETAE;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_GETPOLICY;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_GETSA;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_NEWSA;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_UPDPOLICY;
import static weave.linux.xfrm.XfrmConstants.XFRM_MSG_UPDSA;
import static weave.linux.xfrm.XfrmConstants.XFRM_POLICY_ALLOW;
import static weave.linux.xfrm.XfrmConstants.XFRM_POLICY_OUT;
import static weave.linux.xfrm.XfrmConstants.XFRM_STATE_ESN;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import weave.kernel.netlink.RequestWriter;
import weave.linux.xfrm.XfrmAeventId;
import weave.linux.xfrm.XfrmAlgoAead;
import weave.linux.xfrm.XfrmId;
import weave.linux.xfrm.XfrmLifetimeCfg;
import weave.linux.xfrm.XfrmMark;
import weave.linux.xfrm.XfrmReplayStateEsn;
import weave.linux.xfrm.XfrmSelector;
import weave.linux.xfrm.XfrmUserTmpl;
import weave.linux.xfrm.XfrmUserpolicyId;
import weave.linux.xfrm.XfrmUserpolicyInfo;
import weave.linux.xfrm.XfrmUsersaId;
import weave.linux.xfrm.XfrmUsersaInfo;
import weave.linux.xfrm.XfrmUserspiInfo;

/**
 * The netlink requests that {@link Xfrm} sends to the kernel. They are the same as those of {@code
 * ip xfrm}, byte for byte.
 */
final class Requests {
    private static final byte[] ALGORITHM = "rfc4106(gcm(aes))".getBytes(StandardCharsets.US_ASCII);
    private static final int TAG_BITS = 128;
    private static final int REPLAY_WINDOW = 256;
    private static final int SPI_MIN = 0x100;
    private static final long NO_LIMIT = -1;

    /** Allows every algorithm: the association determines it anyway. */
    private static final int ALL = -1;

    private Requests() {}

    static RequestWriter allocateSpi(InetAddress source, InetAddress destination, int requestId) {
        RequestWriter request = new RequestWriter(XFRM_MSG_ALLOCSPI, 0);
        MemorySegment memory = request.memory();
        long body = request.body(XfrmUserspiInfo.SIZE);
        long info = body + XfrmUserspiInfo.INFO_OFFSET;
        describe(memory, info, new SecurityAssociation(source, destination, 0, requestId));
        XfrmUserspiInfo.min(memory, body, SPI_MIN);
        XfrmUserspiInfo.max(memory, body, -1);
        return request;
    }

    static RequestWriter add(SecurityAssociation association, byte[] key) {
        RequestWriter request = new RequestWriter(XFRM_MSG_NEWSA, 0).secret();
        associate(request, association, key);
        return request;
    }

    /**
     * ESP does not authenticate the outer source address, so the selector refuses any but the
     * association's.
     */
    static RequestWriter update(SecurityAssociation association, byte[] key, int mark) {
        RequestWriter request = new RequestWriter(XFRM_MSG_UPDSA, 0).secret();
        long selector = associate(request, association, key) + XfrmUsersaInfo.SEL_OFFSET;
        select(request.memory(), selector, association.source(), association.destination());
        request.putInt(XFRMA_SET_MARK, mark);
        request.putInt(XFRMA_SET_MARK_MASK, mark);
        return request;
    }

    /**
     * @param request marked as secret, so that the key in it is overwritten once it is sent
     * @return the offset of the {@link XfrmUsersaInfo}
     */
    private static long associate(
            RequestWriter request, SecurityAssociation association, byte[] key) {
        MemorySegment memory = request.memory();
        long info = request.body(XfrmUsersaInfo.SIZE);
        describe(memory, info, association);
        XfrmUsersaInfo.flags(memory, info, XFRM_STATE_ESN);
        setNoLimits(memory, info + XfrmUsersaInfo.LFT_OFFSET);
        putAlgorithm(request, key);
        long replay = request.putStructure(XFRMA_REPLAY_ESN_VAL, XfrmReplayStateEsn.SIZE);
        XfrmReplayStateEsn.bmp_len(memory, replay, REPLAY_WINDOW / Integer.SIZE);
        XfrmReplayStateEsn.replay_window(memory, replay, REPLAY_WINDOW);
        return info;
    }

    static RequestWriter delete(SecurityAssociation association) {
        RequestWriter request = new RequestWriter(XFRM_MSG_DELSA, 0);
        MemorySegment memory = request.memory();
        name(memory, request.body(XfrmUsersaId.SIZE), association);
        XfrmAddress.put(
                memory,
                request.putStructure(XFRMA_SRCADDR, XfrmAddress.SIZE),
                association.source());
        return request;
    }

    static RequestWriter associations() {
        return new RequestWriter(XFRM_MSG_GETSA, 0);
    }

    /** Asks for the sequence numbers of an association. */
    static RequestWriter state(SecurityAssociation association) {
        RequestWriter request = new RequestWriter(XFRM_MSG_GETAE, 0);
        MemorySegment memory = request.memory();
        long body = request.body(XfrmAeventId.SIZE);
        name(memory, body + XfrmAeventId.SA_ID_OFFSET, association);
        XfrmAddress.put(memory, body + XfrmAeventId.SADDR_OFFSET, association.source());
        XfrmAeventId.flags(memory, body, XFRM_AE_RVAL);
        return request;
    }

    /** Makes a policy, or replaces the one with the same addresses and mark. */
    static RequestWriter replace(SecurityPolicy policy) {
        RequestWriter request = new RequestWriter(XFRM_MSG_UPDPOLICY, 0);
        MemorySegment memory = request.memory();
        long info = request.body(XfrmUserpolicyInfo.SIZE);
        select(memory, info + XfrmUserpolicyInfo.SEL_OFFSET, policy.source(), policy.destination());
        setNoLimits(memory, info + XfrmUserpolicyInfo.LFT_OFFSET);
        XfrmUserpolicyInfo.dir(memory, info, XFRM_POLICY_OUT);
        XfrmUserpolicyInfo.action(memory, info, XFRM_POLICY_ALLOW);
        long template = request.putStructure(XFRMA_TMPL, XfrmUserTmpl.SIZE);
        long id = template + XfrmUserTmpl.ID_OFFSET;
        XfrmAddress.put(memory, id + XfrmId.DADDR_OFFSET, policy.destination());
        XfrmId.spi(memory, id, policy.spi());
        XfrmId.proto(memory, id, IPPROTO_ESP);
        XfrmUserTmpl.family(memory, template, XfrmAddress.family(policy.destination()));
        XfrmAddress.put(memory, template + XfrmUserTmpl.SADDR_OFFSET, policy.source());
        XfrmUserTmpl.reqid(memory, template, policy.requestId());
        XfrmUserTmpl.mode(memory, template, XFRM_MODE_TRANSPORT);
        XfrmUserTmpl.aalgos(memory, template, ALL);
        XfrmUserTmpl.ealgos(memory, template, ALL);
        XfrmUserTmpl.calgos(memory, template, ALL);
        putMark(request, policy.mark());
        return request;
    }

    static RequestWriter delete(SecurityPolicy policy) {
        return about(XFRM_MSG_DELPOLICY, policy);
    }

    /** Asks for the policy with the addresses and mark of {@code policy}. */
    static RequestWriter find(SecurityPolicy policy) {
        return about(XFRM_MSG_GETPOLICY, policy);
    }

    static RequestWriter policies() {
        return new RequestWriter(XFRM_MSG_GETPOLICY, 0);
    }

    private static RequestWriter about(int type, SecurityPolicy policy) {
        RequestWriter request = new RequestWriter(type, 0);
        MemorySegment memory = request.memory();
        long id = request.body(XfrmUserpolicyId.SIZE);
        select(memory, id + XfrmUserpolicyId.SEL_OFFSET, policy.source(), policy.destination());
        XfrmUserpolicyId.dir(memory, id, XFRM_POLICY_OUT);
        putMark(request, policy.mark());
        return request;
    }

    private static void describe(MemorySegment memory, long info, SecurityAssociation association) {
        long id = info + XfrmUsersaInfo.ID_OFFSET;
        XfrmAddress.put(memory, id + XfrmId.DADDR_OFFSET, association.destination());
        XfrmId.spi(memory, id, association.spi());
        XfrmId.proto(memory, id, IPPROTO_ESP);
        XfrmAddress.put(memory, info + XfrmUsersaInfo.SADDR_OFFSET, association.source());
        XfrmUsersaInfo.reqid(memory, info, association.requestId());
        XfrmUsersaInfo.family(memory, info, XfrmAddress.family(association.destination()));
        XfrmUsersaInfo.mode(memory, info, XFRM_MODE_TRANSPORT);
    }

    private static void name(MemorySegment memory, long id, SecurityAssociation association) {
        XfrmAddress.put(memory, id + XfrmUsersaId.DADDR_OFFSET, association.destination());
        XfrmUsersaId.spi(memory, id, association.spi());
        XfrmUsersaId.family(memory, id, XfrmAddress.family(association.destination()));
        XfrmUsersaId.proto(memory, id, IPPROTO_ESP);
    }

    private static void select(
            MemorySegment memory, long selector, InetAddress source, InetAddress destination) {
        XfrmAddress.put(memory, selector + XfrmSelector.DADDR_OFFSET, destination);
        XfrmAddress.put(memory, selector + XfrmSelector.SADDR_OFFSET, source);
        XfrmSelector.family(memory, selector, XfrmAddress.family(destination));
        int hostBits = destination.getAddress().length * Byte.SIZE;
        XfrmSelector.prefixlen_d(memory, selector, hostBits);
        XfrmSelector.prefixlen_s(memory, selector, hostBits);
        XfrmSelector.proto(memory, selector, IPPROTO_UDP);
    }

    private static void setNoLimits(MemorySegment memory, long lifetime) {
        XfrmLifetimeCfg.soft_byte_limit(memory, lifetime, NO_LIMIT);
        XfrmLifetimeCfg.hard_byte_limit(memory, lifetime, NO_LIMIT);
        XfrmLifetimeCfg.soft_packet_limit(memory, lifetime, NO_LIMIT);
        XfrmLifetimeCfg.hard_packet_limit(memory, lifetime, NO_LIMIT);
    }

    private static void putAlgorithm(RequestWriter request, byte[] key) {
        MemorySegment memory = request.memory();
        long algorithm = request.putStructure(XFRMA_ALG_AEAD, XfrmAlgoAead.SIZE + key.length);
        MemorySegment.copy(ALGORITHM, 0, memory, JAVA_BYTE, algorithm, ALGORITHM.length);
        XfrmAlgoAead.alg_key_len(memory, algorithm, key.length * Byte.SIZE);
        XfrmAlgoAead.alg_icv_len(memory, algorithm, TAG_BITS);
        MemorySegment.copy(key, 0, memory, JAVA_BYTE, algorithm + XfrmAlgoAead.SIZE, key.length);
    }

    private static void putMark(RequestWriter request, int bits) {
        long mark = request.putStructure(XFRMA_MARK, XfrmMark.SIZE);
        XfrmMark.v(request.memory(), mark, bits);
        XfrmMark.m(request.memory(), mark, bits);
    }
}
