package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.kernel.link.Namespace;
import weave.testkit.InNewerKernelLab;
import weave.testkit.NetworkNamespace;
import weave.tools.host.monitor.HostState;

/** Both iptables backends and nft are installed, and the kernel lacks some of their modules. */
@InNewerKernelLab
class MissingModulesTest {
    private static final String PACKAGE = "kernel-modules-extra";

    @RegisterExtension final KernelModules modules = new KernelModules();

    private final NetworkNamespace host = NetworkNamespace.create("modules");

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void shouldKeepAcceptingInIptablesWhenOnlyMasqueradingIsMissing() throws Exception {
        modules.remove("xt_MASQUERADE");
        run("iptables -P FORWARD DROP");
        Firewall firewall = exposing();
        in(firewall::restore);

        assertTrue(run("nft list table ip weaved-host-weave").contains("masquerade"));
        assertTrue(run("nft list table ip6 weaved-host-weave").contains("masquerade"));
        assertTrue(run("iptables -S").contains("-A FORWARD -i weave ! -o weave -j ACCEPT"));
        assertEquals(List.of(), host.call(firewall::remove));
        assertNoRules();
    }

    @Test
    void shouldNameThePackageUntilItIsInstalledWhenNftCannotOverrideADrop() throws Exception {
        modules.remove(KernelModules.EXTRA);
        run("iptables -P FORWARD DROP");
        assertRecoversWithThePackage();
    }

    @Test
    void shouldNameThePackageUntilItIsInstalledWhenNftLacksAModuleToo() throws Exception {
        modules.remove("xt_MASQUERADE|nft_masq");
        assertRecoversWithThePackage();
    }

    private void assertRecoversWithThePackage() throws Exception {
        Firewall firewall = exposing();
        in(firewall::look);
        assertTrue(firewall.trouble().orElse("").contains(PACKAGE), firewall.trouble()::toString);

        modules.install();
        in(firewall::look);

        assertEquals(Optional.empty(), firewall.trouble());
        assertTrue(run("iptables -t nat -S").contains("MASQUERADE"));
        assertFalse(run("nft list tables ip").contains("weaved-"));
    }

    @Test
    void shouldNameThePackageWhenAHostWithOnlyNftLacksAModule() throws Exception {
        modules.remove("nft_masq");
        Firewall firewall =
                new Firewall(HostState.KERNEL, "weave", 0, "docker0", 6783, Optional::empty);
        firewall.expose(List.of("10.32.0.0/12"), List.of());
        Exception refused = assertThrows(Exception.class, () -> in(firewall::restore));
        assertTrue(refused.getMessage().contains(PACKAGE), refused::getMessage);
    }

    @Test
    void shouldUseTheLegacyBackendWhenTheKernelHasNoNftables() throws Exception {
        modules.remove("nf_tables|nft_.*");
        Firewall firewall = exposing();
        in(firewall::restore);
        assertTrue(run("iptables-legacy -t nat -S").contains("MASQUERADE"));
        in(firewall::restore);
        assertEquals(List.of(), host.call(firewall::remove));
    }

    @Test
    void shouldKeepAPredecessorsEspRulesWhenOnlyTheEspMatchIsMissing() throws Exception {
        modules.remove("xt_esp");
        setEspFlow(new EspFirewall(HostState.KERNEL, "weave"), 7000);
        EspFirewall successor = new EspFirewall(HostState.KERNEL, "weave");
        setEspFlow(successor, 7001);
        assertTrue(run("nft list table ip weaved-esp-weave").contains("dport 7000"));

        in(successor::dropPredecessors);

        String rules = run("nft list ruleset");
        assertTrue(rules.contains("dport 7001") && !rules.contains("dport 7000"), rules);
        assertFalse(rules.contains("WEAVE"), rules);
    }

    @Test
    void shouldPublishPortsWithNftWhenIptablesHasNoModules() throws Exception {
        modules.remove(KernelModules.EXTRA);
        Files.createDirectories(Path.of("/run/weave"));
        PublishedPorts ports = new PublishedPorts(HostState.KERNEL, "ports", Iptables::ofHost);
        var mappings = List.of(new PublishedPorts.Mapping("tcp", Optional.empty(), 8080, 80));
        in(() -> ports.publish("veth0", InetAddress.ofLiteral("10.32.0.5"), mappings));
        assertTrue(run("nft list table ip weaved-ports-ports").contains("10.32.0.5:80"));
        assertFalse(run("iptables-save").contains("-A "));

        in(ports::clear);
        assertNoRules();
    }

    @Test
    void shouldRedirectDnsWithNftUntilIptablesHasItsModules() throws Exception {
        modules.remove(KernelModules.EXTRA);
        var socket = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 5353);
        var redirect =
                new DnsRedirect(List.of(InetAddress.ofLiteral("172.17.0.1")), 53, socket, socket);
        try (Namespace container = Namespace.ofPath(Path.of("/run/netns", host.name()))) {
            redirect.applyTo(container);
            assertTrue(run("nft list table ip weaved-dns-lo").contains("dnat to 127.0.0.1:5353"));

            modules.install();
            redirect.applyTo(container);
        }
        assertTrue(run("iptables -t nat -S").contains("127.0.0.1:5353"));
        assertFalse(run("nft list tables").contains("weaved-"));
    }

    private static Firewall exposing() {
        Firewall firewall = new Firewall(HostState.KERNEL, "weave", 6784, "docker0", 6783);
        firewall.expose(List.of("10.32.0.0/12", "fd00:1::/64"), List.of());
        return firewall;
    }

    private void setEspFlow(EspFirewall esp, int port) throws Exception {
        host.call(() -> {
            esp.set(StandardProtocolFamily.INET, List.of());
            esp.set(StandardProtocolFamily.INET, List.of(RulesHost.flow(port, port)));
            return null;
        });
    }

    private void assertNoRules() {
        String rules = run("nft list ruleset");
        assertFalse(rules.contains("WEAVE") || rules.contains("weaved-"), rules);
    }

    private void in(Runnable work) throws Exception {
        host.call(() -> {
            work.run();
            return null;
        });
    }

    private String run(String command) {
        return host.run(command.split(" ", -1)).orFail();
    }
}
