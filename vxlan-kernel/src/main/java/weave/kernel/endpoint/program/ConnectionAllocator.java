package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_NOEXIST;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_prandom_u32;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_delete_elem;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_GREATER;
import static weave.linux.bpf.Condition.SIGNED_GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_LESS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * Stores entries in the connection table, and makes room for them without help from user space.
 *
 * <p>Each entry owns one element of a slot array, which holds its key. To add an entry, the program
 * samples random slots. It takes the first that is unused, or whose entry has expired or is closed.
 * Otherwise it evicts, in this order:
 *
 * <ol>
 *   <li>the oldest UDP exchange that was answered and that netfilter does not follow, or any entry
 *       that is not established and that conntrack would have forgotten;
 *   <li>a connection that has closed within this tick, and may still await its last ACK;
 *   <li>another entry that is not established, and is idle or answered, of the initiator with most
 *       entries, if that has at least as many as the new entry's.
 * </ol>
 *
 * <p>An established connection is never evicted, so admission keeps the table fair: an initiator
 * with n entries may not use the last n / 2 slots. The heaviest is thus refused first, and later
 * samples concentrate on the end of an initiator's slots, where the heavier ones have left room.
 * Past that end it may only replace its own entries, which it stored while it had fewer.
 *
 * <p>No lock is needed: the CPU whose deletion of an entry succeeds owns that entry's slot.
 */
final class ConnectionAllocator {
    private static final int SAMPLES = 32;

    /** After this many samples, a finished exchange is evicted instead of searching further. */
    private static final int SAMPLES_FOR_EXCHANGE = 8;

    /** The sampled range halves after every four samples. */
    private static final int SAMPLES_PER_RANGE_BITS = 2;

    private static final int REMOTE_ACCOUNTS = Connection.ACCOUNTS / 2;

    /** Scores of victims. Below them, an entry's score is the load of its initiator. */
    private static final int JUST_CLOSED = 1 << 28;

    private static final int FINISHED = 1 << 29;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Location key;
    private final Location draft;
    private final Location slot;
    private final Location account;

    /** How many slots the new entry's initiator may use. */
    private final Location limit;

    private final Location victim;

    /** The least score that the next victim needs. */
    private final Location score;

    private ConnectionAllocator(Pipeline pipeline, Location key, Location draft) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.key = key;
        this.draft = draft;
        this.slot = draft.get(Connection.SLOT);
        this.account = pipeline.stack.allocate(Integer.BYTES);
        this.limit = pipeline.stack.allocate(Integer.BYTES);
        this.victim = pipeline.stack.allocate(Integer.BYTES);
        this.score = pipeline.stack.allocate(Integer.BYTES);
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

    /** Charging the initiator keeps a flood at a container from crowding out that container. */
    private void chooseAccount() {
        Label byOpener = new Label("initiator is known");
        Label remote = new Label("remote initiator");
        Label chosen = new Label("account chosen");
        asm.load(R2, key.get(ConnectionKey.IFINDEX)).and(R2, REMOTE_ACCOUNTS - 1);
        // A refused connection must not come back at its server's expense, by a later packet.
        pipeline.jumpIf(key.get(ConnectionKey.PROTOCOL), NOT_EQUAL, PacketParser.TCP, byOpener);
        pipeline.jumpIfSet(
                draft.get(Connection.FLAGS), Connection.BEGUN | Connection.RESERVED, byOpener);
        pipeline.jumpIfSet(key.get(ConnectionKey.OWN_PORT), ConnectionKey.EPHEMERAL, chosen);
        asm.jump(remote).label(byOpener);
        pipeline.jumpIf(
                draft.get(Connection.OPENER), EQUAL, Connection.OPENED_BY_CONTAINER, chosen);
        asm.label(remote).mov(R2, 0);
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
        Label searched = new Label("search ended");
        Label evict = new Label("evict");
        Label unused = new Label("slot is unused");
        Label usable = new Label("initiator may use the slot");
        Label claimed = new Label("slot claimed");
        startSearch(noRoom);
        asm.mov(R8, 0).label(sample);
        pickSlot();
        findOwner(unused, next);
        jumpIfWithinLimit(usable);
        pipeline.jumpIfDifferent(Connection.ACCOUNT.at(R9), draft.get(Connection.ACCOUNT), next);
        asm.label(usable);
        pipeline.jumpIfExpired(evict);
        weigh(evict, next);
        asm.jump(next).label(unused);
        jumpIfWithinLimit(claimed);
        asm.label(next).add(R8, 1).jumpIf(R8, LESS, SAMPLES_FOR_EXCHANGE, sample);
        pipeline.jumpIf(score, GREATER, FINISHED + Connection.IDLE_TICKS, searched);
        asm.jumpIf(R8, LESS, SAMPLES, sample).label(searched);
        pipeline.copy(slot, victim);
        findOwner(claimed, noRoom);
        Connection.jumpIfClosed(asm, evict);
        Connection.jumpIfEstablished(asm, noRoom);
        recordEviction();
        asm.label(evict);
        pipeline.copy(victim.slice(0, Short.BYTES), Connection.ACCOUNT.at(R9));
        asm.loadMap(R1, pipeline.maps.of(Table.CONNECTIONS))
                .mov(R2, R7)
                .call(BPF_FUNC_map_delete_elem)
                .jumpIf(R0, NOT_EQUAL, 0, noRoom);
        charge(victim.slice(0, Short.BYTES), -1);
        asm.label(claimed);
    }

