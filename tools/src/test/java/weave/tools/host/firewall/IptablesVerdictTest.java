package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.linux.netlink.NetfilterConstants.NF_INET_FORWARD;
import static weave.linux.netlink.NetfilterConstants.NF_INET_POST_ROUTING;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.host.firewall.analysis.EntryChain;
import weave.tools.host.firewall.analysis.HostFacts;
import weave.tools.host.firewall.analysis.Obstacle;
import weave.tools.host.firewall.analysis.RuleTable;
import weave.tools.host.firewall.analysis.TableAnalysis;
import weave.tools.host.firewall.analysis.Traffic;
import weave.tools.host.firewall.rules.AddressSpan;

/** A real node's iptables rules with one more inserted, given as "table chain rule". */
@Timeout(60)
class IptablesVerdictTest {
    private static final HostFacts HOST =
            new HostFacts(
                    "weave",
                    2,
                    Optional.of(AddressSpan.of(InetAddress.ofLiteral("10.32.0.0"), 12)),
                    List.of(),
                    Set.of(),
                    "docker0"::equals);
    private static final String SERVICE = "KUBE-SVC-XGHIZVGER4A6GP7K";
    private static final String DNS = "-d 10.96.0.10/32 -p udp -m udp --dport 53 ";

    private final Map<String, Map<String, List<String>>> tables = new HashMap<>();

