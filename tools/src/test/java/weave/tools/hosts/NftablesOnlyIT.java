package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A daemon on a host that has nft, and no iptables or none on its {@code PATH}. */
@Privileged
class NftablesOnlyIT {
    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldKeepAndRemoveItsRulesWhenTheHostHasOnlyNft() {
        Host host = lab.host("one");
        Host outside = lab.host("outside");
        lab.cable(host, outside);
        WithoutIptables.prepare(host)
                .start("--ipalloc-init=consensus=1", "--refuse-container-peers");
        Container container = lab.attached(host);
        NetworkNamespace inside = container.namespace();
        host.weave("expose", "10.40.0.1/12").orFail();
        host.namespace().run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        inside.ip("route add default via 10.40.0.1");
        assertTrue(reaches(inside, outside.address()));
        assertTrue(tables(inside).contains("weaved-multicast-ethwe"), tables(inside));

        host.namespace().run("nft", "flush", "ruleset").orFail();
        List<String> wanted = List.of("ip weaved-host-weave", "inet weaved-peers-weave");
        Await.until(
                "the tables are back",
                Host.SOON,
                () -> wanted.stream().allMatch(tables(host.namespace())::contains));
        assertTrue(reaches(inside, outside.address()));
        String connect = "exec 3<>/dev/tcp/10.40.0.1/" + Host.OVERLAY_PORT;
        assertEquals(124, inside.run("timeout", "1", "bash", "-c", connect).exit(), "dropped");
        assertFalse(host.get("/status").contains("RulesMissing"), host.get("/status"));

        container.detach(host);
        assertEquals("", tables(inside));
        host.weave("reset", "--force").orFail();
        host.awaitExit();
        assertEquals("", tables(host.namespace()));
    }

    @Test
    void shouldUseIptablesWhenItsFolderIsNotOnThePath() {
        Host host = lab.host("one").with("PATH", "/usr/bin:/bin");
        host.start("--ipalloc-init=consensus=1");

        host.weave("expose", "10.40.0.1/12").orFail();

        String rules = host.namespace().run("iptables-save", "-t", "nat").orFail();
        assertTrue(rules.contains("MASQUERADE"), rules);
    }

    @Test
    @Soak
    void shouldDeleteAContainersTableWhenIptablesIsInstalledLater() {
        Host host = lab.host("one");
        WithoutIptables.prepare(host).start();
        Container container = lab.attached(host);
        host.terminate();

        host.by(Host.WEAVED).start();
        container.detach(host);

        assertFalse(tables(container.namespace()).contains("weaved-multicast"));
    }

    private static boolean reaches(NetworkNamespace from, String address) {
        return from.run("ping", "-n", "-c", "1", "-w", "60", address).exit() == 0;
    }

    private static String tables(NetworkNamespace namespace) {
        return namespace.run("nft", "list", "tables").stdout();
    }
}
