package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_ANY;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import java.lang.foreign.MemorySegment;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.SlotKey;
import weave.kernel.endpoint.maps.Scratch;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;

/**
 * Bounds a container's entries in a shared table, without the daemon. Each entry takes the next
 * slot of the container's ring and evicts the one that had it. An entry that is written again moves
 * only once it is in the older half, so it outlasts at least half a ring of other entries.
 *
 * <p>An evicted address is counted unless it has expired. An unanswered query or an open stream
 * moves to a table that all containers share.
 */
public enum ContainerRing {
    ADDRESSES(Table.DNS_LEARNED, PortState.ADDRESS_CURSOR, 2048),
    QUERIES(Table.DNS_QUERIES, PortState.QUERY_CURSOR, 512),
    STREAMS(Table.DNS_STREAMS, PortState.STREAM_CURSOR, 256),
    STANDBY(Table.DNS_STANDBY, PortState.ADDRESS_CURSOR, 2048);

    public final Table table;

    /** A power of two. */
    public final int slots;

    private final int cursorOffset;

    ContainerRing(Table table, Field cursor, int slots) {
        this.table = table;
        this.cursorOffset = cursor.offset();
        this.slots = slots;
    }

    /** The table of its slots. Names on standby cannot use up the room of the others. */
    public Table slotTable() {
        return this == STANDBY ? Table.DNS_SB_RINGS : Table.DNS_RINGS;
    }

    /** The table of its {@link PortState}. */
    public Table portTable() {
        return this == STANDBY ? Table.DNS_SB_PORTS : Table.DNS_PORTS;
    }

    /** How many slots a port with this {@link PortState} has used, from the first. */
    public int usedSlots(MemorySegment state) {
        return (int) Math.min(slots, new Field(cursorOffset, Integer.BYTES).get(state));
    }

    /**
     * Writes the code that stores an entry. R7 points to the {@link Scratch} and R8 to the {@link
     * PortState}. Changes R9.
     */
    void store(ProgramWriter writer, Location key, Location value, Label failed) {
        Label move = new Label("take a slot");
        Label free = new Label("slot is free");
        Label write = new Label("write the entry");
        Location slot = Scratch.of(Scratch.SLOT_KEY);
        BpfAssembler asm = writer.asm;
        writer.lookUp(table, key, move);
        asm.load(R9, RingEntry.TURN.at(R0))
                .load32(R1, R8, cursorOffset)
                .sub32(R1, R9)
                .jumpIf32(R1, LESS, slots / 2, write)
                .label(move)
                .mov(R9, 1)
                .atomicFetchAdd32(R8, cursorOffset, R9)
                .mov(R1, R9)
                .and(R1, slots - 1)
                .store(slot.get(SlotKey.SLOT), R1)
                .store(slot.get(SlotKey.RING), ordinal());
        writer.copy(slot.get(SlotKey.IFINDEX), key.get(RingKey.IFINDEX));
        evict(writer, slot, free);
        asm.label(free);
        writer.update(slotTable(), slot, key, BPF_ANY);
        asm.jumpIf(R0, NOT_EQUAL, 0, failed).label(write).store(value.get(RingEntry.TURN), R9);
        writer.update(table, key, value, BPF_ANY);
        asm.jumpIf(R0, NOT_EQUAL, 0, failed);
    }

    /** Leaves an entry that has moved to another slot since. R9 is the turn. */
    private void evict(ProgramWriter writer, Location slot, Label free) {
        Location victim = Scratch.of(Scratch.VICTIM);
        writer.lookUp(slotTable(), slot, free);
        writer.copy(victim, RingKey.LAYOUT.at(R0));
        writer.lookUp(table, victim, free);
        writer.asm
                .load(R1, RingEntry.TURN.at(R0))
                .xor(R1, R9)
                .jumpIf(R1, ANY_BIT_OF, slots - 1, free);
        switch (this) {
            case ADDRESSES, STANDBY -> countIfLive(writer, RingEntry.EXPIRES.at(R0));
            case QUERIES -> moveIfPending(writer, victim, Table.DNS_OVERDUE);
            case STREAMS -> {
                moveIfPending(writer, victim, Table.DNS_DORMANT);
                writer.delete(Table.DNS_PARTIAL, victim);
            }
        }
        writer.delete(table, victim);
    }

    /** R0 points to the entry. If the move fails, the answer that misses the entry is counted. */
    private static void moveIfPending(ProgramWriter writer, Location key, Table to) {
        Label done = new Label("entry is not pending");
        writer.asm
                .load(R1, RingEntry.EXPIRES.at(R0))
                .load(R2, Scratch.of(Scratch.NOW))
                .jumpIf32(R1, LESS_OR_EQUAL, R2, done)
                .and(R1, RingEntry.PENDING)
                .jumpIf(R1, EQUAL, 0, done);
        writer.update(to, key, RingEntry.TURN.at(R0), BPF_ANY);
        writer.asm.label(done);
    }

    /** Clears {@link RingEntry#PENDING} in the entry to which R0 points. */
    static void settle(ProgramWriter writer) {
        Location expires = RingEntry.EXPIRES.at(R0);
        writer.asm.load(R1, expires).and(R1, ~RingEntry.PENDING).store(expires, R1);
    }

    /** Counts the eviction of an address, unless it has expired. */
    static void countIfLive(ProgramWriter writer, Location expires) {
        Label expired = new Label("evicted address has expired");
        writer.asm
                .load(R1, expires)
                .load(R2, Scratch.of(Scratch.NOW))
                .jumpIf32(R1, LESS_OR_EQUAL, R2, expired);
        count(writer, PortState.EVICTED);
        writer.asm.label(expired);
    }

    /** Increments a counter of the {@link PortState} in R8. */
    static void count(ProgramWriter writer, Field counter) {
        writer.asm.mov(R1, 1).atomicAdd64(R8, counter.offset(), R1);
    }
}
