package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.linux.bpf.Bpf;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** Policy applies to the real ends of a connection that an operator's NAT rules translate. */
@Privileged
class PolicyAfterNatIT {
    private static final String GATEWAY = "10.32.100.1";
    private static final int PORT = 80;
    private static final int TIMEOUT_MILLIS = 300;

    @RegisterExtension final Lab lab = new Lab();

    private final List<ServiceBackend> servers = new ArrayList<>();
    private Host host;
    private Container client;

    @AfterEach
    void stopServers() throws IOException {
        for (ServiceBackend server : servers) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve"})
    void shouldEvaluateTheBackendWhenNetfilterTranslatesTheDestination(String datapath)
            throws Exception {
        host = lab.host("one");
        Host remote = lab.host("two");
        lab.cable(host, remote);
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), "# None.\n");
        host.start("--datapath=" + datapath, "--policy=" + file);
        remote.start("--datapath=" + datapath, "--peers=" + host.address());
        host.awaitConnectedTo(remote);
        host.namespace().ip("addr add " + GATEWAY + "/12 dev weave");
        host.namespace()
                .run("sysctl", "net.ipv4.ip_forward=1", "net.bridge.bridge-nf-call-iptables=1")
                .orFail();
        client = lab.attached(host);
        client.namespace().ip("route add 10.96.0.0/16 via " + GATEWAY);
        enableHairpin();
        Container allowed = lab.attached(remote);
        List<Container> backends =
                List.of(client, allowed, lab.attached(host), lab.attached(remote));
        for (int i = 0; i < backends.size(); i++) {
            publish(i, backends.get(i));
        }
        for (int i = 0; i < backends.size(); i++) {
            awaitAnswers(virtual(i, true));
        }
        try (Socket open = client.call(() -> new Socket(virtual(3, false), PORT))) {
            Files.writeString(file, policy(client.ip(), allowed.ip()));
            client.awaitCutOffFrom(backends.get(3), Host.SOON);
            assertFalse(answers(open), "an open connection to a backend that is now forbidden");
        }

        assertOnlyTheFirstTwoAnswer(backends.size(), "alone");
        // The kernel overwrites a frame's tc_index when a later program accepts it.
        for (boolean usesFilters : List.of(!Bpf.hasTcx(), true)) {
            try (MonitoringAgent agent = new MonitoringAgent(host, usesFilters)) {
                agent.attachBesideDaemon(false);
                agent.awaitOvertaken(Host.SOON);
                assertOnlyTheFirstTwoAnswer(backends.size(), "before filters: " + usesFilters);
                Box.awaitReaches(host.namespace(), client.ip(), Host.SOON);
            }
        }
        Await.until(
                "the drops are attributed to the policy",
                Host.SOON,
                () -> host.get("/policy").contains("blocked by default/client"));
    }

    private void assertOnlyTheFirstTwoAnswer(int backends, String when) {
        awaitAnswers(virtual(0, true));
        awaitAnswers(virtual(1, true));
        awaitAnswers(virtual(1, false));
        for (int i = 2; i < backends; i++) {
            assertEquals(List.of(), answering(virtual(i, false)), when + ", backend " + i);
            assertEquals(List.of(), answering(virtual(i, true)), when + ", masqueraded " + i);
        }
    }

    private void enableHairpin() {
        String ports = host.namespace().run("ls", "/sys/class/net/weave/brif").orFail();
        ports.lines()
                .filter(port -> port.startsWith("vethwepl"))
                .forEach(port ->
                        host.namespace().ip("link set " + port + " type bridge_slave hairpin on"));
        host.namespace().ip("link set weave promisc on");
    }

    private static String virtual(int backend, boolean isMasqueraded) {
        return "10.96." + (isMasqueraded ? 1 : 0) + "." + (backend + 1);
    }

    private void publish(int number, Container backend) throws Exception {
        servers.add(new ServiceBackend(backend.namespace(), PORT, number));
        String masqueraded = virtual(number, true);
        nat("-A PREROUTING -d " + virtual(number, false) + " -j DNAT --to " + backend.ip());
        nat("-A PREROUTING -d " + masqueraded + " -j DNAT --to " + backend.ip());
        nat("-I POSTROUTING -m conntrack --ctorigdst " + masqueraded + " -j MASQUERADE");
    }

    private void nat(String rule) {
        host.namespace().run(("iptables -w -t nat " + rule).split(" ")).orFail();
    }

    private void awaitAnswers(String address) {
        Await.until(address + " answers", Host.SOON, () -> answering(address).size() == 2);
    }

    /** The protocols over which a new connection gets a response. */
    private List<String> answering(String address) {
        InetSocketAddress server = new InetSocketAddress(address, PORT);
        try {
            return client.call(() -> {
                List<String> protocols = new ArrayList<>();
                if (answersTcp(server)) {
                    protocols.add("TCP");
                }
                if (answersUdp(server)) {
                    protocols.add("UDP");
                }
                return protocols;
            });
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }

    private static boolean answersTcp(InetSocketAddress server) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, TIMEOUT_MILLIS);
            return answers(socket);
        } catch (SocketTimeoutException _) {
            return false;
        }
    }

    private static boolean answers(Socket socket) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.getOutputStream().write(0);
        try {
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException _) {
            return false;
        }
    }

    private static boolean answersUdp(InetSocketAddress server) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(new DatagramPacket(new byte[1], 1));
            socket.receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        }
    }

    /** The client may reach the virtual addresses and one block, and be reached only by itself. */
    private static String policy(String clientIp, String allowedIp) {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: client}
        spec:
          podSelector: {subnets: [%1$s/32]}
          ingress: [{from: [{ipBlock: {cidr: %1$s/32}}]}]
          egress:
          - to:
            - ipBlock: {cidr: 10.96.0.0/16}
            - ipBlock: {cidr: %1$s/32}
            - ipBlock: {cidr: %2$s/32}
        """
                .formatted(clientIp, allowedIp);
    }
}
