package weave.kernel.attach;

import java.util.Optional;
import weave.kernel.tc.Filter;
import weave.linux.bpf.BpfProgram;

/**
 * A program or filter at a hook, of this daemon or of another process.
 *
 * @param programId 0 for a filter without an eBPF program
 * @param filter empty for a program at TCX
 */
record Occupant(int programId, Optional<Filter> filter) {
    static Occupant atTcx(int programId) {
        return new Occupant(programId, Optional.empty());
    }

    static Occupant of(Filter filter) {
        return new Occupant(filter.programId(), Optional.of(filter));
    }

    boolean isAtTcx() {
        return filter.isEmpty();
    }

    /** Whether it is an endpoint program of any daemon. */
    boolean isEndpointProgram() {
        return filter.map(one -> one.name().equals(ProgramSlot.ENDPOINT_FILTER))
                .orElseGet(() -> programName().startsWith(ProgramSlot.ENDPOINT_PREFIX));
    }

    /** "" if it has none, or is gone. */
    String programName() {
        Optional<BpfProgram> program =
                programId == 0 ? Optional.empty() : BpfProgram.find(programId);
        return ProgramAttacher.describeAndClose(program).map(one -> one.name()).orElse("");
    }

    /** For an operator. The kernel restricts a program's name to letters, digits, _ and a dot. */
    String describe() {
        String name = programName();
        String program = "BPF program " + (name.isEmpty() ? "with id " + programId : name);
        return filter.map(one ->
                        (programId == 0 ? one.kind() + " filter" : program)
                                + " at tc priority "
                                + one.priority())
                .orElse(program);
    }
}
