package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** A daemon that is replaced while it runs. {@code weave-bench upgrade} measures the gap. */
@Privileged
class HandoverIT {
    private static final int BLOCKS = 10;
    private static final int TAKEN_PORT = 7001;

    @RegisterExtension final Lab lab = new Lab();
    private Host one;
    private Host two;
    private Container left;
    private Container right;
    private String[] flags;

    @Test
    void shouldKeepTapNamesAndConnectionsWhenSleeveIsHandedOver() throws Exception {
        start("--handover", "--datapath=sleeve", "--password=correct-horse-battery");
        String tap = tapIndex();

        handOverUnderTraffic();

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
        left.awaitReaches(right, Host.SOON);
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
        start("--handover", "--datapath=vxlan");
        one.awaitCarriedBy("fastdp", two);

        handOverUnderTraffic();

        one.awaitCarriedBy("fastdp", two);
    }

    private void start(String... common) {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        flags = common;
        // The host that hands over dials nobody, so its neighbour must redial.
        two.start(flags);
        one.start(with("--peers=" + two.address()));
        one.awaitConnectedTo(two);
        left = lab.container(one);
        right = lab.container(two);
        register(one, "left", left);
        register(two, "right", right);
        left.awaitReaches(right, Host.SOON);
        Await.until(
                "the names have spread",
                Host.SOON,
                () -> resolves(two, "left") && resolves(one, "right"));
    }

    private static void register(Host host, String name, Container container) {
        String form = "fqdn=" + name + ".weave.local";
        assertEquals(204, host.http("PUT", "/name/" + name + "/" + container.ip(), form).code());
    }

    private static boolean resolves(Host host, String name) {
        return !Dig.on(host, "+short", name + ".weave.local").isEmpty();
    }

    private void handOverUnderTraffic() throws Exception {
        try (SteadyStream stream = SteadyStream.between(left, right);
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