    IptablesVerdictTest() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/netfilter/kube-1.34-ipv4.rules")) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            for (String table : text.substring(text.indexOf("\n*") + 2).split("\n\\*", -1)) {
                tables.put(
                        table.substring(0, table.indexOf('\n')),
                        new HashMap<>(SavedRules.parse(table).byChain()));
            }
        }
    }

    private List<String> chain(String table, String name) {
        return tables.computeIfAbsent(table, _ -> new HashMap<>())
                .computeIfAbsent(name, _ -> new ArrayList<>());
    }

    private String insert(String line) {
        String[] parts = line.split(" ", 3);
        chain(parts[0], parts[1]).addFirst(parts[2]);
        return parts[1];
    }

    private Optional<Obstacle> obstacle(Traffic traffic) {
        return obstacle(traffic, false);
    }

    private Optional<Obstacle> obstacle(Traffic traffic, boolean forwardDrops) {
        List<Obstacle> found = new ArrayList<>();
        tables.forEach((name, chains) -> {
            boolean isNat = name.equals("nat");
            boolean drops = forwardDrops && name.equals("filter");
            List<EntryChain> entries =
                    List.of(
                            new EntryChain("PREROUTING", NF_INET_PRE_ROUTING, isNat, false),
                            new EntryChain("FORWARD", NF_INET_FORWARD, isNat, drops),
                            new EntryChain("POSTROUTING", NF_INET_POST_ROUTING, isNat, false));
            TableAnalysis analysis =
                    new TableAnalysis(HOST, RuleTable.ofIptables(chains, false), entries, () -> 0);
            entries.forEach(entry -> found.addAll(analysis.obstacles(entry, traffic)));
        });
        return found.stream().filter(one -> one.kind() != Obstacle.Kind.STANDARD).findFirst();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "filter FORWARD -i eth0 -m limit --limit 3/min -j LOG",
                "filter FORWARD -i weave ! -o weave -d 169.254.169.254/32 -j DROP",
                "filter FORWARD -m comment --comment \"x\\\" -j DROP\" -j ACCEPT",
                "mangle PREROUTING -s 127.0.0.0/8 -i weave -j DROP",
                "nat PREROUTING -m addrtype --dst-type LOCAL -j DNAT --to-destination 10.32.0.5",
                "nat POSTROUTING -p tcp -m owner --socket-exists -j SNAT --to-source 169.254.7.127",
                "mangle POSTROUTING -m owner --uid-owner 0 -j DROP",
                "mangle PREROUTING -j CONNMARK --restore-mark --nfmask 0xff0000 --ctmask 0xff0000",
                "nat POSTROUTING -s 10.32.0.0/12 -o eth0 -j MASQUERADE",
                "nat " + SERVICE + " ! -i weave -d 10.96.138.139/32 -j KUBE-MARK-MASQ"
            })
    void shouldFindNoObstacleWhenARuleLeavesContainersAlone(String rule) {
        insert(rule);
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS));
        assertEquals(Optional.empty(), obstacle(Traffic.SERVICES));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "filter FORWARD -s 10.32.0.5/32",
                "filter FORWARD -d 10.9.0.5/32 -j DROP",
                "filter FORWARD -i wea+ -j NFQUEUE --queue-num 1",
                "filter FORWARD ! -i eth0 -j LOG",
                "filter FORWARD -m physdev --physdev-in vethwepl1 -j DROP",
                "filter FORWARD -m limit --limit 3/sec -j ACCEPT",
                "filter FORWARD -m recent --set --name x --rsource -j ACCEPT",
                "filter FORWARD -m nfacct --nfacct-name  x -m mark --mark 0x1 -j ACCEPT",
                "filter FORWARD -m mark ! --mark 0x1 -j DROP",
                "filter FORWARD -m mark --mark 0x0/0x1 -j DROP",
                "filter FORWARD -m addrtype ! --dst-type LOCAL -j DROP",
                "filter FORWARD -m comment --comment -i -j DROP",
                "filter FORWARD -m comment --comment \"-i eth0\" -j DROP",
                "filter KUBE-FORWARD -m conntrack --ctstate INVALID -j LOG",
                "filter KUBE-FORWARD -m conntrack --ctstate INVALID,NEW -j DROP",
                "filter KUBE-SERVICES " + DNS + "-j REJECT",
                "filter KUBE-SERVICES -d 10.32.0.5/32 -p tcp -m comment --comment"
                        + " \"a/b:c has no endpoints\" -m tcp --dport 80 -j REJECT",
                "mangle POSTROUTING -m owner ! --socket-exists -j DROP",
                "mangle PREROUTING -j CONNMARK --set-xmark 0x1/0x1",
                "filter WEAVE-EXPOSE -j LOG",
                "mangle WEAVE-PEERS -p tcp -j TCPMSS --clamp-mss-to-pmtu",
                "raw PREROUTING " + DNS + "-j NOTRACK",
                "raw PREROUTING -d 10.32.0.5/32 ! -i docker0 -j DROP",
                "raw PREROUTING -d 10.96.0.10/32 ! -i eth0 -j DROP",
                "nat KUBE-SERVICES " + DNS + "-j DNAT --to-destination 169.254.20.10:53",
                "nat POSTROUTING -s 10.32.0.0/12 ! -o docker0 -j MASQUERADE",
                "nat POSTROUTING -s 10.32.1.0/24 ! -d 10.32.1.0/24 -j MASQUERADE",
                "nat KUBE-POSTROUTING -j MASQUERADE"
            })
    void shouldNameTheRuleWhenARuleMayAffectContainers(String rule) {
        String expected = insert(rule) + ": " + rule.split(" ", 3)[2];
        assertEquals(expected, obstacle(Traffic.CONTAINERS).orElseThrow().toString());
        assertEquals(expected, obstacle(Traffic.SERVICES).orElseThrow().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nat KUBE-SERVICES " + DNS + "-j RETURN",
                "nat " + SERVICE + " -j LOG",
                "nat " + SERVICE + " -p tcp -j DNAT --to-destination 10.32.0.9:80",
                "nat " + SERVICE + " -s 10.32.0.9/32 -j KUBE-MARK-MASQ",
                "nat " + SERVICE + " -j KUBE-SVC-NPX46M4PTMTKRN6Y",
                "filter FORWARD -m conntrack --ctstate DNAT -j LOG",
                "filter FORWARD -o eth0 -m conntrack --ctorigdst 10.96.0.1 -j DROP"
            })
    void shouldStopOnlyTranslationWhenARuleAffectsOnlyServices(String rule) {
        String chain = insert(rule);
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS));
        assertEquals(chain, obstacle(Traffic.SERVICES).orElseThrow().chain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "! -s 10.244.0.0/16 ", "! -s 10.32.0.0/13 "})
    void shouldReportMasqueradingWhenKubeProxyMarksPodsConnections(String condition) {
        chain("nat", SERVICE).replaceAll(rule -> rule.replace("! -s 10.32.0.0/12 ", condition));
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS));
        Obstacle found = obstacle(Traffic.SERVICES).orElseThrow();
        assertEquals(Obstacle.Kind.MASQUERADE, found.kind());
        assertTrue(found.isUnconditional());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ctstate DNAT", "! --ctstate DNAT", "--ctstate ESTABLISHED,DNAT"})
    void shouldStopTranslationWhenAChainForAnotherInterfaceTestsIt(String test) {
        insert("filter FORWARD -o eth0 -j UPLINK");
        insert("filter UPLINK -m conntrack " + test + " -j DROP");
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS));
        assertTrue(obstacle(Traffic.SERVICES).orElseThrow().isUnconditional());
    }

    @Test
    void shouldFindKubeRoutersFirewallWhenItsChainsAreNamedLikeKubeProxys() {
        insert("filter FORWARD -j KUBE-ROUTER-FORWARD");
        insert("filter KUBE-ROUTER-FORWARD -d 10.32.0.5/32 -j KUBE-POD-FW-A");
        insert("filter KUBE-POD-FW-A -m mark ! --mark 0x10000/0x10000 -j REJECT");
        assertEquals("KUBE-POD-FW-A", obstacle(Traffic.CONTAINERS).orElseThrow().chain());
    }

    @Test
    void shouldCountADropPolicyWhenSomePacketsReturnBeforeTheyAreAccepted() {
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS, true));
        insert("filter FORWARD -s 10.32.0.5/32 -j RETURN");
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS, false));
        assertTrue(obstacle(Traffic.CONTAINERS, true).isPresent());
    }

    @Test
    void shouldVisitEachChainOnceWhenPathsMultiply() {
        insert("filter FORWARD -j C0");
        for (int i = 0; i < 30; i++) {
            for (int copy = 0; copy < 4; copy++) {
                insert("filter C%d -j C%d".formatted(i, i + 1));
            }
        }
        insert("filter C30 -j RETURN");
        assertEquals(Optional.empty(), obstacle(Traffic.CONTAINERS));
        insert("filter C30 -j C0");
        assertTrue(obstacle(Traffic.CONTAINERS).isPresent());
    }

    @Test
    void shouldNotThrowWhenRulesAreMutated() {
        Random random = new Random(43);
        List<String> samples =
                tables.values().stream()
                        .flatMap(chains -> chains.values().stream().flatMap(List::stream))
                        .sorted()
                        .toList();
        List<String> mutated = chain("nat", "PREROUTING");
        tables.keySet().retainAll(Set.of("nat"));
        for (int i = 0; i < 5_000; i++) {
            StringBuilder rule = new StringBuilder(samples.get(random.nextInt(samples.size())));
            for (int edits = random.nextInt(4); edits >= 0 && !rule.isEmpty(); edits--) {
                int at = random.nextInt(rule.length());
                String noise = " \"\\!/:-+9x%";
                switch (random.nextInt(3)) {
                    case 0 -> rule.setLength(at);
                    case 1 -> rule.deleteCharAt(at);
                    default -> rule.insert(at, noise.charAt(random.nextInt(noise.length())));
                }
            }
            mutated.clear();
            mutated.add(rule.toString());
            obstacle(Traffic.values()[i % Traffic.values().length]);
        }
    }
}
