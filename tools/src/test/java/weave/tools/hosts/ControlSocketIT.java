package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.HostAccounts.User.MEMBER;
import static weave.tools.hosts.HostAccounts.User.OTHER;
import static weave.tools.hosts.HostAccounts.User.ROOT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;

/** With {@code --http-read-only}, only root and the group weave change anything. */
@Privileged
class ControlSocketIT {
    private static final String READ_ONLY = "--http-read-only";
    private static final String TARGET = "198.51.100.1";

    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: closed}
            spec: {podSelector: {}}
            """;

    /** Prints the status of each attempt; 000 is no connection. */
    private static final String KEEP_TRYING =
            """
            try() { curl -q -s --noproxy '*' -m 20 -o /dev/null -w "$kind %{http_code}\\n" "$@"; }
            while :; do
                kind=tcp; try -d peer="$1" 127.0.0.1:6784/connect
                kind=socket; try -d peer="$1" --unix-socket "$2" localhost/connect
                sleep 0.02
            done
            """;

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private HostAccounts accounts;

    @BeforeEach
    void makeHost() {
        host = lab.host("guarded");
        accounts = new HostAccounts(host);
    }

    @Test
    void shouldLetNothingThroughWhenAUserKeepsTryingDuringRestarts() throws Exception {
        // As the CNI plugin leaves it, and with the loosest umask.
        accounts.shell("chmod 700 /run/weave");
        host.by("sh", "-c", "umask 0; exec \"$0\" \"$@\"", Host.WEAVED);
        String namespace = accounts.shell("stat -L -c %i /proc/self/ns/net").strip();
        String socket = "/run/weave/control@" + namespace + ".sock";
        Path attempts = host.folder().resolve("attempts");
        Process client =
                host.start(attempts, OTHER.command("sh", "-c", KEEP_TRYING, "sh", TARGET, socket));
        try {
            // A kill leaves a stale socket.
            for (Runnable end : List.<Runnable>of(host::kill, host::terminate)) {
                startAndAwaitRefusal(attempts);
                end.run();
            }
            accounts.shell("test ! -e " + socket);
            startAndAwaitRefusal(attempts);
        } finally {
            client.destroyForcibly().waitFor();
        }
        assertEquals(Set.of("tcp 000", "tcp 403", "socket 000"), Set.copyOf(lines(attempts)));
        assertEquals("660 root weave\n", accounts.shell("stat -c '%a %U %G' " + socket));

        for (String command : List.of("connect " + TARGET, "stop", "reset --force")) {
            Result refused = accounts.weave(OTHER, command.split(" ", -1));
            assertEquals(1, refused.exit(), command);
            assertEquals(
                    "weave: permission denied for "
                            + socket
                            + ": run the command as root or as a member of the group weave\n",
                    refused.stderr());
        }
        assertEquals("", accounts.weave(OTHER, "status", "targets").orFail());
        accounts.weave(MEMBER, "connect", TARGET).orFail();
        assertEquals(TARGET + "\n", host.get("/status/targets"));
        Box box = new Box(lab, "box");
        accounts.weave(MEMBER, "attach", "10.2.0.1/16", box.name()).orFail();
        accounts.weave(MEMBER, "dns-add", box.name(), "-h", "box.weave.local").orFail();
        assertTrue(accounts.weave(OTHER, "ps", box.name()).orFail().contains("10.2.0.1/16"));
        accounts.weave(MEMBER, "reset").orFail();
        assertFalse(host.namespace().ip("link").contains(" weave:"));
    }

    @Test
    void shouldRefuseEveryRouteOverTcpWhenItDoesMoreThanRead() throws Exception {
        Path policy = Files.writeString(host.folder().resolve("policy.yaml"), POLICY);
        accounts.shell("sed -i '/^weave:/d' /etc/group");
        host.start(READ_ONLY, "--control-socket=/run/own/api.sock", "--policy=" + policy);
        assertEquals("600 root\n", accounts.shell("stat -c '%a %U' /run/own/api.sock"));
        Set<String> restricted = Set.of("/ring", "/ipam/check", "/ident/x", "/policy/log");
        for (String route : lines(Path.of("src/test/resources/released/routes.txt"))) {
            String[] parts = route.replaceAll("\\{\\w+}", "x").split(" ", 2);
            if (!parts[0].equals("GET") || restricted.contains(parts[1])) {
                HttpAnswer answer = host.http(parts[0], parts[1], "");
                assertEquals(403, answer.code(), route);
                assertTrue(answer.body().contains("--unix-socket /run/own/api.sock"), route);
            }
        }
        assertEquals(403, host.http("HEAD", "/ring", "").code());
        assertEquals(403, host.http("GET", "/ps?container=%2Froot%2Fx", "").code());
        for (String path : List.of("/report", "/metrics", "/ps", "/policy", "/page/icon.svg")) {
            assertEquals(200, host.http("GET", path, "").code(), path);
        }

        // The writer stays blocked until the pipe is opened for reading.
        accounts.shell("mkfifo /run/pipe");
        Process writer =
                host.start(host.folder().resolve("pipe"), List.of("sh", "-c", "echo x >/run/pipe"));
        try {
            Path log = host.folder().resolve("policy.log");
            Process follower = host.start(log, ROOT.command(HostAccounts.WEAVE, "policy", "log"));
            try {
                accounts.weave(ROOT, "prime").orFail();
                assertEquals(404, host.http("GET", "/trace?from=/run/pipe&to=guarded", "").code());
                assertEquals("x\n", accounts.shell("timeout 60 cat /run/pipe"));
                assertEquals(1, accounts.weave(OTHER, "policy", "log").exit());
                assertTrue(follower.isAlive(), () -> lines(log).toString());
            } finally {
                follower.destroyForcibly().waitFor();
            }
        } finally {
            writer.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldReachOnlyTheAddressedDaemonWhenSeveralShareRun() {
        Host remote = lab.host("remote");
        Host neighbour = lab.host("neighbour");
        lab.cable(host, remote);
        String shared = "--mount=/proc/" + host.start(READ_ONLY).pid() + "/ns/mnt";
        neighbour.by("nsenter", shared, Host.WEAVED).start(READ_ONLY, "--no-dns");
        neighbour.run(List.of("nsenter", shared, HostAccounts.WEAVE, "connect", TARGET)).orFail();
        assertEquals(TARGET + "\n", neighbour.get("/status/targets"));

        // The remote daemon names a path at which the local one listens here.
        String socket =
                accounts.shell("echo /run/weave/control@$(stat -L -c %i /proc/self/ns/net).sock");
        remote.start(READ_ONLY, "--control-socket=" + socket.strip(), "--http-addr=:6784");
        Result refused =
                accounts.weave(
                        ROOT, "--http-addr=" + remote.address() + ":6784", "connect", TARGET);
        assertNotEquals(0, refused.exit());
        assertTrue(refused.stderr().contains("not reachable from here"), refused.stderr());
        assertEquals("", host.get("/status/targets"));
    }

    private void startAndAwaitRefusal(Path attempts) {
        int before = lines(attempts).size();
        host.start(READ_ONLY);
        Await.until(
                "the client is refused on both paths",
                Host.SOON,
                () -> lines(attempts).stream().skip(before).filter("tcp 403"::equals).count() >= 3);
        assertEquals("", host.get("/status/targets"));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
