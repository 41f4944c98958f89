package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static weave.tools.hosts.FlowProbes.PORT;
import static weave.tools.hosts.FlowProbes.assertFlows;
import static weave.tools.hosts.FlowProbes.name;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/**
 * Flows through a container that routes, and the policies suggested from them.
 *
 * <pre>
 *   one: client, server (also 10.64.0.0/24)     two: near, gateway ── outside
 * </pre>
 */
@Privileged
class FlowsGatewayIT {
    private static final String ROUTED = "203.0.113.9";
    private static final String MASQUERADED = "203.0.113.10";
    private static final String ROUTED_V6 = "2001:db8::9";
    private static final String SERVER = "10.64.0.2";

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Container client;
    private Container near;
    private Container server;
    private Container gateway;
    private NetworkNamespace outside;

    @Test
    void shouldListAndAllowOnlyTheRealEndsWhenAContainerForwards() throws Exception {
        Path policy = Files.writeString(lab.folder().resolve("policy.yaml"), "# None.\n");
        start("--policy=" + policy);
        route();

        useGateway();

        String through = " through " + name(gateway);
        for (Host host : List.of(one, two)) {
            assertFlows(
                    host,
                    "",
                    name(client) + " > " + ROUTED + " 3/0" + through,
                    name(client) + " > " + ROUTED_V6 + " 2/0" + through,
                    name(client) + " > " + MASQUERADED + " 1/0" + through,
                    name(near) + " > " + MASQUERADED + " 4/0" + through,
                    name(near) + " > " + ROUTED_V6 + " 1/0" + through,
                    name(client) + " > " + name(server) + " 5/0" + through,
                    name(near) + " > " + name(server) + " 6/0 as " + name(gateway) + through,
                    ROUTED + " > " + name(client) + " 7/0" + through,
                    ROUTED_V6 + " > " + name(client) + " 2/0" + through,
                    ROUTED + " > " + name(near) + " 1/0" + through);
        }

        Path draft = lab.folder().resolve("draft.yaml");
        Files.writeString(draft, one.weave("policy", "suggest").orFail());
        one.weave("policy", "check", "--against-flows", draft.toString()).orFail();
        Files.move(draft, policy, StandardCopyOption.ATOMIC_MOVE);
        for (Host host : List.of(one, two)) {
            Await.until(
                    "the suggestion is enforced",
                    Host.SOON,
                    () -> host.get("/policy").startsWith("policies: 4,"));
        }
        useGateway();
        try (ServerSocket _ = TcpPair.listen(gateway.namespace(), PORT)) {
            assertFalse(TcpPair.connects(client.namespace(), gateway.ip(), PORT));
        }
    }

    private void start(String policy) {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        one.start(policy);
        two.start(policy, "--source-exempt=*", "--peers=" + one.address());
        one.awaitConnectedTo(two);
        client = lab.attached(one);
        server = lab.attached(one);
        near = lab.attached(two);
        gateway = lab.attached(two);
        addAddress(one, client, client.ipv6() + "/64");
        addAddress(two, near, near.ipv6() + "/64");
        addAddress(two, gateway, gateway.ipv6() + "/64");
        addAddress(two, gateway, "10.64.0.1/24");
        addAddress(one, server, SERVER + "/24");
        for (Host host : List.of(one, two)) {
            Await.until(
                    host.nickname() + " knows all addresses",
                    Host.SOON,
                    () -> {
                        String known = host.get("/flows?inventory=true");
                        return known.contains(SERVER) && known.contains("10.64.0.1");
                    });
        }
    }

    private static void addAddress(Host host, Container container, String cidr) {
        String form = "no-dns=true&container=" + name(container) + "&address=" + cidr;
        assertEquals(200, host.http("POST", "/attach", form).code());
    }

    private void route() {
        outside = lab.namespace("outside");
        NetworkNamespace router = gateway.namespace();
        NetworkNamespace.join(router, "out", outside, "eth0");
        router.ip("addr add 203.0.113.1/24 dev out");
        router.ip("addr add 2001:db8::1/64 dev out nodad");
        outside.ip("addr add " + ROUTED + "/24 dev eth0");
        outside.ip("addr add " + MASQUERADED + "/24 dev eth0");
        outside.ip("addr add " + ROUTED_V6 + "/64 dev eth0 nodad");
        outside.ip("route add default via 203.0.113.1");
        outside.ip("route add default via 2001:db8::1");
        String masquerade = "iptables -w -t nat -A POSTROUTING -j MASQUERADE ";
        for (String command :
                List.of(
                        "sysctl net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1",
                        masquerade + "-d " + MASQUERADED,
                        masquerade + "-d " + SERVER + " -s " + near.ip())) {
            router.run(command.split(" ", -1)).orFail();
        }
        server.namespace().ip("route add " + client.ip() + " via 10.64.0.1");
        for (Container each : List.of(client, near)) {
            each.namespace().ip("route add default via " + gateway.ip());
            each.namespace().ip("route add default via " + gateway.ipv6());
            each.awaitEcho(ROUTED, "dont", 8);
            each.awaitEcho(ROUTED_V6, "dont", 8);
        }
    }

    private void useGateway() throws Exception {
        connect(client.namespace(), ROUTED, outside, 3);
        connect(client.namespace(), ROUTED_V6, outside, 2);
        sendOneWay(client.namespace(), MASQUERADED, outside);
        connect(near.namespace(), MASQUERADED, outside, 4);
        sendOneWay(near.namespace(), ROUTED_V6, outside);
        connect(client.namespace(), SERVER, server.namespace(), 5);
        connect(near.namespace(), SERVER, server.namespace(), 6);
        connect(outside, client.ip(), client.namespace(), 7);
        connect(outside, client.ipv6(), client.namespace(), 2);
        sendOneWay(outside, near.ip(), near.namespace());
    }

    private static void connect(
            NetworkNamespace from, String address, NetworkNamespace to, int count)
            throws Exception {
        try (ServerSocket listener = TcpPair.listen(to, PORT)) {
            for (int i = 0; i < count; i++) {
                TcpPair.open(from, address, PORT, listener).close();
            }
        }
    }

    private static void sendOneWay(NetworkNamespace from, String address, NetworkNamespace to)
            throws Exception {
        try (DatagramSocket receiver = to.call(() -> new DatagramSocket(PORT));
                DatagramSocket sender = from.call(DatagramSocket::new)) {
            receiver.setSoTimeout((int) Host.SOON.toMillis());
            sender.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress(address, PORT)));
            receiver.receive(new DatagramPacket(new byte[1], 1));
        }
    }
}
