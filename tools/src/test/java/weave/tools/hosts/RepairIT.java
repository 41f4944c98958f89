package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** Damages a host in random combinations; the daemon must bring it back to the same state. */
@Privileged
class RepairIT {
    private static final int DAMAGES_PER_ROUND = 4;
    private static final String PORT = "$(ls /sys/class/net | grep vethwepl)";
    private static final String DETACH_BYPASS = ": detach the bypass program";
    private static final Pattern LINK_STATE = Pattern.compile("[<,]UP[,>]|mtu \\d+|master \\S+");

    /** Each is a shell command that fails if an earlier damage has removed its object. */
    private static final List<String> DAMAGES =
            List.of(
                    "ip link set weave down",
                    "ip link set weave-tap down",
                    "ip link set weave-tap nomaster",
                    "ip link set vxlan-6784 down",
                    "ip link set vxlan-6784-end down",
                    "ip link del vxlan-6784",
                    "ip link del vxlan-6784-br",
                    "ip link set " + PORT + " down",
                    "ip link set " + PORT + " nomaster",
                    "ip link del weave",
                    "ip address flush dev weave",
                    "iptables -w -F",
                    "iptables -w -t nat -F",
                    "iptables -w -t mangle -F",
                    DETACH_BYPASS);

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldRestoreTheHostWhenEachDamageIsDoneOnce() throws Exception {
        damage(1);
    }

    @Test
    void shouldRestoreEachProgramWhenItIsDeletedReplacedOrPreceded() throws Exception {
        try (ProgramRepairLab programs = new ProgramRepairLab(lab)) {
            for (int round = 0; round < 3; round++) {
                programs.deleteOutboundProgramDuringAnInspection();
            }
            programs.damageEachProgram();
            programs.damageAllAndStopTheDaemon();
        }
    }

    @Soak
    @Test
    void shouldRestoreTheHostWhenDamagesAreCombinedInManyWays() throws Exception {
        damage(6);
    }

    @Soak
    @Test
    void shouldRepairAndReleaseWhenIptablesAndDockerHang() throws Exception {
        Host host = lab.host("one");
        Path hang = host.folder().resolve("hang");
        Path socket = host.folder().resolve("docker.sock");
        Path hanging = host.folder().resolve("hanging");
        host.with("PATH", hangingIptables(hang, hanging) + ":" + System.getenv("PATH"));
        try (ServerSocketChannel docker = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            // It never accepts, so each request waits for its timeout.
            docker.bind(UnixDomainSocketAddress.of(socket));
            host.start("--docker-api=unix://" + socket);
            Box box = new Box(lab, "box");
            host.weave("attach", "10.2.0.1/16", box.name()).orFail();
            host.weave("expose", "10.2.0.99/16").orFail();
            Files.createFile(hang);
            host.namespace().run("iptables", "-w", "-t", "nat", "-F").orFail();
            Await.until("the daemon calls iptables", Host.SOON, () -> Files.exists(hanging));

            host.namespace().ip("link del weave");
            Box.awaitReaches(host.namespace(), "10.2.0.1", Host.SOON);
            host.namespace().run("sh", "-c", "ip link del " + PORT).orFail();
            host.awaitLog(" is gone$", Host.SOON);

            String tasks = host.weave("status", "tasks").orFail();
            assertTrue(tasks.matches("(?s).*\\nfirewall +(running|failing) .*"), tasks);
        } finally {
            Files.deleteIfExists(hang);
        }
        Await.until(
                "the rules are back",
                Host.SOON,
                () -> host.namespace().run("iptables-save").stdout().contains("-j MASQUERADE"));
    }

