package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * Sleeve carries frames between a host without a kernel datapath and one with VXLAN. On both, they
 * bypass the bridge unless an operator's rule or qdisc would be skipped.
 */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SleeveBypassIT {
    private static final String TAP = "weave-tap";
    private static final String PORT = "vethbox1";
    private static final String PAST = "Containers: past the bridge";

    @RegisterExtension final Lab lab = new Lab();

    private Host sleeve;
    private Host vxlan;
    private Container left;
    private Container right;
    private Pings traffic;

    @BeforeAll
    void start() {
        sleeve = lab.host("sleeve");
        vxlan = lab.host("vxlan");
        lab.cable(sleeve, vxlan);
        vxlan.start("--datapath=vxlan");
        sleeve.start("--datapath=sleeve", vxlan.address());
        sleeve.awaitConnectedTo(vxlan);
        left = lab.container(sleeve);
        right = lab.container(vxlan);
    }

    @BeforeEach
    void awaitBypass() {
        left.awaitReaches(right, Host.SOON);
        traffic = Pings.between(left, right, "0.01");
        awaitStatus(PAST);
    }

    @AfterEach
    void stopTraffic() {
        traffic.close();
    }

    private static void run(Host host, String command) {
        host.namespace().run("sh", "-c", command).orFail();
    }

    private void awaitStatus(String text) {
        Await.until(
                () -> text + " in " + sleeve.get("/status/dataplane"),
                Host.SOON,
                () -> sleeve.get("/status/dataplane").contains(text));
    }

    /** The bridge forwards nothing between isolated ports, so only the bypass can. */
    private void isolate(String onOrOff) {
        for (Host host : List.of(sleeve, vxlan)) {
            run(
                    host,
                    "for port in $(ls /sys/class/net/weave/brif); do"
                            + " bridge link set dev $port isolated "
                            + onOrOff
                            + "; done");
        }
    }

    @Test
    void shouldCarryTcpWhenTheBridgesForwardNothing() throws Exception {
        // No ARP broadcast is to be needed meanwhile.
        pin(left, right);
        pin(right, left);
        isolate("on");
        try {
            left.awaitReaches(right, Host.SOON);
            Traffic.tcpBothWays(left, right, 8 << 20);
        } finally {
            isolate("off");
        }
    }

    private static void pin(Container in, Container of) {
        in.namespace().ip("neigh replace " + of.ip() + " lladdr " + mac(of) + " dev eth0");
    }

    private static String mac(Container container) {
        return container.namespace().run("cat", "/sys/class/net/eth0/address").orFail().strip();
    }

    @Test
    void shouldObeyARuleWhenItIsForBridgedFrames() {
        assertObeyed(
                "ebtables-nft -A FORWARD -p IPv4 --ip-proto icmp -j DROP",
                "over the bridge: nftables has rules for bridged frames",
                "ebtables-nft -F FORWARD");
    }

    @Test
    void shouldObeyARuleWhenItIsAtTheTap() {
        assertObeyed(
                "nft 'add table netdev t; add chain netdev t c { type filter hook ingress device "
                        + TAP
                        + " priority 0; }; add rule netdev t c ip protocol icmp drop'",
                "over the bridge: nftables has rules for a port",
                "nft delete table netdev t");
    }

    @Test
    void shouldObeyTrafficControlWhenItIsAtAPortOrTheTap() {
        // The classic BPF program returns TC_ACT_SHOT.
        String drop = " protocol ip bpf bytecode '1,6 0 0 2' da";
        assertObeyed(
                "tc qdisc add dev " + PORT + " root pfifo limit 0",
                "through port " + PORT + " instead of bypassing it: it has qdisc pfifo",
                "tc qdisc del dev " + PORT + " root");
        assertObeyed(
                "tc qdisc add dev "
                        + TAP
                        + " clsact && tc filter add dev "
                        + TAP
                        + " ingress"
                        + drop,
                "through port " + TAP + " instead of bypassing it: it has ingress filter bpf",
                "tc qdisc del dev " + TAP + " clsact");
    }

    private void assertObeyed(String add, String status, String remove) {
        run(sleeve, add);
        try {
            awaitStatus(status);
            left.awaitCutOffFrom(right, Host.SOON);
        } finally {
            run(sleeve, remove);
        }
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    void shouldEnforcePolicyWhenFramesBypassTheBridge() throws Exception {
        Host guarded = lab.host("guarded");
        lab.cable(sleeve, guarded);
        Path file = Files.writeString(guarded.folder().resolve("policy.yaml"), "# None yet.\n");
        guarded.start("--datapath=sleeve", "--policy=" + file, "--peers=" + Lab.address(1, 1));
        guarded.awaitConnectedTo(sleeve);
        Container subject = lab.attached(guarded);
        left.awaitReaches(subject, Host.SOON);
        try (Pings _ = Pings.between(left, subject, "0.01")) {
            Await.until(
                    "the bypass starts",
                    Host.SOON,
                    () -> guarded.get("/status/dataplane").contains(PAST));
            Traffic.udpEcho(left, subject, 100, 5);
            Files.writeString(
                    file,
                    """
                    apiVersion: networking.k8s.io/v1
                    kind: NetworkPolicy
                    metadata: {name: closed}
                    spec: {podSelector: {subnets: [%s/32]}, policyTypes: [Ingress]}
                    """
                            .formatted(subject.ip()));

            Await.until("UDP is blocked", Host.SOON, () -> !passesUdp(subject));
            assertTrue(guarded.get("/status/dataplane").contains(PAST));
        } finally {
            guarded.terminate();
        }
    }

    private boolean passesUdp(Container to) {
        try {
            Traffic.udpEcho(left, to, 100, 2);
            return true;
        } catch (LostFrames lost) {
            return false;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldFollowAnAddressWhenItMovesBetweenHosts() {
        Container away = lab.container(vxlan);
        Container here = lab.container(sleeve);
        left.awaitReaches(away, Host.SOON);
        here.namespace().ip("link set eth0 down");
        here.namespace().ip("link set eth0 address " + mac(away));
        here.namespace().ip("addr add " + away.ip() + "/12 dev eth0");

        for (List<Container> move : List.of(List.of(away, here), List.of(here, away))) {
            move.getFirst().namespace().ip("link set eth0 down");
            move.getLast().namespace().ip("link set eth0 up");
            move.getLast().awaitReaches(left, Host.SOON);
            left.awaitReaches(away, Host.SOON);
        }
    }

    @Test
    void shouldRemoveThePortProgramsWhenRestartedWithNoBypass() throws Exception {
        Await.until("the port has a program", Host.SOON, () -> programsAtPort() == 1);
        sleeve.kill();
        try {
            sleeve.start("--datapath=sleeve", "--no-bypass", vxlan.address());
            left.awaitReaches(right, Host.SOON);

            String status = sleeve.get("/status/dataplane");
            assertTrue(status.contains("Containers: over the bridge: --no-bypass"), status);
            assertFalse(status.contains("Sending:"), status);
            assertEquals(0, programsAtPort());
        } finally {
            sleeve.terminate();
            sleeve.start("--datapath=sleeve", vxlan.address());
        }
    }

    @Test
    @Soak
    void shouldUseTheBridgeAgainWhenTrafficHasEnded() {
        traffic.close();
        Await.until(
                "the bypass stops",
                Duration.ofMinutes(3),
                () -> sleeve.get("/status/dataplane").contains("too little traffic"));
        run(
                sleeve,
                "ebtables-nft -A FORWARD -p IPv4 --ip-proto icmp --ip-src "
                        + right.ip()
                        + " -j DROP");
        try {
            assertFalse(left.reaches(right), "a rule applies at once");
        } finally {
            run(sleeve, "ebtables-nft -F FORWARD");
        }
        awaitBypass();
    }

    private int programsAtPort() {
        String index = sleeve.namespace().ip("-o link show " + PORT).split(":")[0];
        return sleeve.namespace().callOrFail(() -> BypassPrograms.at(Integer.parseInt(index)));
    }
}
