package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;

import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Privileged;
import weave.tools.firewalls.verdict.IptablesRuleset;
import weave.tools.firewalls.verdict.NftRuleset;
import weave.tools.firewalls.verdict.Packet;

/** The verdict on a packet uses parts of a rule on which the bypass must not rely. */
@Privileged
@Timeout(120)
class UnknownMatchesTest {
    private static final InetAddress CONTAINER = InetAddress.ofLiteral("fd00::2");
    private static final Packet SOLICITATION =
            new Packet(IpFamily.IPV6, "weave", "weave", CONTAINER, null, Packet.ICMPV6, 135, true);

    private final RulesHost host = new RulesHost();

    @AfterEach
    void close() {
        host.close();
    }

    @ParameterizedTest
    @CsvSource({
        "true, log drop",
        "false, counter iifname eth0 drop",
        "false, limit rate 1/second ip6 saddr fd01::1 drop",
        "true, icmpv6 type 133-136 drop",
        "true, meta protocol vmap { ip6 : drop }"
    })
    void shouldStopTheBypassWhenOnlyTheVerdictDecidesAnNftRule(boolean isBlocked, String rule)
            throws Exception {
        host.nft(
                "table inet t { chain c { type filter hook forward priority 0; %s; }; }"
                        .formatted(rule));

        assertEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules());
        assertEquals(isBlocked, host.namespace.call(UnknownMatchesTest::isBlockedByNft));
    }

    private static boolean isBlockedByNft() {
        try (NftRuleset table = new NftRuleset(NFPROTO_INET, "t", _ -> Optional.empty())) {
            return table.verdict("c", false, SOLICITATION).isBlocked();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, -p icmpv6 --icmpv6-type 135 -j DROP",
        "false, -p icmpv6 --icmpv6-type 135 -j ACCEPT",
        "false, -m limit --limit 1/s -m mark --mark 1 -j DROP"
    })
    void shouldStopTheBypassWhenOnlyTheVerdictDecidesAnIptablesRule(boolean isBlocked, String rule)
            throws Exception {
        host.restore("ip6tables-legacy", "*filter\n-A FORWARD " + rule + "\nCOMMIT\n");
        SavedRules table = host.namespace.call(() -> Iptables.saved("ip6tables-legacy", "filter"));

        assertEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules());
        assertEquals(isBlocked, new IptablesRuleset(_ -> table).verdict(SOLICITATION).isBlocked());
    }
}
