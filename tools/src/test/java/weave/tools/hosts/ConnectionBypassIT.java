package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import weave.kernel.link.Links;
import weave.linux.bpf.Tcx;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The bypass per connection with the VXLAN datapath, which needs no running daemon. */
@Privileged
class ConnectionBypassIT extends ConnectionBypassCases {
    private static final String STAND_IN = "vxlan-6784-br";

    ConnectionBypassIT() {
        super("vxlan", "fastdp");
    }

    @Test
    void shouldHaveTheHostProgramWhereFramesLeaveTheBridge() {
        nodes.forEach(node -> awaitHostProgram(node.host(), true));
    }

    @Test
    @Soak
    void shouldRestoreTheHostProgramWhenLinksAreRecreated() {
        for (Node node : nodes) {
            node.host().namespace().ip("link del " + STAND_IN);
            awaitHostProgram(node.host(), true);
        }
    }

    @Test
    @Soak
    void shouldRemoveTheProgramsWhenNeitherRulesNorFlowsNeedThem() {
        Host host = nodes.getLast().host();
        host.terminate();
        host.start(
                "--datapath=vxlan",
                "--flows=false",
                "--peers=" + nodes.getFirst().host().address());
        try {
            awaitBypass();
            assertProgramsFollowTheRules(host);
        } finally {
            host.terminate();
            host.start(nodes.getLast().flags());
        }
    }

    private void assertProgramsFollowTheRules(Host host) {
        NetworkNamespace plain = host.namespace();
        List<EchoClient> clients = connectAll();
        plain.run("sysctl", "net.bridge.bridge-nf-call-iptables=0").orFail();
        try {
            awaitHostProgram(host, false);
            clients.forEach(EchoClient::assertEchoes);
        } finally {
            plain.run("sysctl", "net.bridge.bridge-nf-call-iptables=1").orFail();
        }
        awaitBypass();
        clients.forEach(EchoClient::assertEchoes);
    }

    @Test
    @Soak
    void shouldLiftAllRestrictionsWhenRestartedWithoutPolicy() throws Exception {
        Node guarded = nodes.getFirst();
        EchoClient isolated = connect(nodes.getLast(), guarded.server());
        Path file = guarded.host().folder().resolve("policy.yaml");
        Files.writeString(
                file,
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: closed}
                spec: {podSelector: {subnets: [%s/32]}, policyTypes: [Ingress]}
                """
                        .formatted(guarded.server().ip()));
        try (isolated) {
            try (EchoClient client = connect(nodes.getLast(), guarded.client())) {
                Await.until("the policy applies", Host.SOON, () -> !isolated.echoesUdp(1_000));
                guarded.host().terminate();
                guarded.host().start("--datapath=vxlan");

                awaitBypass();
                isolated.assertEchoes();
                client.assertEchoes();
                assertEquals(List.of(), tracked(client));
            }
        } finally {
            Files.writeString(file, "# None.\n");
            guarded.host().terminate();
            guarded.host().start(guarded.flags());
        }
    }

    private static void awaitHostProgram(Host host, boolean isAttached) {
        for (String link : List.of("weave", "weave-tap", STAND_IN)) {
            Await.until(
                    link + (isAttached ? " has" : " loses") + " the host program",
                    Duration.ofMinutes(1),
                    () -> hasHostProgram(host, link) == isAttached);
        }
    }

    private static boolean hasHostProgram(Host host, String name) {
        return host.namespace()
                .callOrFail(() -> {
                    try (Links links = new Links()) {
                        return links.byName(name).stream()
                                .flatMap(link -> Tcx.descriptions(link.index(), false).stream())
                                .anyMatch(program -> program.name().equals("weave_policy_h"));
                    }
                });
    }

    @Test
    void shouldKeepEachConnectionOnItsPathWhenTheDaemonsAreKilledAndRestarted() {
        // The kernel forwards only to addresses that a daemon has learned.
        assertNetfilterTranslates();
        List<EchoClient> direct = connectAll();
        try (EchoClient translated = connect(nodes.getFirst(), nodes.getLast().gateway())) {
            nodes.forEach(node -> node.host().pause());
            nodes.forEach(node -> node.host().kill());
            try {
                direct.forEach(EchoClient::assertEchoes);
                translated.assertEchoes();
                assertHiddenFromConntrack();
                assertNetfilterTranslates();
                assertReusedTuplesAreTranslated();
            } finally {
                startDaemons();
            }
            translated.assertEchoes();
        }
        for (EchoClient client : direct) {
            client.assertEchoes();
            assertEquals(List.of(), tracked(client));
        }
    }
}
