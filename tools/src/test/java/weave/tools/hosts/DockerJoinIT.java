package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Containers of a real Docker that nobody attaches by hand. */
@Privileged
class DockerJoinIT {
    /** Has a shell tell the address on the switch. */
    private static final String TELL = "busybox ifconfig ethwe | busybox grep -o 'addr:[0-9.]*'";

    private static final String RUN = "run --rm --net=none -eWEAVE_CIDR=";
    private static final String QUICK = "--stop-signal=KILL";
    private static final String DNS = "--dns-listen-address=172.17.0.1:53";

    @RegisterExtension final Lab lab = new Lab();

    /** What is in the image, and who runs it, does not matter. */
    @Test
    void shouldBeginProgramsWhenTheyAreOnTheSwitch() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            String[] flags = {
                "--proxy",
                "--rewrite-inspect",
                "--hostname-match=^(?P<app_name>[a-z]+)$",
                "--hostname-replacement=my-$app_name"
            };
            start(host, docker, flags);
            for (String options :
                    List.of("", " --user=7:7 --read-only --cap-drop=ALL", " --init")) {
                String run = RUN + "10.2.0.1/16" + options + " busy sh -c";
                assertEquals("addr:10.2.0.1\n", proxied(host, run, TELL).orFail());
            }
            assertEquals(
                    "10.2.0.1\ta1\n",
                    proxied(host, RUN + "10.2.0.1/16 --hostname=a1 busy busybox grep a1 /etc/hosts")
                            .orFail());
            assertEquals(7, proxied(host, RUN + " busy sh -c", "exit 7").exit());
            Result absent = proxied(host, RUN + " busy nosuch");
            assertEquals(127, absent.exit());
            assertEquals("exec: \"nosuch\": executable file not found in $PATH\n", absent.stderr());

            proxied(host, "run -d --name=app -eWEAVE_CIDR=10.2.0.9/16 busy sleep 99").orFail();
            String format =
                    "{{.NetworkSettings.IPAddress}}/{{.NetworkSettings.IPPrefixLen}}"
                            + " {{.NetworkSettings.MacAddress}}";
            String mac = docker.exec("app", "cat", "/sys/class/net/ethwe/address").orFail();
            assertEquals("10.2.0.9/16 " + mac, proxied(host, "inspect app -f", format).orFail());
            assertEquals("10.2.0.9\n", host.weave("dns-lookup", "my-app").orFail());
            assertEquals(
                    "sleep\0" + "99\0",
                    proxied(host, "exec app busybox cat /proc/1/cmdline").orFail());
            proxied(host, "commit app copy").orFail();
            assertEquals(
                    "addr:10.2.0.8\n",
                    proxied(host, RUN + "10.2.0.8/16 copy sh -c", TELL).orFail());
            assertEquals("", proxied(host, RUN + "none copy sh -c", TELL).stdout());

