package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_delete_elem;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_update_elem;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_store_bytes;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;

import java.util.function.BiConsumer;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Condition;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * An assembler, a stack and the instruction sequences that all stages use. R6 always holds the
 * context. The sequences change R1 and R2, and those that call a helper R0 to R5.
 */
class ProgramWriter {
    /** The factor of a multiplicative hash, whose upper bits are the best. */
    static final int GOLDEN_RATIO = 0x9E37_79B1;

    /** The room for the keys and values that a stage builds on the stack. */
    private static final int TEMPORARY_BYTES = 96;

    /** What Linux 6.1 charges for a callback, even one without variables. */
    private static final int CALLBACK_BYTES = 32;

    final BpfAssembler asm = new BpfAssembler();
    final StackAllocator stack = new StackAllocator(CALLBACK_BYTES);
    final EndpointMaps maps;

    ProgramWriter(EndpointMaps maps) {
        this.maps = maps;
    }

    /** A field of the {@code __sk_buff}, which accepts stores only from a register. */
    static Location context(int offset) {
        return new Location(R6, offset, Integer.BYTES);
    }

    final void setContext(int offset, int value) {
        asm.mov(R1, value).store(context(offset), R1);
    }

    /** Compares a number of up to four bytes. */
    final void jumpIf(Location left, Condition condition, int right, Label target) {
        asm.load(R1, left).jumpIf32(R1, condition, right, target);
    }

    final void jumpIfDifferent(Location one, Location other, Label target) {
        inWords(
                one,
                other,
                (left, right) ->
                        asm.load(R1, left).load(R2, right).jumpIf(R1, NOT_EQUAL, R2, target));
    }

    final void copy(Location to, Location from) {
        inWords(to, from, (target, source) -> asm.load(R1, source).store(target, R1));
    }

    final void clear(Location memory) {
        inWords(memory, memory, (word, _) -> asm.store(word, 0));
    }

    final void setBits(Location flags, int bits) {
        asm.load(R1, flags).or(R1, bits).store(flags, R1);
    }

    /** R1 is then the new value. */
    final void decrement(Location counter) {
        asm.load(R1, counter).sub32(R1, 1).store(counter, R1);
    }

    /** Mixes an IP address into the hash in R2. */
    final void hashAddress(Location address) {
        for (int offset = 0; offset < Addresses.LENGTH; offset += Integer.BYTES) {
            asm.load(R1, address.slice(offset, Integer.BYTES))
                    .bigEndian32(R1)
                    .add32(R2, R1)
                    .mul32(R2, GOLDEN_RATIO);
        }
    }

    /** Splits two locations into the largest words that are aligned in both. */
    private static void inWords(Location one, Location other, BiConsumer<Location, Location> each) {
        if (one.size() != other.size()) {
            throw new IllegalArgumentException(one + " and " + other + " differ in size");
        }
        int done = 0;
        while (done < one.size()) {
            int offsets = (one.offset() + done) | (other.offset() + done) | Long.BYTES;
            int size =
                    Math.min(
                            Integer.lowestOneBit(offsets),
                            Integer.highestOneBit(one.size() - done));
            each.accept(one.slice(done, size), other.slice(done, size));
            done += size;
        }
    }

    /**
     * Makes the verifier forget what it knows about a part of the stack, all of which must be
     * initialised. It would otherwise verify the rest of the program for each combination of
     * values. This rewrites the first byte, at an offset that is always 0 but that the verifier
     * takes for any within the part. Changes R1 to R3.
     */
    final void mergeStates(Location used) {
        asm.load(R1, context(SkBuff.PKT_TYPE_OFFSET))
                .mul(R1, used.size())
                .shiftRight(R1, Integer.SIZE)
                .load(R2, used.slice(0, Byte.BYTES))
                .or(R2, R1)
                .address(R3, used)
                .add(R3, R1)
                .store8(R3, 0, R2);
    }

    /**
     * Zeroes what earlier stages have left on the free stack. The verifier of Linux 6.18 would
     * otherwise follow the rest of the program once for each path to here.
     */
    final void clearFreeStack() {
        try (StackAllocator.Scope _ = stack.scope()) {
            clear(stack.allocate(Math.min(TEMPORARY_BYTES, stack.available())));
        }
    }

    /** Looks up a key; R0 then points to the value. */
    final void lookUp(Table table, Location key, Label missing) {
        asm.address(R2, key)
                .loadMap(R1, maps.of(table))
                .call(BPF_FUNC_map_lookup_elem)
                .jumpIf(R0, EQUAL, 0, missing);
    }

    /** Writes an entry; R0 is then 0, or an error. */
    final void update(Table table, Location key, Location value, int flags) {
        asm.address(R2, key)
                .address(R3, value)
                .loadMap(R1, maps.of(table))
                .mov(R4, flags)
                .call(BPF_FUNC_map_update_elem);
    }

    final void delete(Table table, Location key) {
        asm.address(R2, key).loadMap(R1, maps.of(table)).call(BPF_FUNC_map_delete_elem);
    }

    /** Copies packet bytes from the offset in R2 to the stack. */
    final void loadBytes(Location to, Label truncated) {
        asm.loadPacketBytes(R6, to).jumpIf(R0, NOT_EQUAL, 0, truncated);
    }

    /** Writes bytes from the stack into the packet at the offset in R2. */
    final void storeBytes(Location from, Label failed) {
        storeBytes(from, 0, failed);
    }

    final void storeBytes(Location from, int flags, Label failed) {
        asm.mov(R1, R6)
                .address(R3, from)
                .mov(R4, from.size())
                .mov(R5, flags)
                .call(BPF_FUNC_skb_store_bytes)
                .jumpIf(R0, NOT_EQUAL, 0, failed);
    }
}
