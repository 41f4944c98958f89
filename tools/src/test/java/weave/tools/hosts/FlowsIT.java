package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.FlowProbes.PORT;
import static weave.tools.hosts.FlowProbes.assertFlows;
import static weave.tools.hosts.FlowProbes.connect;
import static weave.tools.hosts.FlowProbes.line;
import static weave.tools.hosts.FlowProbes.name;
import static weave.tools.hosts.FlowProbes.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.flows.model.FlowReport.Gap;

/** Flows between containers on real daemons. */
@Privileged
class FlowsIT {
    private static final String GATEWAY = "10.32.100.1";
    private static final String CLOSED =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: closed}
            spec: {podSelector: {}, policyTypes: [Ingress]}
            """;
    private static final String ONLY_FRONTENDS =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: frontends}
            spec:
              podSelector: {}
              policyTypes: [Egress]
              egress: [{to: [{ipBlock: {cidr: 10.96.0.0/16}}]}]
            """;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Container client;
    private Container server;

    private void cable() {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
    }

    private void start(String firstFlag, String secondFlag) {
        one.start(firstFlag);
        two.start(secondFlag, "--peers=" + one.address());
        one.awaitConnectedTo(two);
        client = lab.attached(one);
        server = lab.attached(two);
        client.awaitReaches(server, Host.SOON);
    }

    @Test
    void shouldCountEachConnectionOnceWhenVxlanCarriesTenThousand() throws Exception {
        FlowProbes.assertCountedOnce(lab, 10_000, "--datapath=vxlan");
    }

    @Soak
    @ParameterizedTest
    @CsvSource({
        "1000,--datapath=sleeve",
        "100,--datapath=xdp --uplink=eth0",
        "1000,--direct-routing"
    })
    void shouldCountEachConnectionOnceWhenThereIsNoPolicy(int connections, String flags)
            throws Exception {
        FlowProbes.assertCountedOnce(lab, connections, flags);
    }

    @Test
    void shouldShowTheRealEndsAndVerdictsWhenNetfilterTranslates() throws Exception {
        cable();
        Path egress = Files.writeString(one.folder().resolve("policy.yaml"), "# None.\n");
        Path ingress = Files.writeString(two.folder().resolve("policy.yaml"), "# None.\n");
        start("--policy=" + egress, "--policy=" + ingress);
        publishServer();
        connect(client, "10.96.0.1", server, 50);
        connect(client, "10.96.0.2", server, 7);
        assertFlows(
                two,
                "",
                line(client, server, "50/0 via 10.96.0.1:8080"),
                line(client, server, "7/0 via 10.96.0.2:8080 as one"));

        Container late = lab.attached(one);
        late.namespace().ip("route add 10.96.0.0/16 via " + GATEWAY);
        late.awaitReaches(server, Host.SOON);
        enforce(two, ingress, CLOSED, "default/closed");
        assertFalse(TcpPair.connects(late.namespace(), "10.96.0.1", PORT));
        enforce(one, egress, ONLY_FRONTENDS, "default/frontends");
        assertFalse(TcpPair.connects(late.namespace(), "10.96.0.1", PORT));
        assertFlows(
                one,
                "to=10.96.0.1:8080&from=" + name(late),
                line(late, server, "1/1 via 10.96.0.1:8080 DENIED_AT_INGRESS[default/closed]"),
                line(late, server, "1/1 via 10.96.0.1:8080 DENIED_AT_EGRESS[default/frontends]"));
    }

    private static void enforce(Host host, Path file, String policy, String name)
            throws IOException {
        Files.writeString(file, policy);
        Await.until(name, Host.SOON, () -> host.get("/policy").contains(name));
    }

    private void publishServer() {
        one.namespace().ip("addr add " + GATEWAY + "/12 dev weave");
        client.namespace().ip("route add 10.96.0.0/16 via " + GATEWAY);
        for (String command :
                List.of(
                        "sysctl net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1",
                        "iptables -w -t nat -A PREROUTING -d 10.96.0.0/16 -j DNAT --to "
                                + server.ip(),
                        "iptables -w -t nat -I POSTROUTING -m conntrack --ctorigdst 10.96.0.2 -j"
                                + " MASQUERADE")) {
            one.namespace().run(command.split(" ")).orFail();
        }
        // Until the daemon has read these rules, replies bypass them and count as a flow.
        one.awaitLog("bridge bypass is off", Host.SOON);
        Await.until(
                "the gateway is known as a host",
                Host.SOON,
                () -> {
                    server.ping(GATEWAY, "dont", 8);
                    return !report(two, "to=one").flows().isEmpty();
                });
        client.awaitEcho("10.96.0.1", "dont", 8);
    }

    @Test
    void shouldKeepNamesWhenAnAddressIsReusedAndCountsWhenTheDaemonIsAbsent() throws Exception {
        cable();
        start("--flow-metrics", "--flows=false");
        connect(client, server.ip(), server, 4);
        assertFlows(two, "", line(client, server, "4/0"));
        assertEquals(
                List.of(new Gap("two", "recording is off (--flows=false)")),
                report(one, "").gaps());
        assertTrue(
                one.get("/metrics")
                        .contains("weave_flow_connections_total{destination=\"" + name(server)));

        connect(client, server.ip(), server, 1);
        server.detach(two);
        Container heir = lab.attached(two);
        assertEquals(
                200,
                two.http(
                                "POST",
                                "/attach",
                                "no-dns=true&container=%s&address=%s/12"
                                        .formatted(name(heir), server.ip()))
                        .code());
        client.namespace().ip("neigh flush all");
        Await.until(
                "the new holder is known",
                Host.SOON,
                () -> client.reaches(server) && !report(one, "to=" + name(heir)).flows().isEmpty());
        connect(client, server.ip(), heir, 2);
        assertFlows(one, "", line(client, server, "5/0"), line(client, heir, "2/0"));

        Container near = lab.attached(one);
        one.kill();
        Await.until(
                "the dead host is named",
                Host.SOON,
                () -> report(two, "").gaps().contains(new Gap("one", "not connected")));
        connect(client, near.ip(), near, 9);
        one.start();
        assertFlows(one, "to=default/" + name(near), line(client, near, "9/0"));
    }

    @Test
    void shouldIgnoreBystandersWhenTheBridgeFloodsAConnection() throws Exception {
        Host host = lab.host("one").start("--no-bypass");
        client = lab.attached(host);
        server = lab.attached(host);
        Container bystander = lab.attached(host);
        host.namespace().ip("link set weave type bridge ageing_time 0");
        client.awaitReaches(server, Host.SOON);
        client.awaitReaches(bystander, Host.SOON);
        connect(client, server.ip(), server, 50);

        String received =
                bystander
                        .namespace()
                        .run("cat", "/sys/class/net/ethwe/statistics/rx_packets")
                        .orFail();
        assertTrue(Long.parseLong(received.strip()) > 100, received);
        assertFlows(host, "", line(client, server, "50/0"));
    }

    @Soak
    @Test
    void shouldForwardAndReportAGapWhenAHostMayNotUseBpf() throws Exception {
        cable();
        one.by("setpriv", "--bounding-set=-bpf,-sys_admin", Host.WEAVED).start();
        two.start("--peers=" + one.address());
        one.awaitConnectedTo(two);
        client = lab.container(one);
        server = lab.attached(two);
        client.awaitReaches(server, Host.SOON);
        connect(client, server.ip(), server, 3);

        Await.until(
                "a gap",
                Host.SOON,
                () -> report(two, "").gaps().toString().contains("cannot load the BPF programs"));
        assertFlows(one, "", client.ip() + " > " + name(server) + " 3/0");
        assertFalse(one.get("/status").contains("endpoint programs"));
    }

    @Test
    void shouldServeFlowsOnlyOnTheControlSocketWhenThePageIsOff() {
        Host host = lab.host("one");
        Path socket = host.folder().resolve("control");
        host.start("--page=off", "--control-socket=" + socket);

        assertEquals(404, host.http("GET", "/flows", "").code());
        String json =
                host.namespace()
                        .run(
                                "curl",
                                "-sf",
                                "--unix-socket",
                                socket.toString(),
                                "http://localhost/flows")
                        .orFail();
        assertTrue(json.contains("\"hosts\":1"), json);
    }
}
