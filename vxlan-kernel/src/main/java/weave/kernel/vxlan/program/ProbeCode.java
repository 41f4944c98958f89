package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_store_bytes;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;

import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.LostEntries;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code for a {@link ProbeFrame}. It runs only where a program has no entry for a frame, so
 * container traffic does not pay for it. It expects the context in R6.
 */
final class ProbeCode {
    /** The offset of a response's short id for {@link #whileRunning}. */
    private static final int REQUESTER = SkBuff.CB_OFFSET;

    private ProbeCode() {}

    /** Jumps unless the frame at {@code offset} is a probe. Changes R0 to R5. */
    static void recognise(DatapathWriter out, int offset, String other) {
        out.asm
                .mov(R2, offset)
                .loadPacketBytes(R6, out.probe)
                .jumpIf(R0, NOT_EQUAL, 0, other)
                .load(R1, out.probe.slice(0, Long.BYTES))
                .load(R2, out.probe.slice(Long.BYTES, Long.BYTES))
                .or(R1, R2)
                .load(R2, out.probe.slice(ProbeFrame.HEARTBEAT_LENGTH, Short.BYTES))
                .or(R1, R2)
                .jumpIf(R1, NOT_EQUAL, 0, other)
                .load(R1, out.probe.slice(ProbeFrame.MAGIC, Integer.BYTES))
                .jumpIf32(R1, NOT_EQUAL, network32(ProbeFrame.MAGIC_VALUE), other);
    }

    /** After {@link #recognise}: loads the short id of the peer that a request is for. */
    static void loadTarget(DatapathWriter out, Register shortId) {
        out.asm
                .load(shortId, out.probe.slice(ProbeFrame.SHORT_ID, Short.BYTES))
                .bigEndian16(shortId);
    }

    /** After {@link #recognise}: loads the path that the probe is to take. */
    static void loadPath(DatapathWriter out, Register path) {
        out.asm.load(path, out.probe.slice(ProbeFrame.PATH, 1));
    }

    /** After {@link #recognise}: loads whether it is a request or a response. */
    static void loadKind(DatapathWriter out, Register kind) {
        out.asm.load(kind, out.probe.slice(ProbeFrame.KIND, 1));
    }

    /** After {@link #recognise}: loads the token. */
    static void loadToken(DatapathWriter out, Register token) {
        out.asm.load(token, out.probe.slice(ProbeFrame.TOKEN, Integer.BYTES)).bigEndian32(token);
    }

    /**
     * Responds to a request or records a response, and ends the program. Jumps to {@code other} for
     * a frame that is no probe. Expects the sender's short id in R8, and a label "drop".
     */
    static void receive(DatapathWriter out, LifeSign daemon, int keyLength, String other) {
        recognise(out, 0, other);
        loadKind(out, R1);
        out.asm
                .jumpIf(R1, EQUAL, ProbeFrame.REQUEST, "probe request")
                .jumpIf(R1, NOT_EQUAL, ProbeFrame.RESPONSE, "drop");
        record(out);
        out.asm
                .label("probe request")
                .loadMapValue(R7, out.maps.host(), 0)
                .load64(R1, R7, DatapathMaps.HOST_NAME)
                .bigEndian64(R1)
                .store(out.probe.slice(ProbeFrame.NAME, Long.BYTES), R1)
                .store(out.probe.slice(ProbeFrame.KIND, 1), ProbeFrame.RESPONSE)
                .store(out.probe.slice(ProbeFrame.STATE, 1), ProbeFrame.RUNNING);
        writeBack(out);
        out.asm.store32(R6, REQUESTER, R8);
        daemon.whileAlive(out.asm, R6, LifeSign.PROBE_RESPONSE);
        out.asm
                .load32(R1, R7, DatapathMaps.HOST_STATE)
                .store(out.probe.slice(ProbeFrame.STATE, 1), R1);
        writeBack(out);
        respond(out, keyLength);
    }

    /**
     * For a frame from the unknown peer in R8: records a response if that peer is suspended, and
     * jumps to "drop" in any case.
     */
    static void receiveFromSuspended(DatapathWriter out) {
        out.element(out.maps.lost(), R8, "drop");
        out.asm.load32(R1, R0, LostEntries.HOP).jumpIf(R1, EQUAL, 0, "drop");
        recognise(out, 0, "drop");
        loadKind(out, R1);
        out.asm.jumpIf(R1, NOT_EQUAL, ProbeFrame.RESPONSE, "drop");
        record(out);
    }

    /** The program that sends a response as it is, because a daemon runs. */
    static BpfCode whileRunning(DatapathMaps maps, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm.mov(R6, R1).load32(R8, R6, REQUESTER);
        respond(out, keyLength);
        return asm.label("drop").mov(R0, TC_ACT_SHOT).exit().assemble();
    }

    /** The token is written last: user space takes it as the sign of a new response. */
    private static void record(DatapathWriter out) {
        out.element(out.maps.probes(), R8, "drop");
        out.asm
                .load(R1, out.probe.slice(ProbeFrame.NAME, Long.BYTES))
                .bigEndian64(R1)
                .store64(R0, DatapathMaps.PROBE_NAME, R1)
                .load(R1, out.probe.slice(ProbeFrame.STATE, 1))
                .store32(R0, DatapathMaps.PROBE_STATE, R1);
        loadToken(out, R1);
        out.asm.store32(R0, DatapathMaps.PROBE_TOKEN, R1).jump("drop");
    }

    private static void writeBack(DatapathWriter out) {
        out.asm
                .mov(R1, R6)
                .mov(R2, 0)
                .address(R3, out.probe)
                .mov(R4, ProbeFrame.HEADER_LENGTH)
                .mov(R5, BpfConstants.BPF_F_RECOMPUTE_CSUM)
                .call(BPF_FUNC_skb_store_bytes)
                .jumpIf(R0, NOT_EQUAL, 0, "drop");
    }

    /** A connected neighbour gets its response directly, even while frames to it are relayed. */
    private static void respond(DatapathWriter out, int keyLength) {
        out.element(out.maps.probed(), R8, "by route");
        out.asm.load32(R9, R0, 0).jumpIf(R9, EQUAL, 0, "by route");
        out.element(out.maps.neighbours(), R9, "drop");
        out.asm.mov(R9, R0).jump("respond").label("by route");
        out.findNextHop(R8, "drop");
        Snippets.tunnelIdTo(out.asm.label("respond"), out.maps, R8, R8);
        out.send(R9, R8, keyLength, "drop");
    }
}
