package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Containers of a real Docker. */
@Privileged
class DockerIT {
    /** Shorter than the 30 s for which a container that may be restarted keeps its address. */
    private static final Duration AT_ONCE = Duration.ofSeconds(25);

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldAttachDockersContainersByIdAndName() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            host.start("--docker-api=" + docker.endpoint());
            Box box = new Box(lab, "box");
            host.weave("attach", "10.2.0.1/16", box.name()).orFail();
            String web = docker.sleeper("web", "--hostname=a1.weave.local");
            String data = docker.sleeper("data");

            assertEquals(
                    "10.2.0.2\n",
                    host.weave(
                                    "attach",
                                    "--rewrite-hosts",
                                    "--add-host=db:10.2.0.3",
                                    "10.2.0.2/16",
                                    "web")
                            .orFail());
            assertEquals(
                    "10.2.0.3\n",
                    host.weave("attach", "10.2.0.3/16", data.substring(0, 12)).orFail());
            box.awaitReaches("10.2.0.2");
            box.awaitReaches("10.2.0.3");
            String hosts = docker.docker("exec", "web", "busybox", "cat", "/etc/hosts").orFail();
            assertTrue(hosts.contains("10.2.0.2\ta1.weave.local a1\n10.2.0.3\tdb\n"), hosts);

            String line = host.weave("ps", "web").orFail();
            assertTrue(line.startsWith(web.substring(0, 12) + " "), line);
            assertTrue(line.endsWith(" 10.2.0.2/16\n"), line);
            String pid = docker.docker("inspect", "-f", "{{.State.Pid}}", "web").orFail().strip();
            assertEquals(line, host.weave("ps", pid).orFail());
            assertTrue(host.weave("ps").orFail().contains(line));

            assertEquals("10.2.0.2\n", host.weave("detach", web).orFail());
            assertEquals("", host.weave("ps", "web").orFail());

