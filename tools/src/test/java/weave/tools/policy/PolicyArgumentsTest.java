package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.weaved.Flags;

class PolicyArgumentsTest {
    private static PolicySettings read(String... flags) {
        Environment environment = new Environment(Map.of("NODE_NAME", "n1"), "host");
        return Flags.parse(flags).config(environment).of(PolicyOptions.class);
    }

    @Test
    void shouldEnforceNothingUnlessAsked() {
        assertFalse(read().isOn());
        assertFalse(read("--kubernetes").isOn());
        assertFalse(read("--expect-npc").isOn(), "as Weave Net's scripts say it without a cluster");
        assertFalse(read("--kubernetes", "--expect-npc=false").isOn());
        assertTrue(read("--kubernetes", "--expect-npc").ofCluster());
        assertTrue(read("--kubernetes", "--expect-npc=true").isOn());
        PolicySettings settings = read("--policy=/etc/p.yaml");
        assertEquals(Optional.of(Path.of("/etc/p.yaml")), settings.file());
        assertTrue(settings.isOn());
        assertFalse(settings.ofCluster());
    }

    @Test
    void shouldExemptNoWorkloadWhenAnItemNamesAPort() {
        SourceRules rules = read("--source-exempt=port:eth1.*,vnet0,infra/lan").sources();
        assertTrue(rules.exemptsPort("eth1.7") && rules.exemptsPort("vnet0"));
        assertFalse(rules.exemptsPort("eth10") || rules.exemptsPort("lan"));
        assertFalse(rules.exempts(Texts.workload("default", "eth1.7", "10.32.0.1")));
        assertTrue(rules.exempts(Texts.workload("default", "vnet0", "10.32.0.1")));
    }

    @Test
    void shouldRefuseTheNetworksPolicyWhenAFileIsGivenToo() {
        assertTrue(read("--network-policy").isOn());
        assertTrue(read("--network-policy=false", "--policy=/p").file().isPresent());
        UsageException refused =
                assertThrows(UsageException.class, () -> read("--network-policy", "--policy=/p"));
        assertTrue(refused.getMessage().contains("cannot be combined with --policy"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--policy=",
                "--policy= ",
                "--policy=a\0b",
                "--expect-npc=perhaps",
                "--strict-sources=perhaps",
                "--source-exempt=a/b/c",
                "--source-exempt=port:",
                "--source-exempt=port:longer-than-any-link",
                "--source-exempt=port:a/b",
                "--source-exempt=app=router"
            })
    void shouldRejectInvalidFlags(String flag) {
        UsageException refused = assertThrows(UsageException.class, () -> read(flag));
        assertTrue(refused.getMessage().contains(flag.split("=")[0]), refused.getMessage());
        assertEquals(1, refused.getMessage().lines().count());
    }
}
