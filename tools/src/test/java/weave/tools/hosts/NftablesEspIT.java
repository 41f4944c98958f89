package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.InNewerKernelLab;

/** ESP between a host that has only nft and one with iptables. User-mode Linux cannot run it. */
@InNewerKernelLab
class NftablesEspIT {
    private static final String PASSWORD = "--password=unbreakable";
    private static final String TABLE = " weaved-esp-weave";
    private static final int TRANSFER_BYTES = 200_000;

    /** A stream of so many full segments is more than heartbeats and probes add meanwhile. */
    private static final int PACKETS_MIN = TRANSFER_BYTES / Lab.CONTAINER_MTU;

    /** An operator's firewall, with the rules that docs/operating/containers.md asks for. */
    private static final String FIREWALL =
            """
            flush ruleset
            table inet own {
                chain input {
                    type filter hook input priority 0; policy drop;
                    iif lo accept
                    ct state established,related accept
                    meta l4proto ipv6-icmp accept
                    tcp dport 6783 accept
                    udp dport 6783-6784 accept
                    meta l4proto esp accept
                }
            }
            """;

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host nft;
    private Host iptables;
    private Container left;
    private Container right;
    private CableCapture cable;

    @ParameterizedTest
    @CsvSource({"IPV4, ip", "IPV6, ip6"})
    void shouldCarryTrafficInEspWhenOneHostHasOnlyNft(Lab.Stack stack, String family) {
        nft = WithoutIptables.prepare(lab.host("nft", stack));
        iptables = lab.host("iptables", stack);
        lab.cable(nft, iptables);
        cable = CableCapture.start(iptables, "eth0");
        nft.namespace().run("nft", FIREWALL).orFail();
        nft.start(PASSWORD);
        iptables.start(PASSWORD, "--peers=" + nft.address());
        left = lab.container(nft);
        right = lab.container(iptables);

        assertCarriedInEsp(family);
        assertFalse(rules(nft).contains("WEAVE"), rules(nft));
        assertTrue(rules(iptables).contains("WEAVE-IPSEC-OUT"), rules(iptables));

        // Reloading the firewall flushes all tables. A container sends before they are back.
        nft.pause();
        nft.namespace().run("nft", FIREWALL).orFail();
        left.reaches(right);
        nft.resume();

        assertCarriedInEsp(family);
    }

    private void assertCarriedInEsp(String family) {
        Await.until(
                () -> "the neighbour's rules: " + rules(nft),
                Host.SOON,
                () -> rules(nft).contains(family + TABLE) && rules(nft).contains(" esp spi "));
        // On a slow machine sleeve sometimes takes over for a moment.
        Await.until(
                () -> "ESP carries a stream: " + nft.get("/status/connections"),
                Duration.ofMinutes(5),
                this::carriesStreamInEsp);
        assertEquals(0, cable.inClear(family), "unencrypted VXLAN");
    }

    private boolean carriesStreamInEsp() {
        nft.awaitCarriedBy("fastdp", iptables);
        left.awaitReaches(right, Host.SOON);
        long sent = cable.espFrom(nft.address());
        long received = cable.espFrom(iptables.address());
        try {
            Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return cable.espFrom(nft.address()) - sent >= PACKETS_MIN
                && cable.espFrom(iptables.address()) - received >= PACKETS_MIN;
    }

    private static String rules(Host host) {
        return host.namespace().run("nft", "list", "ruleset").orFail();
    }
}
