package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.host.firewall.RulesHost.resource;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Privileged;
import weave.tools.host.firewall.HostRules.ExposedNetwork;

/** Which connections rules in a real kernel keep on the bridge. */
@Privileged
@Timeout(120)
class AddressRulesTest {
    private static final String POD = "10.32.0.2";
    private static final String OTHER = "10.40.0.2";
    private static final String NAMED = "10.32.0.5";
    private static final String CLUSTER_IP = "10.96.0.10";

    private final RulesHost host = new RulesHost();

    @AfterEach
    void close() {
        host.close();
    }

    private FilterVerdict verdictOf(String table) throws Exception {
        host.nft("flush ruleset\ntable inet t {\n" + table + "\n}\n");
        return host.bridgeVerdict();
    }

    private static String chain(String type, String hook, String rules) {
        return "chain %2$s { type %1$s hook %2$s priority 0;\n%3$s\n}\n"
                .formatted(type, hook, rules);
    }

    private static String forward(String rules) {
        return chain("filter", "forward", rules);
    }

    @Test
    void shouldKeepTheBypassWhenOtherNetworksUseNftables() throws Exception {
        host.nft(resource("neighbours.nft"));
        FilterVerdict verdict = host.bridgeVerdict();
        assertEquals(BridgeRules.BY_ADDRESS, verdict.rules(), verdict.reason());
        assertEquals("", verdict.translationObstacle());
        Held held = new Held(verdict);
        assertFalse(held.translated(POD, CLUSTER_IP, OTHER));
        assertFalse(held.translated(OTHER, CLUSTER_IP, POD));
        assertFalse(held.direct("fd00::1", "fd00::2"));
        for (String client : List.of("10.88.0.2", "192.168.122.2", "172.17.0.2")) {
            assertTrue(held.direct(client, POD), client);
        }
        assertTrue(held.direct("fd88::2", "fd00::2"));
        assertEquals(FilterVerdict.NONE, host.outputVerdict());
    }

    @Test
    void shouldKeepBothBypassesWhenTailscaleCopiesMarks() throws Exception {
        host.restore(
                "iptables",
                """
                *mangle
                -A PREROUTING -m conntrack --ctstate ESTABLISHED,RELATED -j CONNMARK \
                --restore-mark --nfmask 0xff0000 --ctmask 0xff0000
                -A INPUT -p esp -j MARK --set-xmark 0x20000/0x20000
                -A OUTPUT -m conntrack --ctstate NEW -m mark ! --mark 0x0/0xff0000 -j CONNMARK \
                --save-mark --nfmask 0xff0000 --ctmask 0xff0000
                COMMIT
                *nat
                -A POSTROUTING -m mark --mark 0x40000/0xff0000 -j MASQUERADE
                COMMIT
                """);
        assertEquals(FilterVerdict.STANDARD, host.bridgeVerdict());
        assertEquals(FilterVerdict.NONE, host.outputVerdict());
    }

