package weave.tools.firewalls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.host.firewall.FirewallException;

class FirewalldReloadTest {
    private static final String PUBLIC =
            """
            public (active)
              target: default
              interfaces: %s
              services: %s
              masquerade: %s
              rich rules:\s
            %s
            """;
    private static final String SAVED = PUBLIC.formatted("", "ssh", "no", "");

    private final Map<String, String> answers =
            new HashMap<>(Map.of("--list-all-zones", SAVED, "--permanent --list-all-zones", SAVED));
    private final List<String> changes = new ArrayList<>();

    /** The errors with which the next runs of a command fail. */
    private final Map<String, Queue<String>> errors = new HashMap<>();

    private Optional<String> damage = Optional.empty();

    private void fail(String command, int times, String error) {
        errors.put(command, new ArrayDeque<>(Collections.nCopies(times, error)));
    }

    private Optional<String> reload() {
        FirewallCmd cmd =
                arguments -> {
                    String command = String.join(" ", arguments);
                    if (!command.contains("--list-") && !command.contains("--get-")) {
                        changes.add(command);
                    }
                    String error = errors.getOrDefault(command, new ArrayDeque<>()).poll();
                    if (error != null) {
                        throw new FirewallException(error.formatted(command));
                    }
                    return answers.getOrDefault(command, "");
                };
        return new FirewalldReload(cmd, "weaved", "weaved-out", () -> damage).run();
    }

    private static Optional<String> differenceIn(String setting) {
        return Optional.of("its runtime and permanent configuration differ in " + setting);
    }

    @Test
    void shouldNotReloadWhenThatWouldEraseAnotherProgramsRule() {
        damage = Optional.of("a reload would erase the iptables chain INPUT");

        assertEquals(damage, reload());
        assertEquals(List.of(), changes);
    }

    @Test
    void shouldAddRuntimeSettingsAgainWhenItHasReloaded() {
        String rule = "rule family=\"ipv6\" source address=\"2001:db8::1\" drop";
        answers.put("--list-all-zones", PUBLIC.formatted("eth0", "a b ssh", "yes", "\t" + rule));

        assertEquals(Optional.empty(), reload());
        assertEquals(
                List.of(
                        "--reload",
                        "--zone=public --change-interface=eth0",
                        "--zone=public --add-service=a --add-service=b",
                        "--zone=public --add-masquerade",
                        "--zone=public --add-rich-rule=" + rule),
                changes);
    }

    @Test
    void shouldReloadWhenOnlyOurZoneDiffersOrOthersAreNew() {
        answers.put("--list-all-zones", SAVED + "weaved\n  services: http\n");
        answers.put(
                "--permanent --list-all-zones",
                SAVED + "weaved\n  services: dns\nlibvirt\n  target: ACCEPT\n");

        assertEquals(Optional.empty(), reload());
        assertEquals(List.of("--reload"), changes);
    }

    @ParameterizedTest
    @CsvSource({
        "--permanent --list-all-zones, INVALID_ZONE: weaved",
        "--permanent --list-all-policies, INVALID_POLICY: weaved-out",
        "--list-all-zones, INVALID_ZONE: libvirt",
        "--permanent --ipset=banned --get-entries, INVALID_IPSET: banned",
        "--permanent --list-all-zones, Method getSettings2 doesn't exist"
    })
    void shouldReloadOnceWhenANameVanishesDuringAQuery(String query, String error) {
        answers.put("--get-ipsets", "banned\n");
        answers.put("--permanent --get-ipsets", "banned\n");
        fail(query, 2, "firewall-cmd %s: Error: " + error);

        assertEquals(Optional.empty(), reload());
        assertEquals(List.of("--reload"), changes);
    }

    @Test
    void shouldNotReloadWhenAQueryKeepsFailingOrTimesOut() {
        fail("--list-all-zones", FirewallCmd.ATTEMPTS, "firewall-cmd %s: Error: INVALID_ZONE: a");
        assertThrows(FirewallException.class, this::reload);

        fail("--list-all-zones", 1, "firewall-cmd timed out after 30 s");
        assertThrows(FirewallException.class, this::reload);
        assertEquals(List.of(), changes);
    }

    @Test
    void shouldAddRuntimeSettingsAgainWhenTheReloadIsInterrupted() {
        answers.put("--list-all-zones", PUBLIC.formatted("", "http ssh", "no", ""));
        fail("--reload", 1, "interrupted while firewall-cmd ran");

        assertThrows(FirewallException.class, this::reload);
        assertEquals(List.of("--reload", "--zone=public --add-service=http"), changes);
    }

    @Test
    void shouldNotReloadWhenAServiceIsClosedOnlyAtRuntime() {
        answers.put("--list-all-zones", PUBLIC.formatted("", "", "no", ""));

        assertEquals(differenceIn("zone public, services ssh"), reload());
        assertEquals(List.of(), changes);
    }

    @Test
    void shouldNotReloadWhenThatWouldLoseIpsetEntriesOrDirectRules() {
        answers.put("--get-ipsets", "banned\n");
        answers.put("--permanent --get-ipsets", "banned\n");
        answers.put("--ipset=banned --get-entries", "203.0.113.7\n");
        assertEquals(differenceIn("ipset banned"), reload());

        answers.put("--direct --get-all-rules", "ipv4 filter INPUT 0 -j DROP\n");
        assertEquals(differenceIn("direct rules"), reload());
        assertEquals(List.of(), changes);
    }
}