            host.terminate();
            docker.docker("rename", "app", "next").orFail();
            start(host, docker, flags);
            Await.until(
                    "the DNS name follows the rename",
                    Host.SOON,
                    () -> host.weave("dns-lookup", "my-next").stdout().equals("10.2.0.9\n"));
            assertEquals("10.2.0.9/16 " + mac, proxied(host, "inspect next -f", format).orFail());
        }
    }

    @Test
    void shouldKeepTheUsersFilesWhenTheyAreAtTheWaitProgramsMountPoint() throws Exception {
        Host host = lab.host("one");
        Path data = Files.createDirectories(host.folder().resolve("data"));
        Files.writeString(data.resolve("file"), "mine\n");
        try (Docker docker = new Docker(host)) {
            start(host, docker, "--proxy");
            proxied(host, "create --name=plain busy sleep 99").orFail();
            proxied(host, "create --name=data -v " + data + ":/w busy sleep 99").orFail();
            // The command does not name /w, so only the mount can move the wait program.
            String read = TELL + "; busybox cat /[w]/file";
            for (String mount :
                    List.of(
                            "-v " + data + ":/w:ro",
                            "--mount=type=bind,src=" + data + "/file,dst=/w/file",
                            "--volumes-from=data --volumes-from=plain")) {
                String run = RUN + "10.2.0.1/16 " + mount + " busy sh -c";
                assertEquals("addr:10.2.0.1\nmine\n", proxied(host, run, read).orFail(), mount);
            }
            String write = "cd /[w] && echo new >new && busybox ls";
            for (String mount : List.of("--tmpfs=/w", "-w /w", "-v /w --volumes-from=plain")) {
                String run = RUN + " " + mount + " busy sh -c";
                assertEquals("new\n", proxied(host, run, write).orFail(), mount);
            }
            proxied(host, "commit data copy").orFail();
            assertEquals(
                    "[]\n",
                    docker.docker("inspect", "-f", "{{.Config.Entrypoint}}", "copy").orFail());
        }
    }

    @Test
    void shouldEndContainersThatCannotBeAttached() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            start(host, docker, "--proxy");
            Result nonsense = proxied(host, RUN + "10.2.0.1/33 busy sleep 99");
            assertNotEquals(0, nonsense.exit());
            assertTrue(nonsense.stderr().contains("WEAVE_CIDR: "), nonsense.stderr());

            docker.sleeper("first", QUICK);
            host.weave("attach", "10.32.0.9/12", "first").orFail();
            Result taken =
                    proxied(host, "run -d --name=next -eWEAVE_CIDR=10.32.0.9/12 busy sleep 99");
            assertNotEquals(0, taken.exit());
            assertTrue(taken.stderr().contains("cannot attach container"), taken.stderr());
            assertTrue(taken.stderr().contains("10.32.0.9"), taken.stderr());
            Await.until(
                    "it does not wait for ever",
                    Host.SOON,
                    () -> docker.docker("ps", "-q", "--filter=name=next").stdout().isEmpty());
        }
    }

    /** Whoever starts it past the proxy has it wait for as long as it takes. */
    @Soak
    @Test
    void shouldHaveAllProgramsOfAContainerWait() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            start(host, docker, "--proxy");
            String wish = " --net=none -eWEAVE_CIDR=10.32.0.9/12 busy sleep 99";
            proxied(host, "run -d --stop-signal=KILL --name=first" + wish).orFail();
            proxied(host, "create --stop-signal=KILL --name=next" + wish).orFail();
            docker.docker("start", "next").orFail();
            host.awaitLogCount("cannot attach container next: ", 1, Host.SOON);
            CompletableFuture<Result> told =
                    CompletableFuture.supplyAsync(() -> proxied(host, "exec next sh -c", TELL));
            Await.until(
                    "the second program waits, too",
                    Host.SOON,
                    () -> docker.docker("top", "next").stdout().contains("/w/w -s sh"));
            docker.docker("rm", "-f", "first").orFail();
            assertEquals("addr:10.32.0.9\n", told.get().orFail());
        }
    }

    @Soak
    @Test
    void shouldAttachManyAtOnce() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            start(host, docker, "--proxy");
            List<CompletableFuture<String>> told =
                    IntStream.range(0, 20)
                            .mapToObj(_ ->
                                    CompletableFuture.supplyAsync(
                                            () -> proxied(host, RUN + " busy sh -c", TELL).orFail(),
                                            Thread::startVirtualThread))
                            .toList();
            Set<String> addresses = new HashSet<>();
            for (CompletableFuture<String> one : told) {
                addresses.add(one.get());
            }
            assertFalse(addresses.contains(""));
        }
    }

    @Soak
    @Tag(Sid.TAG)
    @Test
    void shouldGiveContainersNamesOnAllHosts() throws Exception {
        Host one = lab.host("one").keepMounts();
        Host two = lab.host("two").keepMounts();
        lab.cable(one, two);
        try (Docker first = Docker.installed(one);
                Docker second = Docker.newest(two)) {
            start(one, first, "--proxy", DNS);
            start(two, second, "--proxy", DNS, "--peers=" + one.address());
            one.awaitConnectedTo(two);
            proxied(
                            one,
                            "run -d --stop-signal=KILL --restart=always --hostname=web.weave.local"
                                    + " --name=web busy sleep 600")
                    .orFail();
            Await.until(
                    () -> "web has a name on both hosts: " + two.weave("status", "dns"),
                    Host.SOON,
                    () -> !two.weave("dns-lookup", "web").stdout().isBlank());
            String ping = "run --rm busy busybox ping -c 1 -W 5 web";
            Await.until(
                    "its first packet is answered",
                    Host.SOON,
                    () -> proxied(two, ping).exit() == 0);

            // A qualified host name means no search domain, and short names must still resolve.
            first.docker("network", "create", "own").orFail();
            for (String options : List.of("--name=a1", "-h b.example.com", "--name=c1 --net=own")) {
                String run = "run --rm " + options + " busy sh -c";
                String script = "busybox ping -c 1 -W 5 web && busybox cat /etc/resolv.conf";
                String output = proxied(one, run, script).orFail();
                assertFalse(output.contains("search weave.local"), output);
            }

            // Nobody starts it again but Docker.
            String address = one.weave("dns-lookup", "web").orFail();
            first.stop();
            first.start();
            Await.until(
                    () -> "it is back: " + String.join("\n", one.log()),
                    Host.SOON,
                    () -> proxied(two, ping).exit() == 0);
            assertEquals(address, one.weave("dns-lookup", "web").orFail());

            // It waits for a daemon that is away.
            one.kill();
            first.docker("restart", "web").orFail();
            assertFalse(first.exec("web", "ifconfig", "ethwe").exit() == 0);
            start(one, first, "--proxy", DNS, "--peers=" + two.address());
            one.awaitConnectedTo(two);
            Await.until(
                    () -> "it is attached: " + String.join("\n", one.log()),
                    Host.SOON,
                    () -> proxied(two, ping).exit() == 0);
        }
    }

    @Test
    void shouldAttachContainersWithALabel() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            docker.sleeper("early", QUICK, "--restart=always", "--label=WEAVE_CIDR=10.2.0.1/16");
            docker.sleeper("other", QUICK);
            docker.sleeper("none", QUICK, "-eWEAVE_CIDR=none");
            docker.sleeper("host", QUICK, "--net=host", "--label=WEAVE_CIDR=");
            host.start("--docker-api=" + docker.endpoint(), "--attach=label");
            Box box = new Box(lab, "box");
            host.weave("attach", "10.2.9.9/16", box.name()).orFail();
            box.awaitReaches("10.2.0.1");
            docker.sleeper("late", QUICK, "-eWEAVE_CIDR=10.2.0.2/16", "--hostname=a1.weave.local");
            box.awaitReaches("10.2.0.2");
            Await.until(
                    "it has a name",
                    Host.SOON,
                    () -> host.weave("dns-lookup", "a1").stdout().equals("10.2.0.2\n"));
            Await.until(
                    "it knows its own",
                    Host.SOON,
                    () ->
                            docker.exec("late", "cat", "/etc/hosts")
                                    .stdout()
                                    .contains("10.2.0.2\ta1.weave.local a1\n"));

            IntStream.range(0, 20)
                    .parallel()
                    .forEach(i ->
                            docker.sleeper("many" + i, QUICK, "--label=WEAVE_CIDR=net:default"));
            Await.until(
                    () ->
                            "all have addresses: "
                                    + host.weave("ps").stdout()
                                    + docker.docker("ps", "-a").stdout(),
                    Host.SOON,
                    () ->
                            host.weave("ps")
                                            .stdout()
                                            .lines()
                                            .filter(l -> l.contains(" 10.32."))
                                            .count()
                                    == 20);

            docker.stop();
            Await.until(
                    () -> "status tells what is missing: " + host.get("/status"),
                    Host.SOON,
                    () -> host.get("/status").contains("until Docker answers"));
            docker.start();
            box.awaitReaches("10.2.0.1");
            host.kill();
            docker.docker("restart", "early").orFail();
            // The kernel takes its time to remove what the container had before.
            Await.until("nobody attaches it", Host.SOON, () -> !box.reaches("10.2.0.1"));
            host.start("--docker-api=" + docker.endpoint(), "--attach=label");
            box.awaitReaches("10.2.0.1");
            for (String alone : List.of("other", "none")) {
                docker.docker("start", alone).orFail();
                assertEquals("", host.weave("ps", alone).orFail());
            }
            List<String> complaints =
                    host.log().stream()
                            .filter(line -> line.startsWith("WARN"))
                            .filter(line -> !line.contains(" no password is set, "))
                            .toList();
            assertEquals(List.of(), complaints);
        }
    }

    /** Says why once, and tries again. */
    @Soak
    @Test
    void shouldAttachContainersWhenWhatTheyWishIsFree() throws Exception {
        Host host = lab.host("one");
        try (Docker docker = new Docker(host)) {
            host.start("--docker-api=" + docker.endpoint(), "--attach=label");
            docker.sleeper("first", QUICK, "-eWEAVE_CIDR=10.32.0.9/12");
            awaitAddress(host, "first");
            docker.sleeper("second", QUICK, "-eWEAVE_CIDR=10.32.0.9/12");
            docker.sleeper("third", QUICK, "-eWEAVE_CIDR=10.32.0.9");
            host.awaitLogCount("cannot attach container second: ", 1, Host.SOON);
            host.awaitLogCount("container third is not attached: WEAVE_CIDR: ", 1, Host.SOON);
            docker.docker("rm", "-f", "first").orFail();
            awaitAddress(host, "second");
            assertEquals(
                    1,
                    host.log().stream()
                            .filter(line -> line.contains("container second: "))
                            .count());
        }
    }

    private static void awaitAddress(Host host, String container) {
        Await.until(
                () -> container + " has its address: " + String.join("\n", host.log()),
                Host.SOON,
                () -> host.weave("ps", container).stdout().endsWith(" 10.32.0.9/12\n"));
    }

    private static void start(Host host, Docker docker, String... flags) {
        List<String> all =
                new ArrayList<>(List.of("--docker-api=" + docker.endpoint(), "-H=" + proxy(host)));
        all.addAll(List.of(flags));
        host.start(all.toArray(String[]::new));
    }

    private static String proxy(Host host) {
        return "unix://" + host.folder().resolve("proxy.sock");
    }

    /** Has Docker's client ask the proxy: for these words, and others that may have blanks. */
    private static Result proxied(Host host, String words, String... others) {
        List<String> all =
                new ArrayList<>(List.of("timeout", "60", "docker", "--host=" + proxy(host)));
        all.addAll(List.of(words.split(" ")));
        all.addAll(List.of(others));
        return host.namespace().run(all.toArray(String[]::new));
    }
}
