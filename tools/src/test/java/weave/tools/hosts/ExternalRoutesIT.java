package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** The manual's example command programs a router between two hosts and an external client. */
@Privileged
class ExternalRoutesIT {
    private static final Path MANUAL = Path.of("../docs/operating/containers.md");
    private static final String GATEWAY = Lab.address(0, 254);

    @RegisterExtension final Lab lab = new Lab();

    private NetworkNamespace router;
    private NetworkNamespace client;

    @Test
    void shouldReachContainersFromOutsideWhenTheCommandProgramsARouter() throws IOException {
        Host one = lab.host("one").with("WEAVE_PASSWORD", "not for the ranges command");
        Host two = lab.host("two").with("WEAVE_PASSWORD", "not for the ranges command");
        connect(one, two);
        one.start(command(one), "--ipalloc-init=consensus=2");
        two.start(command(two), "--no-masq-local", one.address());
        one.awaitConnectedTo(two);
        Box left = new Box(lab, "left");
        Box right = new Box(lab, "right");
        String leftAddress = one.weave("attach", left.name()).orFail().strip();
        String rightAddress = two.weave("attach", right.name()).orFail().strip();
        awaitRoutes("10.32.0.0/13 via " + one.address(), "10.40.0.0/13 via " + two.address());
        assertFalse(Box.reaches(client, leftAddress), "the host is not exposed");

        one.weave("expose").orFail();
        Box.awaitReaches(client, leftAddress, Host.SOON);
        String exposed = two.weave("expose").orFail().strip();
        Await.until("no return route", Host.SOON, () -> !Box.reaches(client, rightAddress));
        right.namespace().ip("route add 192.0.2.0/24 via " + exposed);
        Box.awaitReaches(client, rightAddress, Host.SOON);

        two.weave("stop").orFail();
        assertEquals(List.of("10.40.0.0/13"), runs(two));
        one.weave("rmpeer", "two").orFail();
        awaitRoutes("10.32.0.0/12 via " + one.address());

        // Its saved ring still has the range, but it must not take the route back.
        Files.delete(two.folder().resolve("ranges.log"));
        two.start(command(two), one.address());
        two.awaitLog("ranges-command is paused", Host.SOON);
        two.weave("reset").orFail();
        assertEquals(List.of(""), runs(two));
        awaitRoutes("10.32.0.0/12 via " + one.address());
        assertFalse(runs(one).contains(""));

        one.weave("reset").orFail();
        assertEquals(List.of(), routes());
    }

    private void connect(Host... hosts) {
        router = lab.network(Lab.ETHERNET_MTU, hosts);
        client = lab.namespace("client");
        NetworkNamespace.join(client, "eth0", router, "out0");
        router.ip("addr add " + GATEWAY + "/24 dev hub");
        router.ip("addr add 192.0.2.1/24 dev out0");
        router.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        client.ip("addr add 192.0.2.2/24 dev eth0");
        client.ip("route add default via 192.0.2.1");
        for (Host host : hosts) {
            host.namespace().ip("route add 192.0.2.0/24 via " + GATEWAY);
            host.namespace().run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        }
    }

    /** Writes the example, which also records its arguments and the password; returns the flag. */
    private String command(Host host) throws IOException {
        String script =
                Files.readString(MANUAL)
                        .split("```(sh\n)?", -1)[1]
                        .replace("192.0.2.11", host.address())
                        .replace("-n router", "-n " + router.name());
        Path program = host.folder().resolve("ranges");
        Files.writeString(program, script + "echo \"$*${WEAVE_PASSWORD-}\" >>\"$0.log\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return "--ranges-command=" + program;
    }

    private static List<String> runs(Host host) throws IOException {
        return Files.readAllLines(host.folder().resolve("ranges.log")).stream().distinct().toList();
    }

    private List<String> routes() {
        return router.ip("route show proto 77")
                .lines()
                .map(line -> line.split(" dev ", 2)[0])
                .toList();
    }

    private void awaitRoutes(String... wanted) {
        Await.until(
                () -> List.of(wanted) + " in " + routes(),
                Host.SOON,
                () -> routes().equals(List.of(wanted)));
    }
}
