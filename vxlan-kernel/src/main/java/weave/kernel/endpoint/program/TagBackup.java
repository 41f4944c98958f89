package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_hash_recalc;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_set_hash;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_set_hash_invalid;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;

import weave.kernel.endpoint.maps.ContextOffsets;
import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * Protects the tags of {@link BridgeExit} and {@link HostOrigin} from other programs at the same
 * hook. When a later one accepts a frame, the kernel overwrites {@code tc_index}: at TCX with the
 * frame's {@code tc_classid}, and after a tc filter with that filter's class.
 *
 * <p>So every program copies the tag to {@code tc_classid}. Against filters, a container's tag also
 * travels in the upper half of {@code priority} until the next endpoint program; a veth has just
 * reset that field, and its low bits, which select a qdisc's band, stay 0.
 *
 * <p>The host's tag cannot travel there, because any socket can choose its priority. Instead, the
 * frame's {@code hash} becomes the kernel's flow hash XOR the tag. No sender knows the key of that
 * hash, and flooded copies keep it.
 */
final class TagBackup {
    private static final Location PRIORITY = ProgramWriter.context(SkBuff.PRIORITY_OFFSET);
    private static final Location HASH = ProgramWriter.context(SkBuff.HASH_OFFSET);
    private static final Location TAG = ProgramWriter.context(SkBuff.TC_INDEX_OFFSET);

    private TagBackup() {}

    /** For every frame that is passed on. */
    static void keepAtTcx(Pipeline pipeline) {
        pipeline.copy(ProgramWriter.context(SkBuff.TC_CLASSID_OFFSET), TAG);
    }

    /** At a container's port, for a frame that has got its tag. */
    static void save(Pipeline pipeline) {
        if (pipeline.hasPolicy) {
            pipeline.setContext(
                    SkBuff.PRIORITY_OFFSET, BridgeExit.tagValue(pipeline.maps) << Short.SIZE);
        }
    }

    /** At every other hook: moves the backup to the frame's tag. */
    static void restore(Pipeline pipeline, ContextOffsets offsets) {
        if (pipeline.hasPolicy && pipeline.hook != ProgramHook.FROM_CONTAINER) {
            restore(pipeline, offsets, BridgeExit.tagValue(pipeline.maps));
            pipeline.maps
                    .previousTable()
                    .ifPresent(table -> restore(pipeline, offsets, BridgeExit.tagValue(table)));
        }
    }

    private static void restore(Pipeline pipeline, ContextOffsets offsets, int value) {
        Label atPort = new Label("backup ends here");
        Label done = new Label("tag restored");
        Location tag = ProgramWriter.context(offsets.tag());
        pipeline.jumpIf(PRIORITY, NOT_EQUAL, value << Short.SIZE, done);
        if (pipeline.hook == ProgramHook.BRIDGE_EXIT) {
            pipeline.jumpUnlessAtBridgeDevice(atPort);
            // After DNAT a container's frame can enter by the bridge device, and goes on to a port.
            // Without an arrival interface, the priority is the choice of some socket.
            Label bridged = new Label("enters the bridge again");
            pipeline.jumpIf(ProgramWriter.context(offsets.arrival()), NOT_EQUAL, 0, bridged);
            pipeline.setContext(SkBuff.PRIORITY_OFFSET, 0);
            pipeline.asm.jump(done).label(bridged).mov(R1, value).store(tag, R1).jump(done);
        }
        pipeline.asm.label(atPort);
        pipeline.setContext(SkBuff.PRIORITY_OFFSET, 0);
        pipeline.jumpIf(tag, EQUAL, PortHandover.DIRECT, done);
        pipeline.asm.mov(R1, value).store(tag, R1).label(done);
    }

    /**
     * At the bridge device, after {@link HostOrigin#tag}. A frame without a tag gets the plain flow
     * hash, so that its socket's random hash cannot pass for a backup.
     */
    static void saveHostTag(Pipeline pipeline, Location arrival) {
        Label done = new Label("host's tag saved");
        pipeline.jumpIf(arrival, NOT_EQUAL, 0, done);
        computeFlowHash(pipeline);
        pipeline.asm.load(R2, TAG).xor32(R2, R0).mov(R1, R6).call(BPF_FUNC_set_hash).label(done);
    }

    /** At a container's port: continues if the frame has no such backup. Changes R7 and R8. */
    static void restoreHostTag(Pipeline pipeline, Label restored) {
        Label found = new Label("host's tag found");
        Label absent = new Label("no backup of the host's tag");
        pipeline.asm.load(R7, HASH).jumpIf(R7, EQUAL, 0, absent);
        computeFlowHash(pipeline);
        // The hash stays as it was, because it may be a connection's slot.
        pipeline.asm.mov(R8, R0).xor32(R8, R7).mov(R1, R6).mov(R2, R7).call(BPF_FUNC_set_hash);
        pipeline.asm
                .jumpIf32(R8, EQUAL, HostOrigin.socketTag(pipeline.maps), found)
                .jumpIf32(R8, NOT_EQUAL, HostOrigin.stackTag(pipeline.maps), absent)
                .label(found)
                .store(TAG, R8)
                .jump(restored)
                .label(absent);
    }

    /** Leaves the hash of the frame's addresses and ports in R0. */
    private static void computeFlowHash(Pipeline pipeline) {
        pipeline.asm.mov(R1, R6).call(BPF_FUNC_set_hash_invalid);
        pipeline.asm.mov(R1, R6).call(BPF_FUNC_get_hash_recalc);
    }
}
