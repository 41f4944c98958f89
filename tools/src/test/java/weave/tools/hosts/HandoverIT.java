package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.hosts.SteadyDatagrams.Gap;

/**
 * A daemon that is replaced while it runs, under a policy. These tests count lost datagrams; {@code
 * weave-bench upgrade} measures the time.
 */
@Privileged
class HandoverIT {
    private static final int BLOCKS = 10;
    private static final int TAKEN_PORT = 7001;
    private static final int FIRST_PORT = 5000;
    private static final String LEFT_ADDRESS = "10.32.0.1";

    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: friends}
            spec:
              podSelector: {}
              ingress:
              - from:
                - podSelector: {names: ["*-left-*", "*-right-*", "*-friend-*"]}
            """;

    @RegisterExtension final Lab lab = new Lab();
    private final List<SteadyDatagrams> betweenHosts = new ArrayList<>();
    private final List<SteadyDatagrams> forbidden = new ArrayList<>();
    private final List<SteadyDatagrams> all = new ArrayList<>();
    private SteadyDatagrams local;
    private Host one;
    private Host two;
    private NamedContainer left;
    private NamedContainer right;
    private String[] flags;
    private String program = Host.WEAVED;

    @AfterEach
    void stopDatagrams() throws IOException {
        for (SteadyDatagrams datagrams : all) {
            datagrams.close();
        }
    }

    @Test
    void shouldKeepTapNamesAndConnectionsWhenSleeveIsHandedOver() throws Exception {
        start("sleeve", "--datapath=sleeve", "--password=correct-horse-battery");
        String tap = tapIndex();
        int before = betweenHosts.getFirst().sent();

        handOverUnderTraffic();

        // One reconnection loses frames. They must be far fewer than arrive during the successor's
        // start, which a busy machine prolongs just as much.
        for (SteadyDatagrams datagrams : betweenHosts) {
            List<Gap> gaps = datagrams.awaitGaps();
            String lost = "lost " + datagrams + " since number " + before + ": " + gaps;
            System.out.println(lost);
            assertTrue(gaps.size() <= 1, lost);
            assertTrue(
                    gaps.stream().allMatch(gap -> gap.count() < (gap.first() - before) / 3), lost);
        }
        assertEquals(tap, tapIndex());
        assertFalse(String.join("\n", one.log()).contains("removed unreachable peer"));

        // This successor fails after the running daemon has released its state and sockets.
        long pid = two.pid();
        try (ServerSocket _ = two.namespace().call(() -> new ServerSocket(TAKEN_PORT))) {
            Process failing = two.startSuccessor(with("--metrics-addr=127.0.0.1:" + TAKEN_PORT));
            assertTrue(failing.waitFor(Host.SOON.toSeconds(), TimeUnit.SECONDS));
            assertEquals(1, failing.exitValue());
        }
        two.awaitLog("the new daemon did not start", Host.SOON);
        two.awaitAnswers();
        Box.awaitReaches(left.namespace(), right.ip(), Host.SOON);
        requireLocalAndForbiddenUnaffected();
        assertEquals(pid, two.pid());
        assertEquals(List.of(right.ip()), Dig.on(two, "+short", "right.weave.local"));

        two.terminate();
        assertEquals(
                "",
                two.run(List.of("sh", "-c", "ls /run/weave | grep -e handover -e warm-up"))
                        .stdout());
    }

    @Test
    void shouldKeepNamesAndConnectionsWhenTheKernelDatapathIsHandedOver() throws Exception {
        start("fastdp", "--datapath=vxlan");

        handOverUnderTraffic();

        one.awaitCarriedBy("fastdp", two);
        requireAllUnaffected();

        // A daemon may hang before it ends, and so be silent while its connections are open.
        one.pauseUntilMissedBy(two);
        one.kill();

        // No peer can send the other host's workloads to the next daemon.
        two.kill();
        two.start(flags);
        two.awaitLogCount("Network policy is on", 3, Host.SOON);
        requireAllUnaffected();
    }

    @Test
    @Soak
    void shouldKeepNamesWhenTheSuccessorStartsSlowly() throws Exception {
        start("fastdp", "--datapath=vxlan");
        try (SteadyQueries here = new SteadyQueries(two, "left.weave.local");
                SteadyQueries there = new SteadyQueries(one, "right.weave.local")) {
            long successor = two.startSuccessor(flags).pid();
            two.awaitLog("Handing over to a new daemon", Host.SOON);
            two.signal("STOP", successor);
            // The first dial, the redial, and one more after each of two handshake timeouts.
            one.awaitLogCount("attempting connection", 4, Host.SOON);
            two.signal("CONT", successor);
            two.awaitLog("Took over from the previous daemon", Host.SOON);

            here.requireAllResolved();
            there.requireAllResolved();
        }
        requireAllUnaffected();
    }

    @Test
    @Soak
    @Tag("released")
    @Tag("later")
    void shouldLoseNothingWhenTheReleasedDaemonHandsOver() throws Exception {
        program = Host.releasedWeaved();
        start("fastdp", "--datapath=vxlan");
        boolean savesWorkloads = !two.releasedVersion().equals("0.1.0");

        // After a release that saves none, the second upgrade must not trust the first one's file.
        for (int upgrades = 1; upgrades <= 2; upgrades++) {
            two.by(Host.WEAVED).handOver(flags);
            if (savesWorkloads) {
                two.awaitLogCount("Network policy is on", 2 * upgrades, Host.SOON);
            } else {
                two.awaitLogCount("Keeping the enforced policies", upgrades, Host.SOON);
            }
            Await.until(
                    "the successor enforces its own tables",
                    Host.SOON,
                    () -> !two.weave("policy", "status").stdout().contains("waiting for"));
            requireAllUnaffected();
            if (upgrades == 1) {
                two.by(program).handOver(flags);
            }
            if (upgrades == 1 && !savesWorkloads) {
                // The release itself starts without the other host's workloads.
                one.awaitCarriedBy("fastdp", two);
                Box.awaitReaches(left.namespace(), right.ip(), Host.SOON);
                betweenHosts.clear();
                betweenHosts.addAll(List.of(send(left, right), send(right, left)));
                betweenHosts.forEach(SteadyDatagrams::awaitArrivals);
            }
        }
    }

    private void requireAllUnaffected() {
        betweenHosts.forEach(SteadyDatagrams::requireNoneLost);
        requireLocalAndForbiddenUnaffected();
    }

    private void start(String overlay, String... common) throws Exception {
        one = lab.host("one").by(program);
        two = lab.host("two").by(program);
        lab.cable(one, two);
        Path policy = Files.writeString(lab.folder().resolve("policy.yaml"), POLICY);
        flags =
                Stream.concat(Stream.of("--handover", "--policy=" + policy), Stream.of(common))
                        .toArray(String[]::new);
        // The host that hands over dials nobody, so its neighbour must redial.
        two.start(flags);
        one.start(with("--peers=" + two.address()));
        one.awaitCarriedBy(overlay, two);
        left = NamedContainer.attach(lab, one, "left", LEFT_ADDRESS);
        right = NamedContainer.attach(lab, two, "right", "10.32.0.2");
        register(one, "left", left);
        register(two, "right", right);
        Await.until(
                "the names have spread",
                Host.SOON,
                () -> resolves(two, "left") && resolves(one, "right"));

        NamedContainer nearStranger = NamedContainer.attach(lab, two, "stranger", "10.32.0.3");
        local = send(NamedContainer.attach(lab, two, "friend", "10.32.0.4"), right);
        forbidden.add(send(NamedContainer.attach(lab, one, "stranger", "10.32.0.5"), right));
        forbidden.addAll(List.of(send(nearStranger, right), send(nearStranger, left)));
        betweenHosts.addAll(List.of(send(left, right), send(right, left)));
        betweenHosts.forEach(SteadyDatagrams::awaitArrivals);
        requireLocalAndForbiddenUnaffected();
    }

    private SteadyDatagrams send(NamedContainer from, NamedContainer to) throws Exception {
        all.add(new SteadyDatagrams(from, to, FIRST_PORT + all.size()));
        return all.getLast();
    }

    private void requireLocalAndForbiddenUnaffected() {
        local.requireNoneLost();
        forbidden.forEach(SteadyDatagrams::requireNoneArrived);
    }

    private static void register(Host host, String name, NamedContainer container) {
        String form = "fqdn=" + name + ".weave.local";
        assertEquals(204, host.http("PUT", "/name/" + name + "/" + container.ip(), form).code());
    }

    private static boolean resolves(Host host, String name) {
        return !Dig.on(host, "+short", name + ".weave.local").isEmpty();
    }

    private void handOverUnderTraffic() throws Exception {
        try (SteadyStream stream =
                        SteadyStream.between(left.namespace(), right.namespace(), right.ip());
                SteadyQueries here = new SteadyQueries(two, "left.weave.local");
                SteadyQueries there = new SteadyQueries(one, "right.weave.local")) {
            stream.awaitMore(BLOCKS, Host.SOON);

            two.handOver(flags);

            stream.awaitMore(BLOCKS, Host.SOON);
            here.requireAllResolved();
            there.requireAllResolved();
        }
    }

    private String[] with(String flag) {
        return Stream.concat(Stream.of(flags), Stream.of(flag)).toArray(String[]::new);
    }

    private String tapIndex() {
        return two.namespace().ip("-o link show weave-tap").split(":")[0];
    }
}
