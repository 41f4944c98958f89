package weave.tools.weaved;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.findings.Finding;
import weave.tools.docker.plugin.PluginOptions;
import weave.tools.policy.PolicyOptions;

class HardeningServiceTest {
    private static List<Finding> findings(String flags) {
        Flags parsed = Flags.parse(flags.split(" "));
        DaemonConfig config = parsed.config(new Environment(Map.of(), "host1"));
        return new HardeningService(
                        config.node(),
                        config.of(PluginOptions.class),
                        config.of(PolicyOptions.class),
                        new HardeningService.Secrets(
                                config.node()::isEncrypted, config.node()::isEncrypted))
                .findings();
    }

    private static List<String> reasons(String flags) {
        return findings(flags).stream().map(Finding::reason).toList();
    }

    private static Finding finding(String flags, String reason) {
        return findings(flags).get(reasons(flags).indexOf(reason));
    }

    @ParameterizedTest
    @CsvSource({
        "--no-dns, NoPassword ControlApiOpen ContainerPeersAllowed",
        "--password= --http-read-only, PasswordEmpty NoPassword ContainerPeersAllowed",
        "--password=swordfish, ProtocolVersion1Allowed ControlApiOpen ContainerPeersAllowed",
        "--password-file=/x --http-read-only, ProtocolVersion1Allowed ContainerPeersAllowed",
        "--http-addr=/run/weave.sock, NoPassword ContainerPeersAllowed",
        "--http-addr= --refuse-container-peers, NoPassword",
        "--http-addr= --refuse-container-peers --policy=/p, NoPassword ForeignSourcesAllowed",
        "--http-addr= --refuse-container-peers --policy=/p --strict-sources, NoPassword",
        "--http-read-only=false --refuse-container-peers, NoPassword ControlApiOpen"
    })
    void shouldWarnWhenASettingIsOpen(String flags, String expected) {
        assertEquals(List.of(expected.split(" ")), reasons(flags));
        assertTrue(findings(flags).stream().allMatch(f -> f.severity() == Finding.Severity.WARN));
        assertFalse(findings(flags).toString().contains("swordfish"));
    }

    /** The appended line must also override an explicit open setting. */
    @ParameterizedTest
    @ValueSource(strings = {"--no-dns", "--min-protocol-version=1 --http-read-only=false"})
    void shouldReportNothingWhenTheLinesOfAllRemediesAreAdded(String initial) {
        assertTrue(finding(initial, "NoPassword").remedy().startsWith("run weave invite"));
        String flags = initial + " --password-file=/p";
        for (int step = 0; step < 3; step++) {
            String remedy = findings(flags).getFirst().remedy();
            flags += remedy.replaceFirst(".*add the line( \\S+) to /etc/weave/weaved.conf.*", "$1");
        }
        assertEquals(List.of(), findings(flags));
    }

    @ParameterizedTest
    @CsvSource({"--kubernetes, Secret weave-passwd", "--plugin-v2, WEAVE_PASSWORD"})
    void shouldNameExtraArgsWhenThereIsNoConfigurationFile(String flag, String password) {
        assertTrue(finding(flag, "NoPassword").remedy().contains(password));
        String remedy = finding(flag, "ControlApiOpen").remedy();
        assertTrue(remedy.matches("add --http-read-only to .*EXTRA_ARGS.*"), remedy);
        assertFalse(findings(flag).toString().contains("weaved.conf"));
    }

    @Test
    void shouldNameRemoteClientsWhenTheApiListensBeyondLoopback() {
        assertEquals(
                "any local user can control this daemon through 127.0.0.1:6784",
                finding("--no-dns", "ControlApiOpen").message());
        assertEquals(
                "any client on the network can control this daemon through 0.0.0.0:6784",
                finding("--http-addr=:6784", "ControlApiOpen").message());
    }
}
