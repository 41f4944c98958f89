package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.domains.DnsMessages.A;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.domains.DnsMessages;
import weave.tools.domains.DomainClient;
import weave.tools.domains.MockResolver;
import weave.tools.domains.MockSites;

/** Rules with domain names, which CoreDNS resolves by asking a server outside the cluster. */
@InCluster
@Tag("policy")
@Tag("ipv4-first")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterDomainsIT {
    private static final String KUBE_DNS = "10.96.0.10";
    private static final String SITES = "198.18.0.0/16";

    /** The policy allows this address without a name. */
    private static final String CONTROL = "198.18.0.1";

    private static final String EVERY_SECOND = "second.allowed.sites.test";
    private static final String EVERY_QUERY = "query.allowed.sites.test";

    /** CoreDNS drops its queries. */
    private static final String UNANSWERED = "unanswered.sites.test";

    private static final int FEW = 40;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private Cluster cluster;
    private Daemons daemons;
    private Workspace space;
    private MockResolver upstream;
    private DomainClient client;
    private DomainClient sibling;
    private NetworkNamespace nearForger;
    private NetworkNamespace farForger;
    private String coreDnsPod;
    private int addresses;

    @BeforeAll
    void deploy(Cluster shared) throws Exception {
        cluster = shared;
        daemons = keep(new Daemons(cluster));
        space = keep(new Workspace(cluster, "domains"));
        List.of("client", "sibling", "near").forEach(pod -> space.createPod(pod, 1, ""));
        space.createPod("far", 2, "");
        space.kubectl("label pod client sibling limited=yes");
        NetworkNamespace outside = keep(cluster.namespace("outside"));
        keep(() ->
                List.of(SITES, MockResolver.CHANGING_RANGE)
                        .forEach(range -> outside.ip("route delete local " + range + " dev lo")));
        keep(new MockSites(outside, SITES, MockResolver.CHANGING_RANGE));
        upstream = keep(new MockResolver(outside, Family.IPV4.outside()));
        upstream.changeEverySecond(EVERY_SECOND).changeEveryQuery(EVERY_QUERY);
        keep(new TieredPolicies(cluster));
        cluster.applyOnServer(
                TieredPolicies.yaml(
                        "domains",
                        """
                        tier: Admin
                        priority: 1
                        subject:
                          pods:
                            namespaceSelector: {}
                            podSelector: {matchLabels: {limited: "yes"}}
                        egress:
                        - action: Accept
                          to: [{networks: [0.0.0.0/0]}]
                          protocols:
                          - {udp: {destinationPort: {number: 53}}}
                          - {tcp: {destinationPort: {number: 53}}}
                        - {action: Accept, to: [{networks: [%s/32]}]}
                        - {action: Accept, to: [{domainNames: ["*.allowed.sites.test", %s]}]}
                        - {action: Deny, to: [{networks: [0.0.0.0/0]}]}
                        """
                                .formatted(CONTROL, UNANSWERED)));
        space.kubectl("wait --for=condition=Ready --timeout=180s pods --all");
        client = new DomainClient(pod("client"), KUBE_DNS);
        sibling = new DomainClient(pod("sibling"), KUBE_DNS);
        nearForger = pod("near");
        farForger = pod("far");
        coreDnsPod =
                cluster.kubectl(
                        "-n kube-system get pods -l k8s-app=kube-dns -o jsonpath={..podIP}");
        Await.until(
                () -> "the policy is enforced: " + daemons.get("node1", "/policy"),
                Endpoint.SOON,
                () -> isLimited("client") && isLimited("sibling"));
    }

    private boolean isLimited(String pod) {
        String from = space.name() + "/" + pod;
        return daemons.explain("node1", from, "198.18.0.2", Scenario.Transport.TCP, MockSites.PORT)
                .hasVerdict("does not pass");
    }

    private <T extends AutoCloseable> T keep(T resource) {
        resources.addFirst(resource);
        return resource;
    }

    private NetworkNamespace pod(String name) {
        return keep(cluster.namespace(space.name() + "/" + name));
    }

    @AfterAll
    void remove() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void shouldAllowOnlyOwnAnswersWhenWeavedTranslatesTheService() throws Exception {
        daemons.useTranslation(true);
        check(client, FEW);
    }

    @Test
    void shouldAllowTheNameWhenAnExternalNameServiceLeadsToIt() throws Exception {
        space.kubectl("create service externalname db --external-name=" + EVERY_QUERY);
        String service = "db." + space.name() + ".svc.cluster.local";

        List<InetAddress> addresses = new ArrayList<>();
        Await.until(
                "CoreDNS knows the service",
                Endpoint.SOON,
                () -> {
                    try {
                        return addresses.addAll(client.resolve(service, A));
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                });

        client.assertAllowedAtOnce(addresses);
    }

    @Test
    void shouldTellTheAuthorByAnEventWhenAPolicyIsNotEnforcedAsWritten() {
        cluster.applyOnServer(
                TieredPolicies.yaml(
                        "by-name",
                        """
                        tier: Admin
                        priority: 2
                        subject: {namespaces: {matchLabels: {nobody: here}}}
                        egress: [{action: Deny, to: [{domainNames: [tracker.sites.test]}]}]
                        """));
        try {
            cluster.kubectl("annotate clusternetworkpolicy by-name weaved.org/mode=Audit");
            Supplier<String> description =
                    () -> cluster.kubectl("describe clusternetworkpolicy by-name");
            Await.until(
                    description,
                    Endpoint.SOON,
                    () ->
                            description
                                    .get()
                                    .matches(
                                            "(?s)(?=.*only with Accept; the policy denies all"
                                                    + " egress)(?=.*expected audit or enforce).*"));
        } finally {
            cluster.kubectl("delete clusternetworkpolicy by-name");
        }
    }

    @Test
    void shouldAllowOnlyOwnAnswersWhenTheNodeHasACache() throws Exception {
        checkWithCache(FEW);
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAllowEveryFirstPacketWhenThereAre10000Connections() throws Exception {
        int connections = Seed.rounds(10_000);
        for (boolean isTranslating : List.of(false, true)) {
            daemons.useTranslation(isTranslating);
            check(client, connections);
            checkWithCache(connections);
        }
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAllowOnlyOwnAnswersWhenTheDaemonHandsOverOrIsKilled() throws Exception {
        daemons.useTranslation(true);
        during(List.of(client), this::handOver);
        during(List.of(client), this::kill);
        try (NodeLocalDns _ = new NodeLocalDns(cluster, space, client)) {
            List<DomainClient> both = List.of(client, awaitCacheTrusted());
            during(both, this::handOver);
            during(both, this::kill);
        }
    }

    /** As in a cluster that was upgraded, or migrated from Weave Net. */
    @Soak
    @Test
    @Timeout(3600)
    void shouldAllowOnlyOwnAnswersWhenSourcesAreNotStrict() throws Exception {
        daemons.restartWith("EXTRA_ARGS=--strict-sources=false");
        try {
            check(client, FEW);
            checkWithCache(FEW);
        } finally {
            daemons.restartWith("EXTRA_ARGS-");
        }
    }

    private void handOver() {
        cluster.kubectl("-n kube-system rollout restart daemonset/weave-net");
        daemons.awaitRollout();
        daemons.awaitLog("Took over from");
    }

    /** The kubelet starts the container again. */
    private void kill() {
        String listener = cluster.onNode(1, "ss -Hltnp sport = :6784");
        String pid = listener.replaceAll("(?s).*?pid=(\\d+).*", "$1");
        cluster.onNode(
                1, "kill -9 %1$s; while [ -d /proc/%1$s ]; do sleep 0.1; done".formatted(pid));
    }

    /** Repeats all checks from before a disturbance until the daemons have recovered from it. */
    private void during(List<DomainClient> clients, Runnable disturbance) throws Exception {
        check(client, 1);
        CompletableFuture<Void> end =
                CompletableFuture.runAsync(
                        () -> {
                            disturbance.run();
                            daemons.awaitCarriedBy("fastdp");
                        },
                        Thread::startVirtualThread);
        try {
            while (!end.isDone()) {
                for (DomainClient one : clients) {
                    check(one, 250);
                }
            }
        } finally {
            end.join();
        }
    }

    private void checkWithCache(int connections) throws Exception {
        try (NodeLocalDns _ = new NodeLocalDns(cluster, space, client)) {
            check(awaitCacheTrusted(), connections);
            check(client, connections);
        }
    }

    /** The daemon notices the cache's addresses a moment after they appear. */
    private DomainClient awaitCacheTrusted() {
        DomainClient local = client.using(NodeLocalDns.ADDRESS);
        Await.until(
                "the cache's answers count",
                Endpoint.SOON,
                () -> {
                    try {
                        String address = local.resolve(EVERY_QUERY, A).getFirst().getHostAddress();
                        return !local.isBlocked(address, CONTROL);
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                });
        return local;
    }

    private void check(DomainClient asker, int connections) throws Exception {
        for (String name : List.of(EVERY_SECOND, EVERY_QUERY)) {
            DomainClient.Outcome outcome =
                    asker.resolveAndConnect(name, done -> done < connections);
            System.out.println(name + " at " + asker.resolver() + ": " + outcome);
            assertEquals(0, outcome.retransmissions(), outcome::toString);
        }
        asker.assertAllowedAtOnce(asker.resolveOverTcp(EVERY_QUERY, A));

        assertAnswerAllowsNothing("another name", asker, "other.sites.test");
        assertAnswerAllowsNothing("the bare domain", asker, "allowed.sites.test");
        assertAnswerAllowsNothing(
                "another pod's answer", sibling.using(asker.resolver()), "own.allowed.sites.test");
        for (NetworkNamespace forger : List.of(nearForger, farForger)) {
            assertForgeryAllowsNothing(forger, asker.resolver(), asker.resolver());
            assertForgeryAllowsNothing(forger, asker.resolver(), coreDnsPod);
        }
        assertOtherServerAllowsNothing();
    }

    private String unusedAddress() {
        addresses++;
        return "198.18.%d.%d".formatted(1 + addresses / 250, 1 + addresses % 250);
    }

    private void assertAnswerAllowsNothing(String what, DomainClient asker, String name)
            throws Exception {
        String address = unusedAddress();
        upstream.set(name, 60, address);
        assertEquals(List.of(InetAddress.ofLiteral(address)), asker.resolve(name, A));
        assertTrue(client.isBlocked(address, CONTROL), what);
    }

    private void assertOtherServerAllowsNothing() throws Exception {
        DomainClient direct = client.using(Family.IPV4.outside());
        assertAnswerAllowsNothing("an untrusted server", direct, "direct.allowed.sites.test");
    }

    /**
     * Another pod answers an open query, from a resolver's address and with the right port and ID.
     */
    private void assertForgeryAllowsNothing(NetworkNamespace forger, String resolver, String source)
            throws Exception {
        String address = unusedAddress();
        InetSocketAddress server = new InetSocketAddress(resolver, DnsMessages.PORT);
        byte[] query = DnsMessages.query(addresses, UNANSWERED, A);
        byte[] answer = DnsMessages.answer(query, List.of(InetAddress.ofLiteral(address)), 60);
        forger.ip("address add " + source + "/32 dev lo");
        try (DatagramSocket asking = client.namespace().call(DatagramSocket::new);
                DatagramSocket forging =
                        forger.call(() ->
                                new DatagramSocket(
                                        DnsMessages.PORT, InetAddress.ofLiteral(source)))) {
            asking.connect(server);
            asking.send(new DatagramPacket(query, query.length));
            forging.send(new DatagramPacket(answer, answer.length, asking.getLocalSocketAddress()));
        } finally {
            forger.ip("address delete " + source + "/32 dev lo");
        }
        assertTrue(
                client.isBlocked(address, CONTROL),
                "an answer forged from "
                        + source
                        + (forger.equals(nearForger) ? " on this node" : " on another node"));
    }
}
