package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Soak;

/** Hosts whose kernels forward while their daemons are away. */
abstract class UnattendedCases {
    /** Longer than the kernel's entries and the ESP keys of a dead host are kept. */
    private static final Duration BEYOND_EXPIRY = Duration.ofSeconds(50);

    private static final Duration LONG = Duration.ofMinutes(5);

    private static final String PREFIX = "fd48::";
    private static final int PORT = 5000;

    /** Only a trusted container reaches the vaults, and nobody reaches it. */
    private static final String POLICIES =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: vaults}
            spec:
              podSelector: {names: ["*-vault-*"]}
              ingress: [{from: [{podSelector: {names: ["*-trusted-*"]}}]}]
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: trusted}
            spec: {podSelector: {names: ["*-trusted-*"]}}
            """;

    @RegisterExtension final Lab lab = new Lab();
    private List<String> policyFlags = List.of();
    private List<Host> members;
    private NetworkNamespace underlay;

    /** The flags that select the datapath and the encryption of a host. */
    abstract List<String> flags(Host host);

    /** The overlay between hosts that have containers. */
    String overlay() {
        return "fastdp";
    }

    /** Checks the traffic from a host with a daemon to a container on a host without one. */
    void checkAcceleration(Host sender, Container from, Container unattended) throws Exception {}

    /** The IP versions of the underlay. */
    Lab.Stack stack() {
        return Lab.Stack.IPV4;
    }

    final void start(Host host, Host... peers) {
        start(host, Stream.of(peers).map(Host::address).toList());
    }

    private void start(Host host, List<String> peers) {
        List<String> flags = new ArrayList<>(flags(host));
        flags.add("--ipv6-prefix=" + PREFIX + "/64");
        flags.addAll(policyFlags);
        flags.addAll(peers);
        host.start(flags.toArray(String[]::new));
    }

    /** Starts fully connected hosts; the first one is the others' peer. */
    final List<Host> mesh(String... nicknames) {
        List<Host> hosts = Stream.of(nicknames).map(name -> lab.host(name, stack())).toList();
        members = hosts;
        underlay = lab.network(1500, hosts.toArray(Host[]::new));
        start(hosts.getFirst());
        hosts.stream().skip(1).forEach(host -> start(host, hosts.getFirst()));
        for (Host host : hosts) {
            Host[] others = hosts.stream().filter(one -> one != host).toArray(Host[]::new);
            host.awaitCarriedBy("fastdp", others);
            MeshRoutes.awaitDirect(host, others);
        }
        return hosts;
    }

    /** Kills a daemon, and waits until its neighbours have noticed that its host still forwards. */
    static void kill(Host victim, Host... neighbours) {
        victim.kill();
        for (Host neighbour : neighbours) {
            neighbour.awaitLog(victim.peerName() + " forwards without its daemon", Host.SOON);
        }
    }

    @Test
    void shouldKeepWorkloadsConnectedWhenADaemonStaysAway() throws Exception {
        Path policies = Files.writeString(lab.folder().resolve("policy.yaml"), POLICIES);
        policyFlags = List.of("--policy=" + policies);
        List<Host> hosts = mesh("steady", "restarted", "away", "stopped");
        Host steady = hosts.get(0);
        Host restarted = hosts.get(1);
        Host away = hosts.get(2);
        Container near = lab.attached(steady);
        Container far = lab.attached(restarted);
        Container busy = lab.attached(away);
        Container idle = lab.attached(away);
        Container ofStopped = lab.attached(hosts.get(3));
        near.awaitReaches(ofStopped, Host.SOON);
        away.awaitCarriedBy(overlay(), steady, restarted);
        NamedContainer frozenVault = NamedContainer.attach(lab, away, "vault");
        NamedContainer thawedVault = NamedContainer.attach(lab, restarted, "vault");
        NamedContainer trusted = NamedContainer.attach(lab, steady, "trusted");
        assertPasses(trusted, frozenVault, PORT);
        assertPasses(trusted, thawedVault, PORT);
        assertDropped(thawedVault, trusted, PORT + 1);

        hosts.get(3).weave("stop").orFail();
        kill(away, steady, restarted);
        try (SteadyStream stream = SteadyStream.between(far, busy)) {
            assertPasses(trusted, frozenVault, PORT);
            restarted.terminate();
            // Both vaults' hosts miss this, and only one gets a daemon again.
            trusted.detach();
            start(restarted, steady);
            long end = System.nanoTime() + BEYOND_EXPIRY.toNanos();
            NamedContainer stranger = NamedContainer.attach(lab, steady, "stranger");
            assertDropped(stranger, frozenVault, PORT);
            assertNotEquals(trusted.ip(), stranger.ip());
            checkAcceleration(restarted, far, busy);
            Await.until(
                    "the entries of a dead host would have expired",
                    LONG,
                    () -> {
                        stream.awaitMore(1, Host.SOON);
                        return System.nanoTime() > end;
                    });
        }

        for (Container other : List.of(near, far)) {
            assertResolves(other, idle);
            assertResolves(idle, other);
        }
        near.awaitCutOffFrom(ofStopped, Host.SOON);
        assertTrue(steady.get("/status").contains("its kernel still forwards"));
        String trace = steady.weave("trace", "steady", idle.ip()).toString();
        assertTrue(trace.contains(away.peerName()), trace);

        assertEquals(200, steady.http("DELETE", "/peer/away", "").code());
        near.awaitCutOffFrom(idle, Host.SOON);
        far.awaitCutOffFrom(idle, Host.SOON);

        // The heir repeats the old holder's connections, port for port.
        NamedContainer heir = NamedContainer.attach(lab, steady, "heir");
        assertEquals(trusted.ip(), heir.ip());
        assertPasses(thawedVault, heir, PORT + 1);
        assertDropped(heir, thawedVault, PORT);
    }

    @Soak
    @Test
    void shouldResumeForwardingWhenAnOutageOutlastsTheKernelsEntries() {
        List<Host> hosts = mesh("steady", "restarted", "away");
        Host steady = hosts.get(0);
        Host restarted = hosts.get(1);
        Host away = hosts.get(2);
        Container near = lab.attached(steady);
        Container far = lab.attached(restarted);
        Container box = lab.attached(away);
        NamedContainer ended = NamedContainer.attach(lab, steady, "ended");
        away.awaitCarriedBy(overlay(), steady, restarted);
        kill(away, steady, restarted);

        cutNetwork(away);
        ended.detach();
        awaitSuspension(away, steady, restarted);
        restarted.terminate();
        start(restarted, steady);
        assertNotEquals(ended.ip(), NamedContainer.attach(lab, steady, "next").ip());
        restoreNetwork(away);

        assertResolves(near, box);
        assertResolves(box, far);
        steady.awaitLog("resuming forwarding to peer " + away.peerName(), Host.SOON);
    }

    /** Only the last victim has its daemon when the outage begins. */
    @Test
    @Soak
    void shouldResumeOnlyWhenAPeerIsNeitherRemovedNorForgotten() throws Exception {
        Path policies = Files.writeString(lab.folder().resolve("policy.yaml"), POLICIES);
        policyFlags = List.of("--policy=" + policies);
        List<Host> hosts = mesh("steady", "restarted", "removed", "forgotten", "late");
        Host steady = hosts.get(0);
        Host restarted = hosts.get(1);
        List<Host> victims = hosts.subList(2, 5);
        List<Container> boxes = hosts.stream().map(lab::attached).toList();
        NamedContainer vault = NamedContainer.attach(lab, steady, "vault");
        NamedContainer trusted = NamedContainer.attach(lab, hosts.get(4), "trusted");
        assertPasses(trusted, vault, PORT);
        kill(hosts.get(2), steady, restarted);
        kill(hosts.get(3), steady, restarted);

        victims.forEach(this::cutNetwork);
        hosts.get(4).kill();
        victims.forEach(victim -> awaitSuspension(victim, steady, restarted));
        restarted.terminate();
        long suspensions =
                restarted.log().stream().filter(line -> line.contains("suspending")).count();
        String address = hosts.get(3).address().replaceAll("[\\[\\]]", "");
        Path names =
                Files.writeString(lab.folder().resolve("names"), address + " forgotten.test\n");
        restarted.with("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + names);
        start(restarted, List.of(steady.address(), "forgotten.test"));
        long end = System.nanoTime() + BEYOND_EXPIRY.multipliedBy(2).toNanos();
        restarted.awaitLogCount("suspending", (int) suspensions + victims.size(), Host.SOON);
        restarted.awaitConnectedTo(steady);
        restarted.weave("forget", "forgotten.test").orFail();
        assertEquals(200, steady.http("DELETE", "/peer/removed", "").code());
        Await.until("keys and workloads would have expired", LONG, () -> System.nanoTime() > end);
        victims.forEach(this::restoreNetwork);

        assertResolves(boxes.get(0), boxes.get(3));
        assertResolves(boxes.get(0), boxes.get(4));
        assertResolves(boxes.get(1), boxes.get(4));
        assertPasses(trusted, vault, PORT + 1);
        assertFalse(boxes.get(0).reachesInTwoTries(boxes.get(2)));
        assertFalse(boxes.get(1).reachesInTwoTries(boxes.get(2)));
        assertFalse(boxes.get(1).reachesInTwoTries(boxes.get(3)));
    }

    /** The switch stops forwarding for a host, whose link stays up. */
    final void cutNetwork(Host host) {
        underlay.ip("link set port" + (members.indexOf(host) + 1) + " nomaster");
    }

    final void restoreNetwork(Host host) {
        underlay.ip("link set port" + (members.indexOf(host) + 1) + " master hub");
    }

    static void awaitSuspension(Host victim, Host... neighbours) {
        for (Host neighbour : neighbours) {
            neighbour.awaitLog("suspending forwarding to peer " + victim.peerName(), LONG);
        }
    }

    private static void assertPasses(NamedContainer from, NamedContainer to, int port)
            throws Exception {
        try (SteadyDatagrams datagrams = new SteadyDatagrams(from, to, port)) {
            datagrams.awaitArrivals();
        }
    }

    private static void assertDropped(NamedContainer from, NamedContainer to, int port)
            throws Exception {
        try (SteadyDatagrams datagrams = new SteadyDatagrams(from, to, port)) {
            datagrams.requireNoneArrived();
        }
    }

    private static void assertResolves(Container from, Container to) {
        from.namespace().ip("neighbour flush all");
        to.namespace().ip("neighbour flush all");
        from.awaitReaches(to, Host.SOON);
        from.awaitEcho(PREFIX + to.ip(), "do", 1_200);
    }
}