            docker.docker("stop", "-t", "0", "data").orFail();
            refused(host, "is not running", "attach", "10.2.0.3/16", "data");
            refused(host, "no such container", "attach", "10.2.0.3/16", "nobody");
            docker.sleeper("hosts", "--net=host");
            refused(host, "weave expose", "attach", "10.2.0.4/16", "hosts");
            refused(host, "rewrite-hosts", "attach", "--rewrite-hosts", "10.2.0.4/16", box.name());
        }
    }

    /**
     * A container that is removed gives its addresses back at once, one that stops after a while.
     */
    @Test
    void shouldTakeAddressesBackFromContainersThatEnd() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            host.start("--docker-api=" + docker.endpoint());
            String stays = docker.sleeper("stays");
            String removed = docker.sleeper("removed");
            String missed = docker.sleeper("missed");
            String attached = docker.sleeper("attached");
            String address = host.weave("attach", "stays").orFail().strip();
            host.weave("attach", "removed").orFail();
            host.weave("attach", "attached").orFail();
            // Scripts that attach by themselves ask for an address only.
            host.http("POST", "/ip/" + missed + "?check-alive=true", "");
            Await.until(
                    () -> "all have addresses: " + host.get("/ip"),
                    Host.SOON,
                    () -> host.get("/ip").contains(removed) && host.get("/ip").contains(missed));
            assertTrue(host.get("/report").contains("\"" + stays + "\""), host.get("/report"));

            docker.docker("restart", "-t", "0", "stays").orFail();
            assertEquals(address + "/12", host.get("/ip/" + stays), "kept for whoever comes back");
            assertEquals(address + "\n", host.weave("attach", "stays").orFail());

            docker.docker("rm", "-f", "removed").orFail();
            Await.until(
                    () -> "the address is free again: " + host.get("/ip"),
                    AT_ONCE,
                    () -> !host.get("/ip").contains(removed));
            assertFalse(host.get("/report").contains("\"" + removed + "\""), host.get("/report"));
            assertEquals(
                    "cancelled",
                    host.http("POST", "/ip/" + removed + "?check-alive=true", "").body());
            assertFalse(host.get("/ip").contains(removed), host.get("/ip"));

            host.kill();
            docker.docker("rm", "-f", "missed", "attached").orFail();
            host.start("--docker-api=" + docker.endpoint());
            Await.until(
                    () -> "their addresses are free again, too: " + host.get("/ip"),
                    AT_ONCE,
                    () -> !host.get("/ip").contains(missed) && !host.get("/ip").contains(attached));
            assertEquals(address + "/12", host.get("/ip/" + stays));
        }
    }

    /** As side-cars do: {@code --net=container:app}. */
    @Soak
    @Test
    void shouldKeepAddressesAsLongAsOneContainerOfANamespaceRuns() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            host.start("--docker-api=" + docker.endpoint());
            Box box = new Box(lab, "box");
            host.weave("attach", "10.32.9.1/12", box.name()).orFail();
            docker.sleeper("app");
            docker.sleeper("side", "--net=container:app");
            docker.sleeper("silent", "--net=container:app");
            String address = host.weave("attach", "app").orFail();
            assertEquals(address, host.weave("attach", "side").orFail(), "it is there already");
            assertEquals("10.32.8.1\n", host.weave("attach", "10.32.8.1/12", "side").orFail());
            assertEquals("fd00::5\n", host.weave("attach", "fd00::5/64", "app").orFail());

            assertEquals(address.strip() + " 10.32.8.1\n", host.weave("detach", "side").orFail());
            assertFalse(box.reaches("10.32.8.1"));
            box.awaitReaches(address.strip());

            docker.docker("rm", "-f", "app").orFail();
            docker.sleeper("next");
            String next = host.weave("attach", "next").orFail();
            assertNotEquals(address, next);
            box.awaitReaches(address.strip());

            host.kill();
            docker.docker("rm", "-f", "side").orFail();
            host.start("--docker-api=" + docker.endpoint());
            docker.docker("rm", "-f", "next").orFail();
            awaitTaken(host, docker, next);
            box.awaitReaches(address.strip());
            docker.docker("rm", "-f", "silent").orFail();
            awaitTaken(host, docker, address);
        }
    }

    /** By what others know of them, whom a policy concerns is found out on every host. */
    @Soak
    @Test
    void shouldTellOtherHostsOfContainers() throws Exception {
        Host host = lab.host("one");
        Host other = lab.host("two");
        lab.cable(host, other);
        try (Docker docker = new Docker(host)) {
            host.start("--docker-api=" + docker.endpoint());
            docker.sleeper("early", "--label=tier=web");
            docker.sleeper("late", "--label=tier=db");
            host.weave("attach", "10.2.0.1/16", "early").orFail();
            // On sleeve it forgets a host whose daemon has exited.
            other.start("--peers=" + host.address(), "--log-level=debug", "--datapath=sleeve");
            String known = " of " + host.peerName() + " has ";
            other.awaitLogCount("container early" + known + "[10.2.0.1]", 1, Host.SOON);
            host.weave("attach", "10.2.0.2/16", "late").orFail();
            other.awaitLogCount("container late" + known + "[10.2.0.2]", 1, Host.SOON);
            // Told anew by a daemon that has forgotten all.
            host.kill();
            other.awaitLogCount("removed unreachable peer " + host.peerName(), 1, Host.SOON);
            host.start("--docker-api=" + docker.endpoint());
            other.awaitLogCount("container early" + known + "[10.2.0.1]", 2, Host.SOON);
        }
    }

    /** Waits until somebody else is given an address. */
    private static void awaitTaken(Host host, Docker docker, String address) {
        String name = "taker" + address.strip();
        docker.sleeper(name);
        Await.until(
                () -> address + " is free: " + host.get("/ip"),
                AT_ONCE,
                () -> !host.get("/ip").contains("\"" + address.strip() + "/"));
        assertEquals(address, host.weave("attach", name).orFail());
    }

    private static void refused(Host host, String reason, String... command) {
        NetworkNamespace.Result result = host.weave(command);
        assertTrue(result.exit() != 0, result.stdout());
        assertEquals(1, result.stderr().strip().lines().count(), result.stderr());
        assertTrue(result.stderr().contains(reason), result.stderr());
    }
}
