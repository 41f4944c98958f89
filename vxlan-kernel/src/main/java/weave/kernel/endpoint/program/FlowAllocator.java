package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_NOEXIST;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;

import java.util.List;
import weave.kernel.endpoint.maps.FlowLayouts;
import weave.kernel.endpoint.maps.FlowLayouts.CountKey;
import weave.kernel.endpoint.maps.FlowLayouts.Counts;
import weave.kernel.endpoint.maps.FlowLayouts.Quota;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * Finds or adds the entry of a flow. Quotas keep a scan from filling the table: beyond them its
 * packets are summed in one entry for the peer, and then in one for the container's port.
 */
final class FlowAllocator {
    /** In one interval, for one container, direction and peer. */
    static final int PER_PEER = 64;

    /** In one interval, for one container and direction. */
    static final int PER_PORT = 2048;

    /** The same once the table is half full. */
    private static final int PER_PORT_WHEN_SCARCE = 128;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Location key;
    private final Location index;
    private final Location tag;
    private final Label found = new Label("flow found");
    private final Label lost = new Label("flow table is full");

    private FlowAllocator(Pipeline pipeline, Location key) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.key = key;
        this.index = pipeline.stack.allocate(Integer.BYTES);
        this.tag = pipeline.stack.allocate(Integer.BYTES);
    }

    /**
     * R7 then points to the flow's {@link Counts}. Changes R8, and the key if a quota is used up.
     */
    static void find(Pipeline pipeline, Location key, Label noRoom) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new FlowAllocator(pipeline, key).find(noRoom);
        }
    }

    private void find(Label noRoom) {
        jumpIfPresent();
        pipeline.mergeStates(key);
        applyPeerQuota();
        applyPortQuota();
        insert();
        asm.label(lost);
        countLost(pipeline);
        asm.jump(noRoom).label(found).mov(R7, R0);
    }

    private void jumpIfPresent() {
        Label absent = new Label("no such flow");
        pipeline.lookUp(Table.FLOW_COUNTS, key, absent);
        asm.jump(found).label(absent);
    }

    /** R7 then points to the peer's quota. */
    private void applyPeerQuota() {
        Label within = new Label("within the peer's quota");
        hashPort();
        pipeline.hashAddress(key.get(CountKey.PEER));
        findHashedQuota(0);
        asm.mov(R7, R0);
        pipeline.jumpIf(Quota.USED.at(R7), LESS, PER_PEER, within);
        widen(CountKey.MANY_PORTS);
        asm.label(within);
    }

    /** R8 then points to the port's quota. */
    private void applyPortQuota() {
        Label within = new Label("within the port's quota");
        Label beyond = new Label("beyond the port's quota");
        hashPort();
        findHashedQuota(FlowLayouts.HASHED_QUOTAS);
        asm.mov(R8, R0);
        pipeline.jumpIf(Quota.USED.at(R8), LESS, PER_PORT_WHEN_SCARCE, within);
        asm.jumpIf32(R1, GREATER_OR_EQUAL, PER_PORT, beyond);
        findTableQuota();
        pipeline.jumpIf(Quota.USED.at(R0), LESS, FlowLayouts.ENTRIES / 2, within);
        asm.label(beyond);
        pipeline.clear(key.get(CountKey.PEER));
        widen(CountKey.MANY_PORTS | CountKey.MANY_PEERS);
        asm.label(within);
    }

    private void widen(int flags) {
        List.of(CountKey.FRONTEND, CountKey.PORTS, CountKey.PROTOCOL)
                .forEach(field -> pipeline.clear(key.get(field)));
        pipeline.setBits(key.get(CountKey.FLAGS), flags);
        jumpIfPresent();
    }

    private void insert() {
        findTableQuota();
        asm.mov(R1, 1);
        List.of(R0, R7, R8).forEach(quota -> asm.atomicAdd32(quota, Quota.USED.offset(), R1));
        Location zero = pipeline.stack.allocate(Counts.LAYOUT);
        pipeline.clear(zero);
        pipeline.update(Table.FLOW_COUNTS, key, zero, BPF_NOEXIST);
        jumpIfPresent();
    }

    /** R2 is then a hash of the container's port and the direction. */
    private void hashPort() {
        asm.load(R2, key.get(CountKey.IFINDEX))
                .shiftLeft(R2, 2)
                .load(R1, key.get(CountKey.OPENER))
                .add32(R2, R1)
                .mul32(R2, ProgramWriter.GOLDEN_RATIO);
    }

    /** Owners whose hashes collide reset each other's quota, so neither is limited by the other. */
    private void findHashedQuota(int first) {
        asm.mov(R1, R2)
                .shiftRight32(R1, Integer.numberOfLeadingZeros(FlowLayouts.HASHED_QUOTAS - 1))
                .add(R1, first)
                .store(index, R1);
        findQuota();
    }

    private void findTableQuota() {
        asm.mov(R2, 0).store(index, FlowLayouts.TABLE_QUOTA);
        findQuota();
    }

    /** R2 is the owner's hash; R0 then points to its quota in this interval. */
    private void findQuota() {
        Label current = new Label("quota is current");
        loadInterval(pipeline);
        asm.xor(R2, R1).store(tag, R2);
        pipeline.lookUp(Table.FLOW_QUOTAS, index, lost);
        asm.load(R1, tag).load(R2, Quota.TAG.at(R0)).jumpIf32(R1, EQUAL, R2, current);
        asm.store(Quota.TAG.at(R0), R1).store(Quota.USED.at(R0), 0).label(current);
    }

    /** Counts a packet that belongs to no flow, because a table is full. */
    static void countLost(Pipeline pipeline) {
        if (!pipeline.countsFlows) {
            return;
        }
        Label done = new Label("lost packet counted");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location index = pipeline.stack.allocate(Integer.BYTES);
            pipeline.asm.store(index, FlowLayouts.LOST_PACKETS);
            pipeline.lookUp(Table.FLOW_QUOTAS, index, done);
        }
        pipeline.asm.mov(R1, 1).atomicAdd32(R0, Quota.USED.offset(), R1).label(done);
    }

    /** R1 is then the number of the current interval. */
    static void loadInterval(Pipeline pipeline) {
        pipeline.asm
                .loadMapValue(R1, pipeline.maps.of(Table.FLOW_CLOCK), 0)
                .load(R1, Scalar.VALUE.at(R1));
    }
}
