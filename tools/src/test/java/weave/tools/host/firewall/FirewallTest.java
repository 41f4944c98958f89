package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.WeaveBridge;
import weave.tools.host.monitor.HostState;

/** The rules in a namespace of their own, with either set of iptables programs. */
@Privileged
@Timeout(120)
class FirewallTest {
    /** A network of a container, as the real thing leaves the rules of a host with one. */
    private static final List<String> FILTER =
            List.of(
                    "-N WEAVE-CANARY",
                    "-N WEAVE-EXPOSE",
                    "-A INPUT -d 127.0.0.1/32 -p tcp -m tcp --dport 6784 -m addrtype ! --src-type"
                            + " LOCAL -m comment"
                            + " --comment \"Block non-local access to Weave Net control port\" -j"
                            + " DROP",
                    "-A FORWARD -i weave -o weave -j ACCEPT",
                    "-A FORWARD -o weave -j WEAVE-EXPOSE",
                    "-A FORWARD -i weave ! -o weave -j ACCEPT",
                    "-A FORWARD -o weave -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
                    "-A WEAVE-EXPOSE -d 10.32.0.0/16 -j ACCEPT");

    private static final List<String> NAT =
            List.of(
                    "-N WEAVE",
                    "-N WEAVE-CANARY",
                    "-A POSTROUTING -j WEAVE",
                    "-A WEAVE -s 10.32.0.0/16 -d 224.0.0.0/4 -j RETURN",
                    "-A WEAVE ! -s 10.32.0.0/16 -d 10.32.0.0/16 -j MASQUERADE",
                    "-A WEAVE -s 10.32.0.0/16 ! -d 10.32.0.0/16 -j MASQUERADE");

    @TempDir private Path folder;
    private Firewall firewall = new Firewall(HostState.KERNEL, "weave", 6784, "docker0", 6783);
    private NetworkNamespace host;

    @BeforeEach
    void open() {
        host = NetworkNamespace.create("firewall");
    }

