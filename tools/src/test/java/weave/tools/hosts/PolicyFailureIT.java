package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Register;
import weave.linux.bpf.Tcx;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** An isolated container receives nothing while the policy service fails to start. */
@Privileged
class PolicyFailureIT {
    private static final int SOME = 50;
    private static final int TCX_NEXT = -1;

    /** The address of a lab's first container. */
    private static final String FRIEND = "10.32.0.2";

    private static final String REFUSAL = "network policy has not started";
    private static final String ONLY_FROM =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: one-only}
            spec:
              podSelector: {}
              ingress: [{from: [{ipBlock: {cidr: %s/32}}]}]
            """;

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private Path file;
    private String policy;

    @BeforeEach
    void makeHost() throws IOException {
        host = lab.host("one");
        host.plug(lab.namespace("net"), "eth0", "10.99.0.1", Lab.ETHERNET_MTU);
        file = Files.writeString(host.folder().resolve("policy.yaml"), ONLY_FROM.formatted(FRIEND));
        policy = "--policy=" + file;
    }

    @Test
    void shouldRefuseAttachesAndRecoverWhenTheKernelRefusesAtStart() throws Exception {
        assumeTrue(Bpf.hasTcx());
        host.start("--ipalloc-range=10.32.0.0/12");
        CniRuntime runtime = new CniRuntime(host);
        Container friend = lab.attached(host);
        Container stranger = lab.attached(host);
        Container victim = lab.attached(host);
        host.kill();
        Callable<Void> freeSlots = fillTcxSlotsOfBridge();
        try (Flood flood = flood(stranger, victim)) {
            host.launch("--name=" + host.peerName(), "--ipalloc-range=10.32.0.0/12", policy);
            host.awaitLog("policy did not start, retrying", Host.SOON);
            Flood.Heard before = Flood.heard(victim.namespace());
            awaitRetrying();
            assertEquals(503, host.http("GET", "/status", "").code());
            assertTrue(host.get("/report").contains("RequiredServiceDown"));

            Box late = new Box(lab, "late");
            assertRefused(host.weave("attach", late.name()), late);
            assertRefused(runtime.add(late), late);
            Container byHand = lab.container(host);
            byHand.awaitCutOffFrom(stranger, Host.SOON);
            flood.awaitMore(SOME);

            freeSlots.call();
            host.awaitAnswers();
            host.weave("attach", late.name()).orFail();
            Await.until("allowed traffic passes", Host.SOON, () -> arrives(friend, late));
            flood.awaitMore(SOME);
            assertEquals(before, Flood.heard(victim.namespace()));
        }
    }

    @Soak
    @Test
    void shouldRefuseDockersRoutesWhenTheKernelRefusesAtStart() throws Exception {
        assumeTrue(Bpf.hasTcx());
        String[] flags = {"--ipalloc-range=10.32.0.0/12", "--plugin", "--proxy", "--attach=label"};
        host.keepMounts().start(flags);
        try (Docker docker = Docker.installed(host)) {
            Await.until(
                    "the network exists",
                    Host.SOON,
                    () -> docker.docker("network", "inspect", "weave").exit() == 0);
            host.kill();
            Callable<Void> freeSlots = fillTcxSlotsOfBridge();
            List<String> all = new ArrayList<>(List.of(flags));
            all.addAll(List.of("--name=" + host.peerName(), policy));
            host.launch(all.toArray(String[]::new));
            awaitRetrying();

            docker.sleeper("labelled", "--net=bridge", "--label=WEAVE_CIDR=");
            host.awaitLog(REFUSAL, Host.SOON);
            for (String route :
                    List.of(
                            "docker run --net=weave",
                            "docker -H unix:///run/weave/weave.sock run")) {
                NetworkNamespace.Result run =
                        host.run(List.of((route + " busy sleep 0").split(" ")));
                assertTrue(run.stderr().contains(REFUSAL), run.toString());
            }
            assertNotEquals(0, docker.exec("labelled", "ip", "link", "show", "ethwe").exit());

            freeSlots.call();
            host.awaitAnswers();
            docker.docker("run", "--net=weave", Docker.IMAGE, "sleep", "0").orFail();
            Await.until(
                    "the labelled container is attached",
                    Host.SOON,
                    () -> docker.exec("labelled", "ip", "link", "show", "ethwe").exit() == 0);
        }
    }

    @Test
    void shouldEndAndLeavePoliciesInForceWhenARequiredServiceCannotBeMade() throws Exception {
        host.start(policy);
        Container friend = lab.attached(host);
        Container stranger = lab.attached(host);
        Container victim = lab.attached(host);
        Path deep = host.folder().resolve("kubeconfig");
        Files.writeString(deep, "clusters: " + "[".repeat(100_000));
        try (Flood flood = flood(stranger, victim)) {
            host.kill();
            assertEnds(policy, "--kubernetes", "--kubeconfig=" + deep);
            host.by(withoutClass("weave/tools/policy/DropWatch.class"));
            assertEnds(policy);
            host.awaitLog("the required service policy did not start", Host.SOON);
            host.by(Host.WEAVED);
            Files.writeString(file, "{");
            assertEnds(policy);
            Files.writeString(file, ONLY_FROM.formatted(friend.ip()));
            host.start(policy);
            flood.awaitMore(SOME);
        }
        assertEquals(new Flood.Heard(0, 0), Flood.heard(victim.namespace()));
    }

    /** As on a node that weave-npc has protected until now, or whose programs only count flows. */
    @ParameterizedTest
    @ValueSource(strings = {"--flows=false", "--flows=true"})
    void shouldBlockPortsWithoutPolicyWhenTheClustersPoliciesStayUnknown(String before)
            throws Exception {
        host.start(before);
        Container stranger = lab.attached(host);
        Container victim = lab.attached(host);
        stranger.awaitReaches(victim, Host.SOON);
        host.terminate();
        String[] flags;
        try (ClusterApi stopped = new ClusterApi()) {
            flags = stopped.join(host, Lab.SHORT_TIMERS);
        }
        host.start(flags);
        assertFalse(stranger.reaches(victim));
    }

    private static Flood flood(Container from, Container to) throws Exception {
        Flood flood = new Flood(List.of(InetAddress.getByName(to.ip())));
        flood.from(from.namespace(), from.ip()).begin().awaitMore(SOME);
        return flood;
    }

    private static boolean arrives(Container from, Box to) {
        String shown = to.namespace().ip("-o -4 addr show ethwe");
        return Box.reaches(from.namespace(), shown.replaceAll("(?s).*inet ([0-9.]+)/.*", "$1"));
    }

    private void awaitRetrying() {
        Await.until(
                "status shows the failure",
                Host.SOON,
                () -> host.weave("status").stdout().contains("did not start, retrying"));
    }

    private void assertEnds(String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--name=" + host.peerName());
        host.launch(all.toArray(String[]::new));
        host.awaitExit();
        assertEquals(1, host.exitStatus());
    }

    private static void assertRefused(NetworkNamespace.Result result, Box box) {
        assertNotEquals(0, result.exit());
        assertTrue(result.toString().contains(REFUSAL), result.toString());
        assertEquals("", box.namespace().ip("-o link show type veth"));
    }

    /** A copy of the distribution in which making the service throws an Error. */
    private String withoutClass(String name) throws IOException {
        Path copy = lab.folder().resolve("damaged");
        host.run(List.of("cp", "-rL", Host.DIST.toString(), copy.toString())).orFail();
        try (var jars = Files.newDirectoryStream(copy.resolve("lib"), "tools-*.jar");
                FileSystem jar = FileSystems.newFileSystem(jars.iterator().next())) {
            Files.delete(jar.getPath(name));
        }
        return copy.resolve("bin/weaved").toString();
    }

    /** Leaves no room for policy's program at the bridge; returns what makes room again. */
    private Callable<Void> fillTcxSlotsOfBridge() throws Exception {
        BpfCode next = new BpfAssembler().mov(Register.R0, TCX_NEXT).exit().assemble();
        host.namespace()
                .call(() -> {
                    int bridge = bridgeIndex();
                    // Replacing the previous run's program would need no free slot.
                    Tcx.find("weave_policy_h", bridge, false)
                            .ifPresent(previous -> {
                                try (previous) {
                                    Tcx.detach(previous, bridge, false);
                                }
                            });
                    while (true) {
                        try (BpfProgram filler =
                                BpfProgram.load(
                                        "filler", BpfConstants.BPF_PROG_TYPE_SCHED_CLS, next)) {
                            Tcx.attach(filler, bridge, false);
                        } catch (LinuxException full) {
                            return null;
                        }
                    }
                });
        return () ->
                host.namespace()
                        .call(() -> {
                            try (BpfProgram filler =
                                    Tcx.find("filler", bridgeIndex(), false).orElseThrow()) {
                                Tcx.detach(filler, bridgeIndex(), false);
                            }
                            return null;
                        });
    }

    private static int bridgeIndex() {
        try (Links links = new Links()) {
            return links.byName("weave").orElseThrow().index();
        }
    }
}
