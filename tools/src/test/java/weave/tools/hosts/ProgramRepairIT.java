package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * What the daemon reports when other software displaces its programs, and the repair on a kernel
 * without TCX. {@link RepairIT} damages each program on this kernel.
 */
@Privileged
class ProgramRepairIT {
    private static final String RANGE = "--ipalloc-range=10.32.0.0/12";
    private static final String TO_CONTAINER = "weave_policy_i";
    private static final String ONLY_FROM =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: one-only}
            spec:
              podSelector: {}
              ingress: [{from: [{ipBlock: {cidr: 10.32.0.2/32}}]}]
            """;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    @InKernelLab
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldRestoreEachProgramWhenTheKernelHasNoTcx() throws Exception {
        try (ProgramRepairLab programs = new ProgramRepairLab(lab)) {
            programs.damageEachProgram();
            programs.damageAllAndStopTheDaemon();
        }
    }

    @Test
    void shouldNameTheOtherProgramWhenItKeepsTakingTheFirstPlace() throws Exception {
        Host host = startWithPolicy(Lab.SHORT_TIMERS);
        Container friend = lab.attached(host);
        Container stranger = lab.attached(host);
        Container victim = lab.attached(host);
        AttachedProgram target = programs(host, TO_CONTAINER).getLast();
        try (MonitoringAgent agent = new MonitoringAgent(host)) {
            agent.attach(target.link(), target.hook(), true);
            awaitCheck(host, "which BPF program agent.* had taken; policy may have lapsed");
            Await.until(
                    "the daemon gives up",
                    Duration.ofMinutes(1),
                    () -> {
                        if (agent.hidden().isEmpty()) {
                            agent.attachments().forEach(one -> one.detach(host));
                            agent.attach(target.link(), target.hook(), true);
                        }
                        return host.get("/report").contains("ProgramDisplaced");
                    });
            awaitCheck(host, "BPF program agent.* runs before .* on " + target.link().name());
            assertEquals(1, host.weave("check").exit());
            assertTrue(host.get("/policy").contains("policy may not be enforced"));

            // The remedy.
            agent.attachments().forEach(one -> one.detach(host));
            agent.attach(target.link(), target.hook(), false);
            Await.until(
                    "the finding ends",
                    Host.SOON,
                    () -> !host.get("/report").contains("ProgramDisplaced"));
            friend.awaitReaches(victim, Host.SOON);
            assertFalse(stranger.reaches(victim));
            assertTrue(agent.frames() > 0);
        }
    }

    @Soak
    @Alone
    @Test
    void shouldRegainTheFirstPlaceWithinThreeSecondsWhenThereAreManyPorts() throws Exception {
        Host host = startWithPolicy("--no-dns");
        for (int i = 0; i < 100; i++) {
            lab.attached(host);
        }
        for (AttachedProgram target : programs(host, TO_CONTAINER).subList(0, 5)) {
            try (MonitoringAgent agent = new MonitoringAgent(host)) {
                agent.attach(target.link(), target.hook(), true);
                agent.awaitOvertaken(Duration.ofSeconds(3));
            }
        }
    }

    @Test
    void shouldRestoreTheProgramsWhenOnlyFlowsUseThem() throws Exception {
        Host host = lab.host("one").start(RANGE, Lab.SHORT_TIMERS);
        Container one = lab.attached(host);
        Container two = lab.attached(host);
        assertEquals(2, programs(host, TO_CONTAINER).size());
        List<String> before = endpointPrograms(host);
        host.pause();
        try {
            host.namespace().call(() -> PolicyEnforcer.removeAll("weave"));
            assertEquals(List.of(), endpointPrograms(host));
        } finally {
            host.resume();
        }

        Await.until(
                () -> "want " + before + ", got " + endpointPrograms(host),
                Host.SOON,
                () -> endpointPrograms(host).equals(before));
        host.awaitLog("restored the endpoint programs on ", Host.SOON);
        one.awaitReaches(two, Host.SOON);
    }

    private Host startWithPolicy(String flag) throws Exception {
        Host host = lab.host("one");
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), ONLY_FROM);
        return host.start(RANGE, flag, "--policy=" + file);
    }

    private static void awaitCheck(Host host, String pattern) {
        Await.until(
                () -> pattern + " in " + host.weave("check"),
                Host.SOON,
                () -> host.weave("check").stdout().matches("(?s).*" + pattern + ".*"));
    }

    private static List<AttachedProgram> programs(Host host, String prefix) {
        return AttachedProgram.list(host).stream()
                .filter(one -> one.name().startsWith(prefix))
                .toList();
    }

    private static List<String> endpointPrograms(Host host) {
        return programs(host, "weave_policy").stream().map(AttachedProgram::label).toList();
    }
}
