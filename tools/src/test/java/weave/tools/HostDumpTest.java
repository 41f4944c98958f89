package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A running daemon reads the host's links, addresses and routes from its monitor; see
 * CONTRIBUTING.md.
 */
class HostDumpTest {
    private static final Pattern DUMP =
            Pattern.compile(
                    "(?s)\\b(?:Links|Addresses|Routes)"
                            + " (\\w+)\\b(?=.*\\b\\1(?:\\s*\\.all\\(|::all\\b))|new"
                            + " (?:Links|Addresses|Routes)\\(\\)\\s*\\.all\\(|HostState\\.KERNEL");

    private static final Set<String> READERS =
            Set.of(
                    // The monitor.
                    "HostSnapshot",
                    // They read containers' namespaces.
                    "AddressAnnouncer",
                    "AddressesInUse",
                    "AttachedContainers",
                    "ContainerInterface",
                    "EgressPaths",
                    "LinkMtus",
                    // Only a dump makes the kernel assign the ids of those namespaces.
                    "ProcessNamespaces",
                    // Before the monitor starts, in a rehearsal, or in a reset.
                    "ContainerPeerFirewall",
                    "FirewallService",
                    "HostReset",
                    "HostSide",
                    "Node",
                    "NodeBridge",
                    "NodeEncryption",
                    "RangeCheck",
                    "UplinkDevice",
                    // The mark of the rules, which confirms a verdict; no dump.
                    "RulesMark",
                    // The CLI.
                    "CaptureSession",
                    "Ends",
                    "FlowRouting",
                    "LinkChecks",
                    "MtuChecks",
                    "Probes",
                    "Station",
                    "TcDrops");

    @Test
    void shouldFindOnlyTheListedReadersWhenReadingTheSources() throws IOException {
        assertEquals(new TreeSet<>(READERS), ThreadCreationTest.classesWith(DUMP));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "try (Links kernel = new Links()) {\n kernel.all();",
                "void read(Addresses source) { return source\n .all(); }",
                "Links links = open(); use(links::all);",
                "new Addresses().all()",
                "HostState.KERNEL.snapshot()"
            })
    void shouldRecogniseADumpWhenItHasAnyUsualForm(String source) {
        assertTrue(DUMP.matcher(source).find());
    }
}
