package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Workload;
import weave.tools.policy.PolicyCase.Probe;

/** The cases that our own policy model computed, evaluated directly and by the kernel's tables. */
final class PolicyCasesTest {
    private static final int CASES = 122;

    @Test
    void shouldJudgeEachConnectionAsKubernetesWantsIt() {
        int count = 0;
        for (PolicyCase step : PolicyCase.all()) {
            for (Probe probe : step.probes()) {
                PortSet port = PortSet.of(probe.protocol(), probe.port(), probe.port());
                boolean isSent =
                        judge(
                                step,
                                probe.from().workload(),
                                Direction.EGRESS,
                                probe.destination(),
                                port);
                boolean isTaken =
                        probe.isWithinNode()
                                || judge(
                                        step,
                                        probe.to().workload(),
                                        Direction.INGRESS,
                                        probe.source(),
                                        port);
                expect(probe, isSent && isTaken);
            }
            count++;
        }
        assertTrue(count >= CASES, count + " steps");
    }

    private static boolean judge(
            PolicyCase step,
            Optional<Workload> subject,
            Direction direction,
            Remote remote,
            PortSet port) {
        return subject.map(workload ->
                        step.policies().side(workload, direction).judge(remote, port).isAllowed())
                .orElse(true);
    }

    private static void expect(Probe probe, boolean isAllowed) {
        if (probe.sign() != '?') {
            assertEquals(probe.sign() == '.', isAllowed, probe.name());
        }
    }

    @Test
    void shouldFindTheSameInTables() {
        for (PolicyCase step : PolicyCase.all()) {
            PolicyTables tables =
                    PolicyCompiler.compile(step.policies(), step.workloads(), step.workloads());
            for (Probe probe : step.probes()) {
                boolean isSent =
                        probe.from().workload().isEmpty()
                                || PolicyLookup.isAllowed(tables, probe, true);
                boolean isTaken =
                        probe.isWithinNode()
                                || probe.to().workload().isEmpty()
                                || PolicyLookup.isAllowed(tables, probe, false);
                expect(probe, isSent && isTaken);
            }
        }
    }

    @Test
    void shouldNeedNoMoreGroupsThanRulesTellApart() {
        for (PolicyCase step : PolicyCase.all()) {
            PolicyTables tables =
                    PolicyCompiler.compile(step.policies(), step.workloads(), step.workloads());
            if (step.policies().count() == 0) {
                assertEquals(Map.of(AddressPrefix.IPV4, 0, AddressPrefix.IPV6, 0), tables.groups());
            }
        }
    }
}
