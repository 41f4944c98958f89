package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * A host changes between this daemon and the released one, whose distribution is in {@code
 * $WEAVED_RELEASED}. Its isolated container talks to a local and a remote one, directly and by
 * DNAT.
 */
@Privileged
@Soak
@Tag("released")
class ReleasedUpgradeIT {
    private static final String CURRENT = Host.WEAVED;
    private static final List<Integer> PORTS = List.of(8080, 8081);

    /** The address of the first container of a lab. */
    private static final String SUBJECT = "10.32.0.2";

    /** In place of the one allowed port: the daemon runs without policy. */
    private static final int NO_POLICY = 0;

    /** A service whose backend is the peer's own address. */
    private static final String OUTSIDE = "10.96.9.9";

    private record Route(Container from, Container to, boolean isTranslated, int port) {
        String address() {
            return isTranslated ? serviceAddress(to) : to.ip();
        }

        @Override
        public String toString() {
            return from.ip() + " -> " + address() + ":" + port;
        }
    }

    @RegisterExtension final Lab lab = Lab.vxlan();

    private final Map<List<Object>, ServerSocket> listeners = new HashMap<>();
    private final List<Route> routes = new ArrayList<>();
    private String released;
    private Host host;
    private Host peer;
    private int startsWithPolicy;

    @ParameterizedTest(name = "port {0}, {1} start(s)")
    @CsvSource({"8080, 1", "8080, 2", "0, 1"})
    void shouldKeepIdleConnectionsWhenUpgraded(int allowed, int starts) throws Exception {
        makeHosts();
        attachContainers(released, allowed);
        Map<String, Callable<Boolean>> exchanges = new LinkedHashMap<>();
        List<TcpPair> pairs = new ArrayList<>();
        try {
            for (Route route : routes) {
                if (route.port == PORTS.getFirst()) {
                    TcpPair one = open(route, pairs);
                    TcpPair two = open(route, pairs);
                    exchanges.put(
                            route + ", client first", () -> one.clientSends() && one.serverSends());
                    exchanges.put(
                            route + ", server first", () -> two.serverSends() && two.clientSends());
                }
            }

            for (int start = 0; start < starts; start++) {
                restart(CURRENT, allowed);
            }

            assertEquals(List.of(), failures(exchanges));
        } finally {
            for (TcpPair pair : pairs) {
                pair.close();
            }
            closeListeners();
        }
    }

    @ParameterizedTest(name = "port {0}, then {1}, then {2}")
    @CsvSource({"8080, 8081, 8080", "8080, 0, 8081", "0, 8081, 0"})
    void shouldEnforceOnlyTheLatestPolicyWhenRolledBackAndUpgradedAgain(
            int first, int afterRollback, int afterUpgrade) throws Exception {
        makeHosts();
        try {
            attachContainers(CURRENT, first);

            restart(released, afterRollback);
            restart(CURRENT, afterUpgrade);
        } finally {
            closeListeners();
        }
    }

    @Test
    @Tag("later")
    void shouldChangeNoMtuWhenUpgradedOrBesideAReleasedPeer() {
        released = Host.releasedWeaved();
        host = lab.host("host").by(released);
        peer = lab.host("peer").by(released);
        lab.network(RoutedUnderlay.JUMBO, host, peer);
        peer.start();
        host.start(peer.address());
        Container local = lab.attached(host);
        Container remote = lab.attached(peer);

        for (String flag : List.of("--no-discovery", "--mtu=auto")) {
            host.terminate();
            host.by(CURRENT).start(flag, peer.address());
            host.awaitConnection("established", "fastdp .*mtu=1376$", Host.SOON);
            MtuTraffic.awaitMtu(local.namespace(), "ethwe", Lab.CONTAINER_MTU);
            MtuTraffic.awaitMtu(lab.attached(host).namespace(), "ethwe", Lab.CONTAINER_MTU);
            local.awaitReaches(remote, Host.SOON);
        }
        String status = host.get("/status/dataplane");
        assertTrue(status.contains("1376 (auto, as on peer " + peer.peerName()), status);
    }

    private void makeHosts() {
        released = Host.releasedWeaved();
        host = lab.host("host");
        peer = lab.host("peer").by(released);
        lab.cable(host, peer);
        peer.start();
    }

    private void attachContainers(String program, int allowed) throws Exception {
        start(program, allowed);
        Container subject = lab.attached(host);
        Container local = lab.attached(host);
        Container remote = lab.attached(peer);
        assertEquals(SUBJECT, subject.ip());
        List<Container> all = List.of(subject, local, remote);
        installServices(host, "10.32.9.1", List.of(subject, local), all);
        installServices(peer, "10.32.9.2", List.of(remote), all);
        String dnat = "iptables -w -t nat -A KUBE-SERVICES -d " + OUTSIDE + " -j DNAT --to ";
        host.namespace().run((dnat + peer.address()).split(" ")).orFail();
        for (int port : PORTS) {
            for (Container one : all) {
                listeners.put(List.of(one, port), TcpPair.listen(one.namespace(), port));
            }
            listeners.put(List.of(peer, port), TcpPair.listen(peer.namespace(), port));
            for (Container other : List.of(local, remote)) {
                for (boolean isTranslated : List.of(false, true)) {
                    routes.add(new Route(subject, other, isTranslated, port));
                    routes.add(new Route(other, subject, isTranslated, port));
                }
            }
        }
        awaitOnly(allowed);
    }

