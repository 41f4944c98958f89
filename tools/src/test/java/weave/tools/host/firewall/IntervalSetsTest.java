package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;

import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Privileged;
import weave.tools.firewalls.verdict.NftRuleset;
import weave.tools.firewalls.verdict.Packet;

/** An interval that reaches the last address has no element for its end. */
@Privileged
@Timeout(120)
class IntervalSetsTest {
    private static final InetAddress CONTAINER = InetAddress.ofLiteral("fd00::2");
    private static final Packet SOLICITATION =
            new Packet(IpFamily.IPV6, "weave", "weave", CONTAINER, null, Packet.ICMPV6, 135, true);

    @ParameterizedTest
    @CsvSource({"true, ::/0", "true, 8000::/1", "true, fd00::/8", "false, fe00::/7", "false, ::/1"})
    void shouldBlockAPacketWhenAnIntervalContainsItsSource(boolean isBlocked, String prefix)
            throws Exception {
        try (RulesHost host = new RulesHost()) {
            host.nft(
                    """
                    table inet t {
                        set s { type ipv6_addr; flags interval; elements = { %s }; }
                        chain c { type filter hook forward priority 0; ip6 saddr @s drop; }
                    }
                    """
                            .formatted(prefix));

            assertEquals(isBlocked, host.namespace.call(IntervalSetsTest::isBlocked));
        }
    }

    private static boolean isBlocked() {
        try (NftRuleset table = new NftRuleset(NFPROTO_INET, "t", _ -> Optional.empty())) {
            return table.verdict("c", false, SOLICITATION).isBlocked();
        }
    }
}
