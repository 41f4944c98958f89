package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The deadlines and losses of direct routing, and its absence on encrypted connections. */
@Privileged
@Alone
@Soak
class DirectFallbackIT {
    private static final int SAMPLES = 15;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldPauseAStreamForUnderASecondWhenTheSwitchStartsToDrop() throws Exception {
        DirectHosts hosts = new DirectHosts(lab);
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            hosts.awaitDirect();
            try (SteadyStream stream = SteadyStream.between(hosts.left, hosts.right)) {
                stream.awaitMore(1 + 3 * i, Host.SOON);
                hosts.dropOnSwitch("-s 10.32.0.0/12");
                hosts.one.awaitCarriedBy("fastdp", hosts.two);
                stream.awaitMore(10, Host.SOON);
                pauses.add(stream.longestPause().toMillis());
            }
        }
        System.out.println("pauses in ms: " + pauses);
        assertTrue(Collections.max(pauses) < 1000, pauses.toString());
    }

    @Test
    void shouldFallBackInBothDirectionsAtOnceWhenThePathWasIdle() {
        DirectHosts hosts = new DirectHosts(lab);
        List<Integer> lost = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            hosts.awaitDirect();
            // The route idles, for a different time in each sample, while the container pings
            // itself.
            DirectHosts.shell(
                    hosts.left.namespace(),
                    "ping -nq -i0.05 -c" + (14 + i) + " " + hosts.left.ip());
            hosts.dropOnSwitch("-s 10.32.0.0/12");
            try (Pings pings = Pings.between(hosts.left, hosts.right, "0.05")) {
                lost.add(pings.awaitMore(30));
            }
        }
        System.out.println("pings lost at 20 a second: " + lost);
        assertTrue(Collections.max(lost) < 16, lost.toString());
    }

    @Test
    void shouldLoseNoPacketWhenContainersAndDaemonsComeAndGo() {
        DirectHosts hosts = new DirectHosts(lab, "--handover");
        hosts.awaitDirect();
        try (Pings pings = Pings.between(hosts.left, hosts.right, "0.005")) {
            for (int i = 0; i < SAMPLES; i++) {
                lab.attached(hosts.two).detach(hosts.two);
            }
            hosts.two.handOver(DirectHosts.FLAG, "--handover", "--peers=" + hosts.one.address());
            hosts.one.awaitCarriedBy("direct", hosts.two);
            pings.awaitAllAnd(200);
            hosts.two.kill();
            pings.awaitAllAnd(3000);
        }
    }

    @Test
    void shouldFallBackWhenBothDaemonsAreDeadAndTheSwitchStartsToDrop() {
        DirectHosts hosts = new DirectHosts(lab);
        hosts.awaitDirect();

        DirectHosts.shell(hosts.hub, "kill -9 " + hosts.one.pid() + " " + hosts.two.pid());
        hosts.dropOnSwitch("-s 10.32.0.0/12");

        hosts.left.awaitReaches(hosts.right, Duration.ofSeconds(3));
    }

    @Test
    void shouldSendNoContainerAddressWhenTheConnectionIsEncrypted() {
        DirectHosts hosts = new DirectHosts(lab, "--password=unbreakable");
        hosts.left.awaitReaches(hosts.right, Host.SOON);

        try (Pings pings = Pings.between(hosts.left, hosts.right, "0.01")) {
            assertEquals(0, hosts.countOnSwitch("", () -> pings.awaitMore(300)));
        }
    }
}
