package weave.linux.bpf;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The instructions that a {@link BpfAssembler} has written, with their jumps still unresolved. */
final class Listing {
    private final List<Long> instructions = new ArrayList<>();
    private final List<Throwable> traces = new ArrayList<>();
    private final Map<Label, Integer> labels = new HashMap<>();

    /** The target of each jump, by the jump's index. */
    private final Map<Integer, Label> jumps = new TreeMap<>();

    /** Those of the jumps that load the address of a function instead. */
    private final BitSet references = new BitSet();

    /** The instructions after which the next one does not run. */
    private final BitSet ends = new BitSet();

    void add(int code, long instruction, Throwable trace) {
        boolean isEnd =
                code == (BpfInsn.BPF_JMP | BpfInsn.BPF_JA)
                        || code == (BpfInsn.BPF_JMP | BpfInsn.BPF_EXIT);
        ends.set(instructions.size(), isEnd);
        instructions.add(instruction);
        traces.add(trace);
    }

    /** Places a label at the next instruction. */
    void place(Label label) {
        if (labels.putIfAbsent(label, instructions.size()) != null) {
            throw new IllegalStateException("label " + label + " is there twice");
        }
    }

    /** Sets the target of the next instruction. */
    void jumpTo(Label label) {
        jumps.put(instructions.size(), label);
    }

    /** Sets the function whose address the next instruction loads. */
    void referTo(Label function) {
        references.set(instructions.size());
        jumpTo(function);
    }

    BitSet all() {
        BitSet all = new BitSet();
        all.set(0, instructions.size());
        return all;
    }

    BitSet reachable() {
        BitSet seen = new BitSet();
        Deque<Integer> pending = new ArrayDeque<>(List.of(0));
        while (!pending.isEmpty()) {
            int index = pending.pop();
            if (index < instructions.size() && !seen.get(index)) {
                seen.set(index);
                if (jumps.containsKey(index)) {
                    pending.push(target(index));
                }
                if (!ends.get(index)) {
                    pending.push(index + 1);
                }
            }
        }
        return seen;
    }

    /** Resolves the jumps among the instructions that are kept. */
    BpfCode link(BitSet kept) {
        int[] oldIndexes = kept.stream().toArray();
        int[] newIndexes = new int[instructions.size()];
        for (int i = 0; i < oldIndexes.length; i++) {
            newIndexes[oldIndexes[i]] = i;
        }
        long[] code = kept.stream().mapToLong(instructions::get).toArray();
        Set<Integer> functions = new TreeSet<>(List.of(0));
        for (int from : jumps.keySet()) {
            if (kept.get(from)) {
                int distance = newIndexes[target(from)] - newIndexes[from] - 1;
                if (references.get(from)) {
                    code[newIndexes[from]] |= (long) distance << Integer.SIZE;
                    functions.add(newIndexes[target(from)]);
                    continue;
                }
                if (distance != (short) distance) {
                    throw badJump(from, "too far, " + distance + " instructions");
                }
                code[newIndexes[from]] = BpfInsn.withOffset(code[newIndexes[from]], distance);
            }
        }
        return new BpfCode(
                code,
                new SourceMap(kept.stream().mapToObj(traces::get).toList()),
                List.copyOf(functions));
    }

    private int target(int jump) {
        Integer target = labels.get(jumps.get(jump));
        if (target == null) {
            throw badJump(jump, "there is no such label");
        }
        if (target == instructions.size()) {
            throw badJump(jump, "no instruction follows the label");
        }
        return target;
    }

    private IllegalStateException badJump(int jump, String reason) {
        return new IllegalStateException(
                "jump at instruction " + jump + " to " + jumps.get(jump) + ": " + reason);
    }
}
