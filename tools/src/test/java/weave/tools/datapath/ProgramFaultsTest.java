package weave.tools.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.kernel.attach.ProgramFault;
import weave.kernel.attach.ProgramSlot.Role;
import weave.kernel.tc.Hook;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Finding.Severity;

class ProgramFaultsTest {
    private static final Optional<String> REPAIRED = Optional.empty();
    private static final Optional<String> CONTESTED = Optional.of("it keeps taking the place");

    private long now;
    private boolean hasPolicy = true;
    private final ProgramFaults faults = new ProgramFaults(() -> hasPolicy, () -> now);

    private static ProgramFault preceded(String link, String other, Optional<String> obstacle) {
        return new ProgramFault(
                link, Hook.EGRESS, Role.ENDPOINT, false, Optional.of(other), obstacle);
    }

    private List<Severity> severities() {
        return faults.findings().stream().map(Finding::severity).toList();
    }

    @Test
    void shouldListOneFindingForAWhileWhenAnAgentHasPrecededManyPorts() {
        IntStream.range(0, 100)
                .forEach(i -> faults.update(List.of(preceded("p" + i, "agent", REPAIRED))));
        faults.update(List.of());

        assertEquals(
                List.of(
                        "restored the endpoint programs on p99, p98, p97, p96, p95 and others to"
                                + " the first place, which agent had taken; policy may have lapsed"
                                + " until then"),
                faults.findings().stream().map(Finding::message).toList());
        now += ProgramFaults.FINDING_LIFETIME.toNanos() + 1;
        assertEquals(List.of(), faults.findings());
    }

    @Test
    void shouldKeepTheLatestFindingsWhenEachHasAnotherCause() {
        IntStream.range(0, 100)
                .forEach(i -> faults.update(List.of(preceded("p" + i, "agent" + i, REPAIRED))));

        assertEquals(10, faults.findings().size());
        assertEquals("p99", faults.findings().getLast().subject());
    }

    @Test
    void shouldFailOnlyWithPolicyWhenAFaultPersists() {
        faults.update(List.of(preceded("p", "agent", CONTESTED)));
        assertEquals(List.of(Severity.FAIL), severities());
        hasPolicy = false;
        assertEquals(List.of(Severity.WARN), severities());

        faults.update(List.of());
        assertEquals(List.of(), severities());
    }
}
