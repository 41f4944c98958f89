package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Somebody takes away what a daemon made, or was there before it. */
@Privileged
class InterferenceIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldRestoreTheBridgeAndThePort() {
        Host host = lab.host("alone").start();
        String address = host.peerName();
        host.namespace().ip("link set weave-tap nomaster");
        host.awaitLog("weave-tap was removed from bridge weave", Host.SOON);
        host.awaitLog("bridge restored", Host.SOON);
        assertTrue(host.namespace().ip("link show weave-tap").contains("master weave"));
        host.namespace().ip("link del weave");
        host.awaitLog("bridge weave is gone: another process deleted it", Host.SOON);
        host.awaitLogCount("bridge restored", 2, Host.SOON);
        String bridge = host.namespace().ip("link show weave");
        assertTrue(bridge.contains(address) && bridge.contains("mtu 1376"), bridge);
        assertTrue(host.namespace().ip("link show weave-tap").contains("master weave"));
    }

    @Test
    void shouldTellOfLinksThatAreSwitchedOffAndSwitchThemOnAgain() {
        Host host = lab.host("alone").start();
        assertFalse(host.get("/status").contains("Trouble"), host.get("/status"));
        for (String link : new String[] {"weave", "weave-tap"}) {
            host.namespace().ip("link set " + link + " down");
            Await.until(
                    () -> "status tells of " + link + ": " + host.get("/status"),
                    Host.SOON,
                    () -> host.get("/status").contains("Trouble: " + link + " is down"));
            Await.until(
                    link + " is up again",
                    Host.SOON,
                    () -> host.namespace().ip("link show " + link).contains(",UP"));
            Await.until(
                    () -> "status is content: " + host.get("/status"),
                    Host.SOON,
                    () -> !host.get("/status").contains("Trouble"));
        }
        assertEquals(
                2,
                host.log().stream()
                        .filter(line -> line.contains("is down: another process"))
                        .count());
    }

    @Test
    void shouldLeaveNothingBehindWhenTheStartFails() {
        Host host = lab.host("alone").start();
        refused(host, "another weaved running", "--http-addr=", "--status-addr=");
        refused(host, "--host: 192.0.2.9 is not an address of this host", "--host=192.0.2.9");
        refused(
                host,
                "cannot listen at 192.0.2.9:80: cannot assign requested address",
                "--port=7000",
                "--http-addr=192.0.2.9:80");
        refused(
                host,
                "cannot write /proc/xstate.lock: no such file or directory",
                "--db-prefix=/proc/x");
        String used = host.folder().resolve("weave").toString();
        refused(
                host,
                "another weaved uses " + used + "; stop it first, or choose another --db-prefix",
                "--db-prefix=" + used);
    }

    private static void refused(Host host, String reason, String... flags) {
        var command =
                new ArrayList<>(
                        List.of(
                                Host.WEAVED,
                                "--interface=weave9",
                                "--db-prefix=" + host.folder().resolve("other/weave")));
        command.addAll(List.of(flags));
        NetworkNamespace.Result result = host.namespace().run(command.toArray(String[]::new));
        assertEquals(1, result.exit(), result.stderr());
        String last = result.stderr().lines().toList().getLast();
        assertTrue(last.startsWith("ERRO: ") && last.contains(reason), result.stderr());
        assertFalse(host.namespace().ip("link").contains("weave9"), reason);
    }
}
