package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;

/**
 * Hosts that were booted with {@code ipv6.disable=1}; one of them has an IPv6 prefix nevertheless.
 * {@code tools/kernel-lab --no-ipv6} runs this class by name.
 */
@Tag("kernel-lab")
class WithoutIpv6IT {
    private static final int TRANSFER_BYTES = 200_000;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @BeforeAll
    static void requireKernelWithoutIpv6() {
        assertFalse(Files.exists(Path.of("/proc/sys/net/ipv6")), "use tools/kernel-lab --no-ipv6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "unbreakable"})
    void shouldUseTheFastDatapathOverIpv4WhenThePasswordIs(String password) throws Exception {
        Host plain = lab.host("plain");
        Host prefixed = lab.host("prefixed");
        lab.cable(plain, prefixed);
        plain.namespace().ip("link add docker0 type bridge");
        if (!password.isEmpty()) {
            List.of(plain, prefixed).forEach(host -> host.with("WEAVE_PASSWORD", password));
        }
        plain.start();
        prefixed.start("--ipv6-prefix=fd00:48::/64", plain.address());
        plain.awaitCarriedBy("fastdp", prefixed);
        Container left = lab.attached(plain);
        Container right = lab.attached(prefixed);

        left.awaitReaches(right, Host.SOON);
        Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
        assertEquals("10.32.9.1\n", prefixed.weave("expose", "10.32.9.1/12").orFail());
        Await.until(
                "the finding",
                Host.SOON,
                () -> prefixed.get("/report").contains("IPv6 is disabled in the kernel"));
        for (Host host : List.of(plain, prefixed)) {
            String report = host.get("/report");
            assertFalse(report.contains("FirewallRulesMissing"), report);
            assertTrue(host.get("/status").contains("Service: dns"), host.get("/status"));
            assertEquals("", host.weave("reset").stderr());
        }
    }
}
