package weave.kernel.policy;

import static weave.linux.bpf.BpfConstants.BPF_NOEXIST;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_prandom_u32;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_delete_elem;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_GREATER;
import static weave.linux.bpf.Condition.SIGNED_LESS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.policy.PolicyLayouts.Scalar;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * Stores entries in the connection table, and makes room for them without help from user space.
 *
 * <p>Each entry owns one element of a slot array, which holds its key. To add an entry, the program
 * samples random slots. It takes the first that is unused, or whose entry has expired or is closed.
 * If all sampled entries are live, it evicts the one whose initiator holds most entries, provided
 * that this is at least as many as its own initiator holds, and more than {@link #GUARANTEED}. A
 * flood therefore replaces only its own entries.
 *
 * <p>No lock is needed: the CPU whose deletion of an entry succeeds owns that entry's slot.
 */
final class ConnectionAllocator {
    static final int SLOTS = 1 << 18;

    /** One half is for local initiators by port, the other for remote ones by address. */
    static final int ACCOUNTS = 1 << 16;

    /** An initiator with no more entries than this never loses a live one. */
    static final int GUARANTEED = 1024;

    /** With 75 % of the slots live, one insertion in 10,000 finds no free one. */
    private static final int SAMPLES = 32;

    private static final int REMOTE_ACCOUNTS = ACCOUNTS / 2;

    private static final int NO_SLOT = -1;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Location key;
    private final Location draft;
    private final Location slot;
    private final Location account;
    private final Location victim;

    /** How many entries the victim's initiator holds. */
    private final Location victimLoad;

    private ConnectionAllocator(Pipeline pipeline, Location key, Location draft) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.key = key;
        this.draft = draft;
        this.slot = draft.get(Connection.SLOT);
        this.account = pipeline.stack.allocate(Integer.BYTES);
        this.victim = pipeline.stack.allocate(Integer.BYTES);
        this.victimLoad = pipeline.stack.allocate(Integer.BYTES);
    }

    /**
     * Adds or replaces an entry; R9 then points to it. Sets the draft's slot and account. Changes
     * R7 and R8.
     */
    static void store(Pipeline pipeline, Location key, Location draft, Label noRoom) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new ConnectionAllocator(pipeline, key, draft).store(noRoom);
        }
    }

    private void store(Label noRoom) {
        Label absent = new Label("no entry to replace");
        Label inserted = new Label("inserted");
        Label stored = new Label("stored");
        chooseAccount();
        pipeline.lookUp(Table.CONNECTIONS, key, absent);
        asm.mov(R9, R0);
        pipeline.copy(slot, Connection.SLOT.at(R9));
        charge(Connection.ACCOUNT.at(R9), -1);
        pipeline.copy(Connection.LAYOUT.at(R9), draft);
        charge(draft.get(Connection.ACCOUNT), 1);
        asm.jump(stored).label(absent);
        pipeline.mergeStates();
        pipeline.mergeStates(key);
        pipeline.mergeStates(draft);
        claimSlot(noRoom);
        pipeline.copy(ConnectionKey.LAYOUT.at(R7), key);
        pipeline.update(Table.CONNECTIONS, key, draft, BPF_NOEXIST);
        Label find = new Label("find the new entry");
        // Another CPU may have added the same key; its entry then serves.
        asm.jumpIf(R0, EQUAL, 0, inserted)
                .store(ConnectionKey.IFINDEX.at(R7), 0)
                .jump(find)
                .label(inserted);
        charge(draft.get(Connection.ACCOUNT), 1);
        asm.label(find);
        pipeline.lookUp(Table.CONNECTIONS, key, noRoom);
        asm.mov(R9, R0).label(stored);
    }

    /** Charging the initiator keeps a flood at a container from evicting that one's connections. */
    private void chooseAccount() {
        Label chosen = new Label("account chosen");
        asm.load(R2, key.get(ConnectionKey.IFINDEX)).and(R2, REMOTE_ACCOUNTS - 1);
        pipeline.jumpIf(
                draft.get(Connection.OPENER), EQUAL, Connection.OPENED_BY_CONTAINER, chosen);
        asm.mov(R2, 0);
        pipeline.hashAddress(draft.get(Connection.PEER));
        asm.shiftRight32(R2, Integer.numberOfLeadingZeros(REMOTE_ACCOUNTS - 1))
                .or(R2, REMOTE_ACCOUNTS)
                .label(chosen)
                .store(draft.get(Connection.ACCOUNT), R2);
    }

    /** R0 then points to the number of entries of an account. */
    private void findAccount(Location number, Label missing) {
        asm.load(R1, number).store(account, R1);
        pipeline.lookUp(Table.ACCOUNTS, account, missing);
    }

    private void charge(Location number, int entries) {
        Label done = new Label("charged");
        findAccount(number, done);
        asm.mov(R1, entries).atomicAdd32(R0, Scalar.VALUE.offset(), R1).label(done);
    }

    /** Sets the draft's slot; R7 then points to it. R8 counts the samples. */
    private void claimSlot(Label noRoom) {
        Label sample = new Label("sample");
        Label next = new Label("next sample");
        Label evict = new Label("evict");
        Label claimed = new Label("slot claimed");
        startSearch(noRoom);
        asm.mov(R8, 0).label(sample).call(BPF_FUNC_get_prandom_u32).and(R0, SLOTS - 1);
        asm.store(slot, R0);
        findOwner(claimed, next);
        pipeline.jumpIfExpired(evict);
        weigh(evict, next);
        asm.label(next).add(R8, 1).jumpIf(R8, LESS, SAMPLES, sample);
        pipeline.jumpIf(victim, EQUAL, NO_SLOT, noRoom);
        pipeline.copy(slot, victim);
        findOwner(claimed, noRoom);
        asm.label(evict);
        pipeline.copy(victim.slice(0, Short.BYTES), Connection.ACCOUNT.at(R9));
        asm.loadMap(R1, pipeline.maps.of(Table.CONNECTIONS))
                .mov(R2, R7)
                .call(BPF_FUNC_map_delete_elem)
                .jumpIf(R0, NOT_EQUAL, 0, noRoom);
        charge(victim.slice(0, Short.BYTES), -1);
        asm.label(claimed);
    }

    private void startSearch(Label noRoom) {
        Label heavy = new Label("own account exceeds the guarantee");
        findAccount(draft.get(Connection.ACCOUNT), noRoom);
        pipeline.jumpIf(Scalar.VALUE.at(R0), SIGNED_GREATER, GUARANTEED, heavy);
        asm.mov(R1, GUARANTEED + 1).label(heavy).store(victimLoad, R1).store(victim, NO_SLOT);
    }

    /** R7 then points to the draft's slot, and R9 to the entry that owns it. */
    private void findOwner(Label unused, Label busy) {
        pipeline.lookUp(Table.SLOTS, slot, busy);
        asm.mov(R7, R0);
        pipeline.jumpIf(ConnectionKey.IFINDEX.at(R7), EQUAL, 0, unused);
        pipeline.lookUp(Table.CONNECTIONS, ConnectionKey.LAYOUT.at(R7), busy);
        asm.mov(R9, R0);
        pipeline.jumpIfDifferent(Connection.SLOT.at(R9), slot, busy);
    }

    /** An entry that has closed within this tick may still await its last ACK, so it is second. */
    private void weigh(Label evict, Label next) {
        Label closed = new Label("closed");
        Label better = new Label("better victim");
        Connection.jumpIfClosed(asm, closed);
        findAccount(Connection.ACCOUNT.at(R9), next);
        asm.load(R1, Scalar.VALUE.at(R0))
                .load(R2, victimLoad)
                .jumpIf32(R1, SIGNED_LESS, R2, next)
                .jump(better)
                .label(closed)
                .load(R1, pipeline.now)
                .add32(R1, Connection.TRANSIENT_TIMEOUT)
                .load(R2, Connection.EXPIRES.at(R9))
                .jumpIf32(R2, LESS, R1, evict)
                .mov(R1, Integer.MAX_VALUE)
                .label(better)
                .store(victimLoad, R1);
        pipeline.copy(victim, slot);
    }
}