    /** A folder of iptables programs that wait while {@code hang} exists, and say so by a file. */
    private static Path hangingIptables(Path hang, Path hanging) throws IOException {
        Path folder = Files.createDirectories(hang.resolveSibling("programs"));
        String script =
                """
                #!/bin/sh
                while [ -e %s ]; do touch %s; sleep 0.2; done
                PATH=${PATH#*%s:} exec "${0##*/}" "$@"
                """
                        .formatted(hang, hanging, folder);
        for (String name : List.of("iptables", "iptables-save", "iptables-restore")) {
            Files.setPosixFilePermissions(
                    Files.writeString(folder.resolve(name), script),
                    PosixFilePermissions.fromString("rwx------"));
        }
        return folder;
    }

    private void damage(int passes) throws Exception {
        Host host = lab.host("one");
        Host other = lab.host("two");
        lab.cable(host, other);
        host.start("--refuse-container-peers");
        other.start("--peers=" + host.address());
        host.awaitCarriedBy("fastdp", other);
        Box near = new Box(lab, "near");
        Box far = new Box(lab, "far");
        host.weave("attach", "10.2.0.1/16", near.name()).orFail();
        other.weave("attach", "10.2.0.2/16", far.name()).orFail();
        host.weave("expose", "10.2.0.99/16").orFail();
        near.awaitReaches("10.2.0.2");
        Await.until("the port has the bypass", Host.SOON, () -> bypassPrograms(host) == 1);
        String healthy = state(host);

        Random random = new Random(Seed.next(RepairIT.class));
        for (int pass = 0; pass < passes; pass++) {
            List<String> damages = new ArrayList<>(DAMAGES);
            Collections.shuffle(damages, random);
            for (int i = 0; i < damages.size(); i += DAMAGES_PER_ROUND) {
                int end = Math.min(i + DAMAGES_PER_ROUND, damages.size());
                String script = String.join("; ", damages.subList(i, end));
                System.out.println("RepairIT: " + script);
                if (script.contains(DETACH_BYPASS)) {
                    int port = port(host);
                    host.namespace().call(() -> BypassPrograms.detach(port));
                }
                host.namespace().run("sh", "-c", script);
                awaitState(host, healthy, script);
                near.awaitReaches("10.2.0.2");
                Box.awaitReaches(host.namespace(), "10.2.0.2", Host.SOON);
                host.awaitCarriedBy("fastdp", other);
            }
        }
        String tasks = host.weave("status", "tasks").orFail();
        assertTrue(tasks.contains("\nport repair "), tasks);
        assertEquals(List.of(), host.log().stream().filter(l -> l.startsWith("ERRO")).toList());
    }

    private static int port(Host host) {
        return Integer.parseInt(
                host.namespace()
                        .run("sh", "-c", "cat /sys/class/net/" + PORT + "/ifindex")
                        .stdout()
                        .strip());
    }

    private static int bypassPrograms(Host host) {
        int port = port(host);
        return host.namespace().callOrFail(() -> BypassPrograms.at(port));
    }

    private static void awaitState(Host host, String wanted, String damage) {
        AtomicReference<String> found = new AtomicReference<>();
        Await.until(
                () -> "after %s, want\n%s\ngot\n%s".formatted(damage, wanted, found.get()),
                Host.SOON,
                () -> {
                    found.set(state(host));
                    return found.get().equals(wanted);
                });
    }

    /** The links, addresses, routes, rules and programs, without indexes and counters. */
    private static String state(Host host) {
        TreeSet<String> lines = new TreeSet<>();
        for (String link : host.namespace().ip("-o link").lines().toList()) {
            String name = link.split("[:@] ?", -1)[1];
            lines.add(name + LINK_STATE.matcher(link).results().map(MatchResult::group).toList());
        }
        String script =
                """
                ip -4 -br address | awk '{ $2 = ""; print }'
                ip -4 route | sed 's/ linkdown//'
                iptables-save | grep '^-'
                for link in $(ls /sys/class/net); do for hook in ingress egress; do
                    tc filter show dev $link $hook | grep -o 'name [^ ]*' | sed "s/^/$link $hook /"
                done; done
                """;
        lines.addAll(host.namespace().run("sh", "-c", script).stdout().lines().toList());
        lines.add("bypass programs: " + bypassPrograms(host));
        return String.join("\n", lines);
    }
}
