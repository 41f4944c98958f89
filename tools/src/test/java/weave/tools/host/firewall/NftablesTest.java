package weave.tools.host.firewall;

import static java.net.StandardProtocolFamily.INET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.kernel.xfrm.EspRules.Flow;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.monitor.HostState;

/** The rules of a host that has nft and no iptables. */
@Privileged
class NftablesTest {
    private static final Flow FLOW = RulesHost.flow(6784, -2);

    private final RulesHost host = new RulesHost();
    private final Firewall firewall =
            new Firewall(HostState.KERNEL, "weave", 6784, "docker0", 6783, Optional::empty);
    private final EspFirewall esp = new EspFirewall(HostState.KERNEL, "weave", Optional::empty);

    @AfterEach
    void close() {
        host.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flush ruleset",
                "flush chain ip weaved-host-weave postrouting",
                "insert rule ip weaved-host-weave forward accept",
                "add chain ip weaved-host-weave forward { policy drop; }",
                "add table ip weaved-host-weave { flags dormant; }",
                "flush table ip weaved-esp-weave",
                "insert rule ip weaved-esp-weave drop-in accept"
            })
    void shouldRestoreTheRulesWhenOthersChangeThem(String change) throws Exception {
        install();
        List<String> before = sortedRules();
        host.nft(change);
        look();
        assertEquals(before, sortedRules());
    }

    @Test
    void shouldWriteNothingWhenTheRulesAreAsWanted() throws Exception {
        install();
        host.nft("add table ip other");
        long mark = host.namespace.call(RulesMark::now);
        look();
        assertEquals(mark, host.namespace.call(RulesMark::now));
    }

    @Test
    void shouldAllowTheBypassWhenOnlyOurTablesExist() throws Exception {
        install();
        NftTable peers =
                new ContainerPeerRules("weave", List.of("weave", "docker0"), 6783).nftTable();
        assertTrue(host.namespace.call(() -> Nftables.establish(peers)));
        assertFalse(host.namespace.call(() -> Nftables.establish(peers)));
        assertEquals(BridgeRules.STANDARD, host.bridgeVerdict().rules());
        assertEquals(BridgeRules.NONE, host.outputVerdict().rules());

        host.nft("table inet own { chain c { type filter hook postrouting priority 0; drop; }; }");
        assertEquals(BridgeRules.FOREIGN, host.bridgeVerdict().rules());
        assertEquals(BridgeRules.FOREIGN, host.outputVerdict().rules());
    }

    @Test
    void shouldKeepEspRulesOfAPredecessorWhenNotYetDropped() throws Exception {
        install();
        EspFirewall successor = new EspFirewall(HostState.KERNEL, "weave", Optional::empty);
        set(successor, new Flow(FLOW.localIp(), FLOW.remoteIp(), 6784, List.of(77)));
        assertTrue(rules().contains("spi 4294967294") && rules().contains("spi 77"), rules());
        assertEquals(2, rules().lines().filter(line -> line.contains("12 udp dport")).count());

        in(successor::dropPredecessors);
        assertFalse(rules().contains("spi 4294967294"), rules());
        assertTrue(rules().contains("spi 77"), rules());
    }

    @Test
    void shouldRefuseToSendVxlanWhenNoPolicyEncryptsIt() throws Exception {
        host.run("ip link set lo up; ip addr add 192.0.2.12/32 dev lo");
        String send = "echo > /dev/udp/192.0.2.12/6784";
        assertEquals(0, host.namespace.run("bash", "-c", send).exit());
        install();
        assertEquals(1, host.namespace.run("bash", "-c", send).exit());
    }

    @Test
    void shouldDeleteOurTablesWhenIptablesIsInstalledLater() throws Exception {
        install();
        in(new Firewall(HostState.KERNEL, "weave", 6784, "docker0", 6783)::restore);
        EspFirewall successor = new EspFirewall(HostState.KERNEL, "weave");
        set(successor, FLOW);
        in(successor::dropPredecessors);
        assertFalse(rules().contains("weaved-"), rules());
    }

    @Test
    void shouldForwardAndAllowTheBypassWhenAPortIsPublished() throws Exception {
        // The daemon's state under /run is named after the bridge.
        String name = "nft" + ProcessHandle.current().pid();
        Files.createDirectories(Path.of("/run/weave"));
        PublishedPorts ports = new PublishedPorts(HostState.KERNEL, name, Optional::empty);
        InetAddress address = InetAddress.ofLiteral("10.32.0.5");
        Optional<InetAddress> local = Optional.of(InetAddress.ofLiteral("127.0.0.1"));
        List<PublishedPorts.Mapping> mappings =
                List.of(
                        new PublishedPorts.Mapping("tcp", local, 8080, 80),
                        new PublishedPorts.Mapping("udp", Optional.empty(), 53, 53));
        try (NetworkNamespace container = NetworkNamespace.create("published");
                ServerSocket server = container.call(() -> new ServerSocket(80));
                Socket client = host.namespace.call(NftablesTest::openSocket)) {
            plug(container, name);
            in(() -> ports.publish("veth0", address, mappings));
            client.connect(new InetSocketAddress(local.get(), 8080));
            server.accept().close();
            FilterVerdict verdict =
                    host.namespace.call(
                            new BridgeFilters(HostState.KERNEL, name, "docker0", Optional.empty())
                                    ::verdict);
            assertEquals(BridgeRules.STANDARD, verdict.rules(), verdict.toString());
        } finally {
            in(ports::clear);
        }
        assertEquals("", rules());
    }

    @Test
    void shouldNameAForwardChainWhenItDropsAndIgnoresTheBridge() throws Exception {
        Callable<List<String>> chains = () -> ForwardRules.droppingChains("weave");
        host.run("iptables-nft -P FORWARD DROP");
        host.nft("add table inet own");
        host.nft("add chain inet own c { type filter hook forward priority 0; policy drop; }");
        assertEquals(List.of("inet own c"), host.namespace.call(chains));

        host.nft("add rule inet own c iifname weave accept");
        assertEquals(List.of(), host.namespace.call(chains));
    }

    @Test
    void shouldQuoteOrRefuseWhenAnInterfaceNameIsUnusual() throws Exception {
        in(new Firewall(HostState.KERNEL, "1+b;r", 0, "docker0", 6783, Optional::empty)::restore);
        assertTrue(rules().contains("oifname \"1+b;r\" drop"), rules());
        assertThrows(FirewallException.class, () -> NftTable.quote("a\"b"));
    }

    /** The option makes the JVM create the socket now, in this thread's namespace. */
    private static Socket openSocket() throws Exception {
        Socket socket = new Socket();
        socket.setTcpNoDelay(true);
        return socket;
    }

    private void plug(NetworkNamespace container, String bridge) {
        NetworkNamespace.join(host.namespace, "veth0", container, "eth0");
        host.namespace.ip("link set lo up");
        host.namespace.ip("link add " + bridge + " up type bridge");
        host.namespace.ip("addr add 10.32.0.1/12 dev " + bridge);
        host.namespace.ip("link set veth0 up master " + bridge);
        container.ip("addr add 10.32.0.5/12 dev eth0");
        container.ip("link set eth0 up");
    }

    private void install() throws Exception {
        firewall.expose(List.of("10.32.0.0/12"), List.of());
        in(firewall::restore);
        set(esp, FLOW);
    }

    private void set(EspFirewall rules, Flow flow) throws Exception {
        host.namespace.call(() -> {
            rules.set(INET, List.of(flow));
            return null;
        });
    }

    private void look() throws Exception {
        in(firewall::look);
        in(esp::look);
    }

    private void in(Runnable work) throws Exception {
        host.namespace.call(() -> {
            work.run();
            return null;
        });
    }

    private String rules() {
        return host.namespace.run("nft", "list", "ruleset").stdout();
    }

    /** A table that was replaced is listed last. */
    private List<String> sortedRules() {
        return rules().lines().sorted().toList();
    }
}
