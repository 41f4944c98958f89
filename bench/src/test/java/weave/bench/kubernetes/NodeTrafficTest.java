package weave.bench.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.KernelVxlan;
import weave.bench.carrier.RawVeth;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.bench.traffic.ServiceProbe;
import weave.testkit.Privileged;

@Privileged
class NodeTrafficTest {
    private static final int MTU = 1500;
    private static final int PACKETS_MIN = 1000;

    private final ServiceProbe probe = new ServiceProbe(Duration.ofMillis(100));

    @Test
    void shouldReachEveryServiceAndLeaveNoSocketWhenKubeProxyRulesTranslate() {
        try (Lab lab = Lab.open("kube-proxy", MTU)) {
            Ends ends = up(new KubeProxyVxlan("kube-proxy", Services.of(128)), lab);
            Patience.until(
                    Patience.SOON,
                    () -> "some services got no connection",
                    () -> {
                        probe.connect(ends);
                        return usedServices(lab) == 128;
                    });
            assertEquals("", ends.left().output("ss", "-Htan"));
            assertEquals("", ends.right().output("ss", "-Htan"));
        }
    }

    @Test
    void shouldFailWhenAServiceDoesNotExist() {
        try (Lab lab = Lab.open("no-service", MTU)) {
            Ends ends = up(new RawVeth(), lab).withServices(Services.single().ports());
            assertThrows(BenchException.class, () -> probe.connect(ends));
        }
    }

    @Test
    void shouldDetectBridgedTrafficWhenTheNodeProfileIsApplied() {
        try (Lab lab = Lab.open("bridged", MTU)) {
            assertFalse(traffic(lab, up(new NodeProfile(new KernelVxlan()), lab)).isBypassed());
        }
    }

    @Test
    void shouldAcceptTrafficWhenNetfilterDoesNotSeeIt() {
        try (Lab lab = Lab.open("bypass", MTU)) {
            Ends ends = up(new NodeProfile(new KernelVxlan()), lab);
            for (Side side : Side.values()) {
                lab.host(side).output("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=0");
            }
            assertTrue(traffic(lab, ends).isBypassed());
        }
    }

    private BypassCheck.Counts traffic(Lab lab, Ends ends) {
        BypassCheck check = new BypassCheck(lab);
        BypassCheck.Counts total = new BypassCheck.Counts(0, 0);
        while (total.sent() < PACKETS_MIN) {
            probe.connect(ends);
            BypassCheck.Counts next = check.next();
            total =
                    new BypassCheck.Counts(
                            total.sent() + next.sent(), total.filtered() + next.filtered());
        }
        return total;
    }

    private static Ends up(Carrier carrier, Lab lab) {
        Ends ends = carrier.up(lab);
        ends.awaitReply(carrier.name(), Patience.SOON);
        return ends;
    }

    private static long usedServices(Lab lab) {
        return lab.host(Side.LEFT)
                .output("iptables", "-t", "nat", "-nvxL", "KUBE-SERVICES")
                .lines()
                .filter(rule -> rule.contains("KUBE-SVC-") && !rule.strip().startsWith("0 "))
                .count();
    }
}