    @AfterEach
    void close() {
        host.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void shouldMakeTheRulesWhereRulesAreAndKeepThem(String program) throws Exception {
        // Somebody's rule says which set of programs this host goes by.
        host.run(program, "-A", "FORWARD", "-s", "192.0.2.1", "-j", "DROP").orFail();
        firewall.expose(List.of("10.32.0.0/16"), List.of());
        look();

        assertEquals(FILTER, ours(program, "filter"));
        assertEquals(NAT, ours(program, "nat"));

        host.run(program, "-F").orFail();
        host.run(program, "-t", "nat", "-F").orFail();
        host.run(program, "-t", "nat", "-X", "WEAVE-CANARY").orFail();
        look();
        assertEquals(FILTER, ours(program, "filter"));
        assertEquals(NAT, ours(program, "nat"));

        host.run(program, "-I", "FORWARD", "-s", "192.0.2.1", "-j", "DROP").orFail();
        look();
        String first = host.run(program, "-S", "FORWARD", "1").orFail();
        assertEquals("-A FORWARD -i weave -o weave -j ACCEPT", first.strip());

        firewall.expose(List.of(), List.of("10.32.0.0/16"));
        look();
        assertEquals(FILTER, ours(program, "filter"));
        assertEquals(NAT.subList(0, 3), ours(program, "nat"));

        host.call(() -> {
            firewall.remove();
            return null;
        });
        assertEquals(List.of(), ours(program, "filter"));
        assertEquals(List.of(), ours(program, "nat"));
        assertTrue(host.run(program, "-S", "FORWARD").orFail().contains("192.0.2.1"));
        String other = program.equals("iptables-nft") ? "iptables-legacy" : "iptables-nft";
        assertFalse(host.run(other + "-save").orFail().contains("WEAVE"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void shouldAddNoConntrackOrNatRuleWhenItWouldHaveNoEffect(String program) throws Exception {
        host.run(program, "-A", "INPUT", "-s", "192.0.2.1", "-j", "DROP").orFail();
        look();
        String saved = host.run(program + "-save").orFail();
        assertTrue(saved.contains("Block non-local access"), saved);
        assertFalse(saved.contains("conntrack") || saved.contains("-A POSTROUTING"), saved);

        host.run(program, "-P", "FORWARD", "DROP").orFail();
        look();
        assertEquals(FILTER.subList(0, FILTER.size() - 1), ours(program, "filter"));
    }

    @Test
    void shouldKeepAndThenRemoveTheControlPortsRuleWhenAnEarlierReleaseWroteIt() throws Exception {
        String earlier =
                FILTER.get(2)
                        .replace("LOCAL", "LOCAL -m conntrack ! --ctstate RELATED,ESTABLISHED");
        host.run("sh", "-c", "iptables " + earlier).orFail();
        look();
        assertEquals(
                List.of(earlier),
                ours("iptables", "filter").stream().filter(it -> it.contains("INPUT")).toList());

        host.call(() -> {
            firewall.remove();
            return null;
        });
        assertEquals(List.of(), ours("iptables", "filter"));
    }

    /** The rules as Weave Net's controller writes them, some for each of its chains. */
    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void shouldRemoveWhatThePolicyControllerLeft(String program) throws Exception {
        host.run("ipset", "create", "weave-pods", "hash:ip").orFail();
        host.run("ipset", "create", "weave-namespaces", "list:set").orFail();
        host.run("ipset", "add", "weave-namespaces", "weave-pods").orFail();
        host.run("ipset", "create", "somebodys", "hash:ip").orFail();
        String rules =
                """
                -N WEAVE-NPC
                -N WEAVE-NPC-DEFAULT
                -N WEAVE-NPC-EGRESS
                -A INPUT -i weave -j WEAVE-NPC-EGRESS
                -A INPUT -s 192.0.2.1 -j DROP
                -A FORWARD -i weave -m comment --comment before_'-j_KUBE-FORWARD' \
                -j WEAVE-NPC-EGRESS
                -A FORWARD -o weave -m comment --comment before_'-j_KUBE-FORWARD' -j WEAVE-NPC
                -A FORWARD -o weave -m state --state NEW -j NFLOG --nflog-group 86
                -A FORWARD -o weave -j DROP
                -A WEAVE-NPC -m state --state RELATED,ESTABLISHED -j ACCEPT
                -A WEAVE-NPC -m state --state NEW -j WEAVE-NPC-DEFAULT
                -A WEAVE-NPC-DEFAULT -m set --match-set weave-pods dst -j ACCEPT
                -A WEAVE-NPC-EGRESS -m mark ! --mark 0x40000/0x40000 -j DROP
                """;
        for (String rule : rules.lines().toList()) {
            List<String> command = new ArrayList<>(List.of(program));
            command.addAll(List.of(rule.split(" ")));
            host.run(command.toArray(String[]::new)).orFail();
        }

        firewall.expose(List.of("10.32.0.0/16"), List.of());
        look();

        assertEquals(FILTER, ours(program, "filter"));
        String left = host.run(program, "-S").orFail();
        assertFalse(left.contains("NFLOG") || left.contains("-o weave -j DROP"), left);
        assertTrue(left.contains("192.0.2.1"), left);
        assertEquals("somebodys", host.run("ipset", "list", "-n").orFail().strip());
    }

    @Test
    void shouldShowCallersToContainersOfThisHostWhereverTheseAre() throws Exception {
        AtomicReference<List<String>> own = new AtomicReference<>(List.of("10.32.0.0/17"));
        firewall.expose(List.of("10.32.0.0/16"), List.of());
        firewall.showCallersTo(own::get);
        look();
        List<String> rules = new ArrayList<>(NAT);
        rules.add(3, "-A WEAVE -d 10.32.0.0/17 -j RETURN");
        assertEquals(rules, ours("iptables", "nat"));

        own.set(List.of("10.32.0.0/18", "10.32.128.0/18"));
        look();
        rules.set(3, "-A WEAVE -d 10.32.0.0/18 -j RETURN");
        rules.add(4, "-A WEAVE -d 10.32.128.0/18 -j RETURN");
        assertEquals(rules, ours("iptables", "nat"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void shouldKeepDockersBridgeApartWhereThereIsOne(String program) throws Exception {
        host.ip("link add docker0 type bridge");
        host.ip("addr add 172.17.0.1/16 dev docker0");
        host.run(program, "-A", "FORWARD", "-s", "192.0.2.1", "-j", "DROP").orFail();
        look();
        List<String> rules = ours(program, "filter");
        assertTrue(rules.contains("-A FORWARD -i docker0 -o weave -j DROP"), rules.toString());
        String all = host.run(program, "-S", "INPUT").orFail();
        assertTrue(
                all.contains(
                        "-A INPUT -d 172.17.0.1/32 -i docker0 -p udp -m udp --dport 6784 -j DROP"),
                all);
        look();
        assertEquals(all, host.run(program, "-S", "INPUT").orFail());
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void shouldNotTouchTheRulesOfAnotherBridge(String program) throws Exception {
        host.run(program, "-A", "FORWARD", "-s", "192.0.2.1", "-j", "DROP").orFail();
        Firewall other = new Firewall(HostState.KERNEL, "br-1.0", 0, "docker0", 6784);
        firewall.expose(List.of("10.32.0.0/16"), List.of());
        other.expose(List.of("10.40.0.0/16"), List.of());
        look();
        host.call(() -> {
            other.look();
            return null;
        });
        String both = all(program);
        assertTrue(both.contains("-A WEAVE-EXPOSE -d 10.32.0.0/16 -j ACCEPT"), both);
        assertTrue(both.contains("weaved-br-1.0"), both);
        for (Firewall each : List.of(firewall, other, firewall, other)) {
            host.call(() -> {
                each.restore();
                return null;
            });
            assertEquals(both, all(program));
        }
        // Whose TAP is there is at work.
        host.ip("tuntap add mode tap " + WeaveBridge.tapName("weave"));
        host.call(() -> {
            assertEquals(List.of(), other.remove());
            return null;
        });
        assertEquals(FILTER, ours(program, "filter"));
        assertEquals(NAT, ours(program, "nat"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void shouldTryAgainWhatWasRefusedThoughNobodyChangedTheRulesSince(String program)
            throws Exception {
        host.run(program, "-A", "FORWARD", "-s", "192.0.2.1", "-j", "DROP").orFail();
        Path refusal = folder.resolve("refusal");
        firewall =
                new Firewall(
                        HostState.KERNEL,
                        "weave",
                        6784,
                        "docker0",
                        6783,
                        () -> refusingWhile(refusal));
        firewall.expose(List.of("10.32.0.0/16"), List.of());
        look();
        look();
        assertEquals(FILTER, ours(program, "filter"));

        host.run(program, "-D", "FORWARD", "-o", "weave", "-j", "WEAVE-EXPOSE").orFail();
        Files.createFile(refusal);
        look();
        assertNotEquals(FILTER, ours(program, "filter"));
        Files.delete(refusal);
        look();

        assertEquals(FILTER, ours(program, "filter"));
    }

    /** Programs that write nothing as long as there is such a file. */
    private static Optional<Iptables> refusingWhile(Path file) {
        String refusing =
                "case $1 in *-restore) ! [ -e " + file + " ] || exit 4;; esac; exec \"$@\"";
        return Iptables.choose(List.of("sh", "-c", refusing, "sh"), Iptables.legacyTables());
    }

    private String all(String program) {
        return host.run(program, "-S").orFail() + host.run(program, "-t", "nat", "-S").orFail();
    }

    private void look() throws Exception {
        host.call(() -> {
            firewall.look();
            return null;
        });
    }

    private List<String> ours(String program, String table) {
        return host.run(program, "-t", table, "-S")
                .orFail()
                .lines()
                .filter(line ->
                        line.contains("WEAVE") || line.contains("weave") || line.contains("6784"))
                .toList();
    }
}