    private static String serviceAddress(Container backend) {
        return backend.ip().replace("10.32.", "10.96.");
    }

    private static void installServices(
            Host node, String gateway, List<Container> clients, List<Container> backends)
            throws IOException {
        node.weave("expose", gateway + "/12").orFail();
        node.namespace()
                .run("sysctl", "net.ipv4.ip_forward=1", "net.bridge.bridge-nf-call-iptables=1")
                .orFail();
        StringBuilder services = new StringBuilder();
        for (Container backend : backends) {
            for (int port : PORTS) {
                services.append(
                        "-A KUBE-SERVICES -d %s/32 -p tcp --dport %d -j DNAT --to %s:%2$d\n"
                                .formatted(serviceAddress(backend), port, backend.ip()));
            }
        }
        Path file = Files.writeString(node.folder().resolve("rules"), rules(services));
        node.namespace().run("iptables-restore", "--noflush", file.toString()).orFail();
        clients.forEach(one -> one.namespace().ip("route add 10.96.0.0/16 via " + gateway));
    }

    private void start(String program, int allowed) throws IOException {
        List<String> flags = new ArrayList<>(List.of("--peers=" + peer.address()));
        if (allowed != NO_POLICY) {
            Path file = host.folder().resolve("policy.yaml");
            flags.add("--policy=" + Files.writeString(file, policy(SUBJECT, allowed)));
        }
        host.by(program).start(flags.toArray(String[]::new));
        host.awaitCarriedBy("fastdp", peer);
        if (allowed != NO_POLICY) {
            // Until then the previous daemon's programs may still be at the ports.
            host.awaitLogCount("Network policy is on", ++startsWithPolicy, Host.SOON);
        }
    }

    /** Returns when new connections get the verdicts of the new policy. */
    private void restart(String program, int allowed) throws IOException {
        host.terminate();
        start(program, allowed);
        awaitOnly(allowed);
    }

    private void awaitOnly(int allowed) {
        Map<String, Callable<Boolean>> probes = new LinkedHashMap<>();
        for (Route route : routes) {
            boolean isAllowed = allowed == NO_POLICY || route.port == allowed;
            probes.put(
                    route + (isAllowed ? " passes" : " is blocked"),
                    () ->
                            TcpPair.connects(route.from.namespace(), route.address(), route.port)
                                    == isAllowed);
        }
        NetworkNamespace subject = routes.getFirst().from.namespace();
        for (int port : PORTS) {
            boolean isAllowed = allowed == NO_POLICY || port == allowed;
            probes.put(
                    "the host reaches port " + port,
                    () -> TcpPair.connects(host.namespace(), SUBJECT, port));
            probes.put(
                    OUTSIDE + ":" + port + (isAllowed ? " passes" : " is blocked"),
                    () -> TcpPair.connects(subject, OUTSIDE, port) == isAllowed);
        }
        AtomicReference<List<String>> wrong = new AtomicReference<>();
        Await.until(
                () -> wrong.get().toString(),
                Host.SOON,
                () -> wrong.updateAndGet(_ -> failures(probes)).isEmpty());
    }

    /** Runs the checks in parallel, because a blocked connection takes until its timeout. */
    private static List<String> failures(Map<String, Callable<Boolean>> checks) {
        Map<String, Future<Boolean>> results = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            checks.forEach((name, check) -> results.put(name, threads.submit(check)));
        }
        List<String> failures = new ArrayList<>();
        results.forEach((name, result) -> {
            if (result.state() == Future.State.FAILED) {
                failures.add(name + ": " + result.exceptionNow());
            } else if (!result.resultNow()) {
                failures.add(name);
            }
        });
        return failures;
    }

    private TcpPair open(Route route, List<TcpPair> opened) throws Exception {
        ServerSocket listener = listeners.get(List.of(route.to, route.port));
        opened.add(TcpPair.open(route.from.namespace(), route.address(), route.port, listener));
        return opened.getLast();
    }

    private void closeListeners() throws IOException {
        for (ServerSocket listener : listeners.values()) {
            listener.close();
        }
    }

    private static String policy(String subject, int allowedPort) {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: one-port}
        spec:
          podSelector: {subnets: [%s/32]}
          ingress: [{ports: [{port: %2$d}]}]
          egress: [{ports: [{port: %2$d}]}]
        """
                .formatted(subject, allowedPort);
    }

    /** The rules of kube-proxy that forwarded packets meet, with a service for each container. */
    private static String rules(CharSequence services) {
        return """
        *filter
        :KUBE-FORWARD - [0:0]
        -I FORWARD -m comment --comment "kubernetes forwarding rules" -j KUBE-FORWARD
        -A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
        -A KUBE-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT
        -A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        COMMIT
        *nat
        :KUBE-SERVICES - [0:0]
        -A PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
        %sCOMMIT
        """
                .formatted(services);
    }
}
