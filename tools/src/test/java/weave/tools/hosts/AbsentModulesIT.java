package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.InNewerKernelLab;
import weave.testkit.NetworkNamespace;
import weave.tools.host.firewall.KernelModules;

/**
 * A daemon on a host that has iptables without its kernel modules, as RHEL 10's images do. The
 * namespace of an earlier daemon can outlive its test and hold those modules, so this class's name
 * sorts first among the lab's tests with daemons.
 */
@InNewerKernelLab
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AbsentModulesIT {
    private static final String[] FLAGS = {
        "--ipalloc-init=consensus=1", "--refuse-container-peers", "--password=unbreakable"
    };

    /** Gives the daemon alone an {@code iptables} that is the legacy backend, and no other. */
    private static final String ONLY_LEGACY =
            """
            mkdir -p "$1" && cp -L /usr/sbin/nft /usr/sbin/ip "$1" && cp -P /usr/sbin/modprobe "$1"
            for name in ip{,6}tables{,-save,-restore}; do
                cp /usr/sbin/xtables-legacy-multi "$1/$name"
            done
            exec unshare --mount --propagation=slave \\
                sh -c 'mount --bind "$1" /usr/sbin && shift && exec "$@"' sh "$@"
            """;

    @RegisterExtension final KernelModules modules = new KernelModules();
    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    @Order(1)
    void shouldUseNftUntilTheModulesAreInstalled() throws IOException {
        modules.remove(KernelModules.EXTRA);
        Host host = lab.host("one");
        Container container = assertServesWithNft(host);
        String left = host.namespace().run("iptables-save", "-t", "nat").orFail();
        assertFalse(left.contains("WEAVE"), left);

        host.terminate();
        modules.install();
        host.start(FLAGS);

        Await.until(
                () -> "the rules move to iptables: " + rules(host.namespace()),
                Host.SOON,
                () -> !rules(host.namespace()).contains("weaved-"));
        String moved = host.namespace().run("iptables-save").orFail();
        for (String rule : List.of("MASQUERADE", "WEAVE-IPSEC-IN", "WEAVE-PEERS")) {
            assertTrue(moved.contains("-j " + rule), moved);
        }
        assertMeshPortIsBlocked(container);
    }

    @Test
    void shouldUseNftAndResetWhenTheOnlyIptablesIsLegacyWithoutItsTables() throws IOException {
        modules.remove(KernelModules.LEGACY);
        Host host = lab.host("one");
        String programs = host.folder().resolve("sbin").toString();
        host.by("bash", "-c", ONLY_LEGACY, "bash", programs, Host.WEAVED);
        Container container = assertServesWithNft(host);
        assertTrue(rules(container.namespace()).contains("weaved-multicast"));

        host.weave("reset", "--force").orFail();
        host.awaitExit();
        assertEquals("", rules(host.namespace()));
    }

    @Test
    void shouldUseTheOtherBackendWhenTheDefaultIsLegacyWithoutItsTables() throws IOException {
        modules.remove(KernelModules.LEGACY);
        Host host = lab.host("one");
        Path programs = Files.createDirectories(host.folder().resolve("sbin"));
        for (String name : List.of("iptables", "iptables-save", "iptables-restore")) {
            Files.createSymbolicLink(programs.resolve(name), Path.of("/usr/sbin/iptables-legacy"));
        }
        host.with("PATH", programs + ":" + System.getenv("PATH")).start(FLAGS);

        host.weave("expose", "10.40.0.1/12").orFail();

        assertTrue(host.namespace().run("iptables-nft-save").orFail().contains("MASQUERADE"));
    }

    private Container assertServesWithNft(Host host) {
        Host outside = lab.host("outside");
        lab.cable(host, outside);
        host.start(FLAGS);
        Container container = lab.attached(host);
        host.weave("expose", "10.40.0.1/12").orFail();
        host.namespace().run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        container.namespace().ip("route add default via 10.40.0.1");

        container.namespace().run("ping", "-n", "-c", "1", "-w", "60", outside.address()).orFail();
        assertMeshPortIsBlocked(container);
        String rules = rules(host.namespace());
        assertTrue(
                rules.contains("weaved-host-weave") && rules.contains("weaved-esp-weave"), rules);
        String status = host.get("/status");
        assertFalse(status.contains("RulesMissing") || status.contains("EspUnavailable"), status);
        return container;
    }

    private static void assertMeshPortIsBlocked(Container container) {
        String connect = "exec 3<>/dev/tcp/10.40.0.1/" + Host.OVERLAY_PORT;
        assertEquals(124, container.namespace().run("timeout", "3", "bash", "-c", connect).exit());
    }

    private static String rules(NetworkNamespace namespace) {
        return namespace.run("nft", "list", "ruleset").orFail();
    }
}
