package weave.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_F_AFTER;
import static weave.linux.bpf.BpfConstants.BPF_F_BEFORE;
import static weave.linux.bpf.BpfConstants.BPF_F_REPLACE;
import static weave.linux.bpf.BpfConstants.BPF_PROG_ATTACH;
import static weave.linux.bpf.BpfConstants.BPF_PROG_DETACH;
import static weave.linux.bpf.BpfConstants.BPF_PROG_QUERY;
import static weave.linux.bpf.BpfConstants.BPF_TCX_EGRESS;
import static weave.linux.bpf.BpfConstants.BPF_TCX_INGRESS;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * Programs at the places of network interfaces that are called TCX, where packets arrive or leave.
 * Unlike what {@code tc} attaches, they need no queueing discipline, and so are in nobody's way;
 * they see packets before that. A program stays when its process ends, unlike a {@link BpfLink}.
 * Linux 6.6 or newer: see {@link Bpf#hasTcx}. Interfaces are those of the calling thread's network
 * namespace.
 */
public final class Tcx {
    /** The most programs that the kernel takes at one place. */
    private static final int PROGRAMS_MAX = 64;

    private Tcx() {}

    /**
     * Lists the ids of all programs at a place, in the order in which they see packets. An
     * interface that is gone has none, nor has one of an older kernel.
     */
    public static List<Integer> programs(int interfaceIndex, boolean isIngress) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment ids = arena.allocate(JAVA_INT, PROGRAMS_MAX);
            MemorySegment attributes = arena.allocate(Bpf.QUERY_ROOM, Long.BYTES);
            QueryAttr.target_fd(attributes, 0, interfaceIndex);
            QueryAttr.attach_type(attributes, 0, type(isIngress));
            QueryAttr.prog_ids(attributes, 0, ids.address());
            QueryAttr.prog_cnt(attributes, 0, PROGRAMS_MAX);
            int result = Commands.run(BPF_PROG_QUERY, attributes);
            if (result == -Errno.ENOENT || result == -Errno.ENODEV || result == -Errno.EINVAL) {
                return List.of();
            }
            LinuxException.check("list programs of interface " + interfaceIndex, result);
            return IntStream.range(0, QueryAttr.prog_cnt(attributes, 0))
                    .mapToObj(i -> ids.getAtIndex(JAVA_INT, i))
                    .toList();
        }
    }

    /** Attaches a program behind those that are there. */
    public static void attach(BpfProgram program, int interfaceIndex, boolean isIngress) {
        change("attach", BPF_PROG_ATTACH, program, interfaceIndex, isIngress, 0, null);
    }

    /**
     * Attaches a program in the place of the one that has its name, whose ever that is, without
     * missing a packet.
     *
     * @param isFirst whether it comes before the others if none has that name, else behind them
     */
    public static void put(
            BpfProgram program, int interfaceIndex, boolean isIngress, boolean isFirst) {
        Optional<BpfProgram> present =
                find(program.description().name(), interfaceIndex, isIngress);
        if (present.isEmpty()) {
            int flags = isFirst ? BPF_F_BEFORE : 0;
            change("attach", BPF_PROG_ATTACH, program, interfaceIndex, isIngress, flags, null);
            return;
        }
        try (BpfProgram old = present.get()) {
            if (old.description().id() != program.description().id()) {
                replace(old, program, interfaceIndex, isIngress);
            }
        }
    }

    /**
     * Attaches a program right behind another.
     *
     * @param after empty for the first place
     */
    public static void insert(
            BpfProgram program, int interfaceIndex, boolean isIngress, Optional<BpfProgram> after) {
        int flags = after.isPresent() ? BPF_F_AFTER : BPF_F_BEFORE;
        BpfProgram other = after.orElse(null);
        change("attach", BPF_PROG_ATTACH, program, interfaceIndex, isIngress, flags, other);
    }

    /** Attaches a program in the place of another, without missing a packet. */
    public static void replace(
            BpfProgram old, BpfProgram program, int interfaceIndex, boolean isIngress) {
        change("attach", BPF_PROG_ATTACH, program, interfaceIndex, isIngress, BPF_F_REPLACE, old);
    }

    /** The program of that name, whoever has attached it; the caller closes it. */
    public static Optional<BpfProgram> find(String name, int interfaceIndex, boolean isIngress) {
        for (int id : programs(interfaceIndex, isIngress)) {
            Optional<BpfProgram> program = BpfProgram.find(id);
            if (program.isPresent()) {
                if (program.get().description().name().equals(name)) {
                    return program;
                }
                program.get().close();
            }
        }
        return Optional.empty();
    }

    /** Describes all programs at a place, in the order in which they see packets. */
    public static List<BpfProgramDescription> descriptions(int interfaceIndex, boolean isIngress) {
        List<BpfProgramDescription> all = new ArrayList<>();
        for (int id : programs(interfaceIndex, isIngress)) {
            Optional<BpfProgram> program = BpfProgram.find(id);
            if (program.isPresent()) {
                try (BpfProgram found = program.get()) {
                    all.add(found.description());
                }
            }
        }
        return all;
    }

    /** Takes a program away. */
    public static void detach(BpfProgram program, int interfaceIndex, boolean isIngress) {
        change("detach", BPF_PROG_DETACH, program, interfaceIndex, isIngress, 0, null);
    }

    private static void change(
            String verb,
            int command,
            BpfProgram program,
            int interfaceIndex,
            boolean isIngress,
            int flags,
            BpfProgram other) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(AttachAttr.LAYOUT);
            AttachAttr.target_fd(attributes, 0, interfaceIndex);
            AttachAttr.attach_bpf_fd(attributes, 0, program.fd());
            AttachAttr.attach_type(attributes, 0, type(isIngress));
            AttachAttr.attach_flags(attributes, 0, flags);
            if (flags == BPF_F_REPLACE) {
                AttachAttr.replace_bpf_fd(attributes, 0, other.fd());
            } else if (flags == BPF_F_AFTER) {
                AttachAttr.relative_fd(attributes, 0, other.fd());
            }
            LinuxException.check(
                    verb + " " + program + " at TCX of interface " + interfaceIndex,
                    Commands.run(command, attributes));
        }
    }

    private static int type(boolean isIngress) {
        return isIngress ? BPF_TCX_INGRESS : BPF_TCX_EGRESS;
    }
}