    @Test
    void shouldApplyAMarkTestWhenVxlanMayArriveWithTheMark() throws Exception {
        String test = forward("meta mark & 0xf0 == 0x10 drop");
        String other = chain("filter", "input", "meta mark set meta mark | 0x20");
        assertEquals(FilterVerdict.STANDARD, verdictOf(test + other));
        host.run("ip6tables -t mangle -A PREROUTING -i eth0 -m limit -j MARK --or-mark 0x10");
        assertEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules());
        String same = chain("filter", "input", "iifname vmap { eth0 : jump marking }");
        assertEquals(
                BridgeRules.FOREIGN,
                verdictOf("chain marking { meta mark set 0x10; }\n" + test + same).rules());
    }

    @Test
    void shouldApplyARuleToAllWhenItsAddressesCannotBeKnown() throws Exception {
        String set = "set s { type ipv4_addr; %s }\n";
        String learns = chain("filter", "input", "add @s { ip saddr }");
        for (String table :
                List.of(
                        set.formatted("flags dynamic;") + forward("ip daddr @s drop"),
                        set.formatted("timeout 1h;") + forward("ip saddr != @s drop"),
                        set.formatted("") + learns + forward("ip daddr @s drop"),
                        set.formatted("flags interval; elements = { 0.0.0.0/0 };")
                                + forward("ip daddr @s drop"),
                        forward("ip saddr & 255.0.0.0 != 10.1.0.0 drop"),
                        forward("ip saddr . tcp dport { 10.0.0.0/8 . 80 } drop"),
                        forward("counter ip saddr 10.32.0.5 drop"),
                        forward("iifname vmap { eth0 : accept, * : drop }"),
                        forward("iifname vmap { \"wea*\" : drop }"),
                        forward("iifname { eth0, weave } jump { log; }"),
                        forward("iif weave oifname != { eth0, eth1 } drop"),
                        forward("ct state vmap { established : accept, new : drop }"),
                        chain("filter", "postrouting", "iifname != weave drop"))) {
            assertEquals(BridgeRules.FOREIGN, verdictOf(table).rules(), table);
        }
    }

    @Test
    void shouldReadTheKernelsRulesWhenIptablesListsThemWrongly() throws Exception {
        for (String rules :
                List.of(
                        "ip saddr { 10.9.9.1, 10.9.9.3 } return; drop",
                        "ip saddr 10.32.0.1-10.32.0.9 drop",
                        "ip dscp set 4 accept")) {
            host.nft(
                    "flush ruleset\ntable ip filter { chain FORWARD {"
                            + " type filter hook forward priority 0; %s; }; }\n".formatted(rules));
            assertEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules(), rules);
        }
    }

    @Test
    void shouldReadTheKernelsRulesWhenTheChainIsLong() throws Exception {
        String table =
                "flush ruleset\ntable ip filter { chain FORWARD {"
                        + " type filter hook forward priority 0;\n"
                        + "iifname eth9 drop\n".repeat(1500)
                        + "%s\n}; }\n";
        host.nft(table.formatted(""));
        assertNotEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules());
        host.nft(table.formatted("ip dscp set 4 accept"));
        assertEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules());
    }

    @Test
    void shouldHoldRepliesTooWhenARuleIsOutsideNatChains() throws Exception {
        String rule = "ip saddr " + NAMED + " log";
        Held filtered = new Held(verdictOf(forward(rule)));
        assertTrue(filtered.direct(NAMED, POD) && filtered.direct(POD, NAMED));
        assertFalse(filtered.translated(POD, NAMED, OTHER));

        Held translated = new Held(verdictOf(chain("nat", "postrouting", rule)));
        assertTrue(translated.direct(NAMED, POD));
        assertFalse(translated.direct(POD, NAMED));

        Held undone = new Held(verdictOf(chain("filter", "postrouting", rule)));
        assertTrue(undone.translated(POD, NAMED, OTHER));
    }

    @Test
    void shouldHoldAConnectionWhenItGoesToTheHostsAddressThroughAContainer() throws Exception {
        FilterVerdict verdict =
                verdictOf(chain("nat", "prerouting", "fib daddr type local tcp dport 80 redirect"));
        assertEquals(BridgeRules.STANDARD, verdict.rules());
        assertTrue(new Held(verdict).direct(POD, "192.0.2.11"));
        assertFalse(new Held(verdict).direct(POD, OTHER));
    }

    @Test
    void shouldHoldTheBorderWhenOurMasqueradingIsInNftables() throws Exception {
        var exposed = List.of(new ExposedNetwork("10.32.0.0/12", true));
        HostRules rules = new HostRules("weave", 0, null, 6783, exposed, List.of(), IpFamily.IPV4);
        host.nft(rules.nftTable().definition());
        host.run("sysctl -qw net.netfilter.nf_conntrack_tcp_loose=0");
        FilterVerdict verdict = host.bridgeVerdict();
        assertEquals(BridgeRules.STANDARD, verdict.rules(), verdict.reason());
        Held held = new Held(verdict);
        assertTrue(held.direct("100.64.0.2", POD) && held.direct(POD, "100.64.0.2"));
        assertFalse(held.direct("100.64.0.2", "100.64.0.3"));
        assertFalse(held.translated(POD, CLUSTER_IP, OTHER));
        assertEquals(2, verdict.heldAddresses().size());
    }

    @Test
    void shouldKeepTheFamiliesApartWhenAnIpv6RuleCoversAlmostAll() throws Exception {
        Held held = new Held(verdictOf(forward("ip6 saddr != fd00::/64 drop")));
        assertTrue(held.direct("fd01::1", "fd00::1"));
        assertFalse(held.direct("fd00::2", "fd00::1"));
        assertFalse(held.direct(POD, OTHER));
    }

    @Test
    void shouldHoldASupersetWhenThereAreMoreConditionsThanBits() throws Exception {
        String rules =
                IntStream.range(0, 100)
                        .mapToObj("ip saddr 10.33.%1$d.1 ip daddr 10.34.%1$d.1 drop"::formatted)
                        .collect(Collectors.joining("\n"));
        FilterVerdict verdict = verdictOf(forward(rules));
        assertTrue(verdict.reason().endsWith("has rules: rule 1 (and 99 more)"), verdict.reason());
        Held held = new Held(verdict);
        for (int i = 0; i < 100; i++) {
            assertTrue(held.direct("10.33." + i + ".1", "10.34." + i + ".1"));
            assertTrue(held.direct("10.34." + i + ".1", "10.33." + i + ".1"));
            assertFalse(held.direct("10.33." + i + ".1", POD));
        }
        assertEquals(200, verdict.heldAddresses().size());
    }

    @Test
    void shouldApplyARuleToAllWhenItNamesTooManyAddresses() throws Exception {
        String addresses =
                IntStream.range(0, 5000)
                        .mapToObj(i -> "11.%d.%d.1".formatted(i / 256, i % 256))
                        .collect(Collectors.joining(","));
        FilterVerdict verdict = verdictOf(forward("ip saddr { " + addresses + " } drop"));
        assertEquals(BridgeRules.FOREIGN, verdict.rules());
        assertTrue(verdict.reason().contains("too many addresses"), verdict.reason());
    }

    @Test
    void shouldNameTheRuleInOneShortLineWhenItsCommentIsUnusual() throws Exception {
        String reason = verdictOf(forward("accept\nlog comment \"a\u001bb\"")).reason();
        assertTrue(reason.endsWith("of table inet t has rules: rule 2 \"a b\""), reason);

        host.nft("flush ruleset\n");
        host.run("iptables -A FORWARD -m comment --comment '" + "x\n".repeat(120) + "' -j DROP");
        reason = host.bridgeVerdict().reason();
        assertTrue(reason.endsWith("...") && !reason.contains("\n"), reason);
    }
}