    /** The first victim is a slot that does not exist. Races can leave a load out of range. */
    private void startSearch(Label noRoom) {
        int slots = pipeline.maps.tableSize();
        Label inRange = new Label("load is in range");
        findAccount(draft.get(Connection.ACCOUNT), noRoom);
        asm.load(R1, Scalar.VALUE.at(R0))
                .jumpIf32(R1, LESS_OR_EQUAL, slots, inRange)
                .shiftRightSigned32(R1, Integer.SIZE - 1)
                .xor32(R1, -1)
                .and32(R1, slots)
                .label(inRange)
                .store(score, R1)
                .shiftRight32(R1, 1)
                .mov(R2, slots)
                .sub32(R2, R1)
                .store(limit, R2)
                .store(victim, slots);
        pipeline.mergeStates(score);
        pipeline.mergeStates(limit);
        pipeline.mergeStates(victim);
        pipeline.mergeStates(account);
        pipeline.clearFreeStack();
    }

    private void jumpIfWithinLimit(Label within) {
        asm.load(R1, slot).load(R2, limit).jumpIf32(R1, LESS, R2, within);
    }

    /** Every other sample is mirrored at the limit, if the table reaches that far. */
    private void pickSlot() {
        Label below = new Label("sample below the limit");
        Label picked = new Label("slot picked");
        asm.call(BPF_FUNC_get_prandom_u32)
                .load(R1, limit)
                .mov(R2, R8)
                .shiftRight(R2, SAMPLES_PER_RANGE_BITS)
                .mov(R3, R1)
                .shiftRight(R3, R2)
                .mod32(R0, R3)
                .mov(R2, R0)
                .add32(R2, R1)
                .jumpIf(R8, ANY_BIT_OF, 1, below)
                .jumpIf32(R2, LESS, pipeline.maps.tableSize(), picked)
                .label(below)
                .mov(R2, R1)
                .sub32(R2, R0)
                .sub32(R2, 1)
                .label(picked)
                .store(slot, R2);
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

    /**
     * Makes the live entry in R9 the victim if its score, in R4, is high enough. The first of equal
     * ones wins, so that the slots near the limit stay in reserve.
     */
    private void weigh(Label evict, Label next) {
        Label closed = new Label("closed");
        Label finished = new Label("finished exchange");
        Label byLoad = new Label("score by the initiator");
        Label scored = new Label("scored");
        ConnectionState.loadIdleTicks(pipeline, R4);
        Connection.jumpIfClosed(asm, closed);
        Connection.jumpIfEstablished(asm, next);
        jumpIfFinished(finished);
        Connection.jumpIfAnswered(asm, byLoad);
        asm.jumpIf32(R4, SIGNED_LESS, Connection.IDLE_TICKS, next).label(byLoad);
        findAccount(Connection.ACCOUNT.at(R9), next);
        asm.load(R4, Scalar.VALUE.at(R0))
                .jump(scored)
                .label(closed)
                .jumpIf32(R4, SIGNED_GREATER, 0, evict)
                .mov(R4, JUST_CLOSED)
                .jump(scored)
                .label(finished)
                .add32(R4, FINISHED)
                .label(scored)
                .load(R1, score)
                .jumpIf32(R4, SIGNED_LESS, R1, next)
                .add32(R4, 1)
                .store(score, R4);
        pipeline.copy(victim, slot);
    }

    /** R4 is how long the entry in R9 has been idle. */
    private void jumpIfFinished(Label finished) {
        Label followed = new Label("more packets may come");
        Connection.jumpIfEither(asm, Connection.REPEATED, followed);
        asm.jumpIf32(R4, SIGNED_GREATER_OR_EQUAL, Connection.EXCHANGE_TIMEOUT, finished);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.BRIDGED, followed);
        Connection.jumpIfAnswered(asm, finished);
        asm.label(followed);
    }

    private void recordEviction() {
        Label finished = new Label("evict a finished exchange");
        Label done = new Label("eviction recorded");
        ConnectionState.loadIdleTicks(pipeline, R4);
        jumpIfFinished(finished);
        Overflow.count(pipeline, Counters.Pressure.EVICTED_PENDING);
        pipeline.jumpIf(ConnectionKey.PROTOCOL.at(R7), NOT_EQUAL, PacketParser.UDP, done);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BRIDGED, done);
        Overflow.markEvicted(pipeline, ConnectionKey.IFINDEX.at(R7));
        asm.jump(done).label(finished);
        Overflow.count(pipeline, Counters.Pressure.EVICTED_FINISHED);
        asm.label(done);
    }
}
