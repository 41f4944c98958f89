package weave.tools.cli.capture;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_HASH;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SOCKET_FILTER;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R10;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.socket.PacketConstants.PACKET_OUTGOING;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.SkBuff;

/**
 * A BPF socket filter that drops frames that are not entering the switch, which on a busy host are
 * the majority. Frames received on an unclassified interface pass, so that none from a new
 * container is missed. The kernel removes the filter with the socket.
 */
final class InterfaceFilter implements AutoCloseable {
    private static final int LINKS_MAX = 1 << 16;
    private static final int RECEIVED = 1;
    private static final int SENT = 2;
    private static final int KEY = -8;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment index = arena.allocate(JAVA_INT);
    private final MemorySegment directions = arena.allocate(JAVA_INT);
    private final BpfMap links =
            BpfMap.create(
                    "weave_capture", BPF_MAP_TYPE_HASH, Integer.BYTES, Integer.BYTES, LINKS_MAX);
    private final BpfProgram program;

    /**
     * @param length the snapshot length in bytes
     */
    InterfaceFilter(int length) {
        BpfAssembler asm = new BpfAssembler();
        asm.mov(R6, R1)
                .load32(R7, R6, SkBuff.PKT_TYPE_OFFSET)
                .load32(R2, R6, SkBuff.IFINDEX_OFFSET)
                .store32(R10, KEY, R2)
                .loadMap(R1, links)
                .mov(R2, R10)
                .add(R2, KEY)
                .call(BPF_FUNC_map_lookup_elem)
                .mov(R2, RECEIVED)
                .jumpIf(R7, NOT_EQUAL, PACKET_OUTGOING, "known")
                .mov(R2, SENT)
                .label("known")
                .mov(R1, RECEIVED)
                .jumpIf(R0, EQUAL, 0, "match")
                .load32(R1, R0, 0)
                .label("match")
                .and(R1, R2)
                .mov(R0, 0)
                .jumpIf(R1, EQUAL, 0, "end")
                .mov(R0, length)
                .label("end")
                .exit();
        program = BpfProgram.load("weave_capture", BPF_PROG_TYPE_SOCKET_FILTER, asm.assemble());
    }

    int fd() {
        return program.fd();
    }

    /** Sets the role of an interface. */
    void set(int link, InterfaceRole role) {
        index.set(JAVA_INT, 0, link);
        directions.set(JAVA_INT, 0, (role.isReceived ? RECEIVED : 0) | (role.isSent ? SENT : 0));
        links.update(index, directions);
    }

    void remove(int link) {
        index.set(JAVA_INT, 0, link);
        links.delete(index);
    }

    @Override
    public void close() {
        program.close();
        links.close();
        arena.close();
    }
}
