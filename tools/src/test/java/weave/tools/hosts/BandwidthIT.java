package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** The CNI plugin {@code bandwidth} on kernels without TCX, where we need a {@code clsact}. */
@InKernelLab
class BandwidthIT {
    private static final String LIMITED = "10.32.5.1";
    private static final String OTHER = "10.32.5.2";
    private static final int OPEN = 8080;
    private static final int SHUT = 8081;
    private static final RateLimit LIMIT = new RateLimit(400_000, 100_000);

    private static final String LIMITS =
            "\"runtimeConfig\":{\"bandwidth\":{%s,%s}}"
                    .formatted(LIMIT.settings("egress"), LIMIT.settings("ingress"));

    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: limited}
            spec:
              podSelector: {subnets: [%s/32]}
              ingress: [{ports: [{port: %2$d}]}]
              egress: [{ports: [{port: %2$d}]}]
            """
                    .formatted(LIMITED, OPEN);

    @RegisterExtension final Lab lab = Lab.vxlan();

    private final Box limited = new Box(lab, "limited");
    private final Box other = new Box(lab, "other");
    private final Host host = lab.host("host");
    private CniRuntime runtime;

    @Test
    void shouldLimitAndEnforcePolicyWhenTheRuntimeAnnouncesLimits() throws Exception {
        start(policyFlag());
        String result = add(LIMITS);
        assertFalse(limited.namespace().ip("link show eth0").contains("LOWER_UP"));

        chain("ADD", result);

        awaitNetwork();
        chain("CHECK", result);
        host.kill();
        // The container controls only its own end.
        limited.namespace().run("tc", "qdisc", "replace", "dev", "eth0", "clsact").orFail();
        assertPolicyEnforced();
        assertLimited();
    }

    @Soak
    @Test
    void shouldStayBlockedUntilTheRestartWhenTheDaemonIsKilledBeforeThePluginRuns()
            throws Exception {
        start(policyFlag());
        String result = add(LIMITS);
        host.kill();
        chain("ADD", result);
        limited.namespace().ip("link set eth0 up");
        assertFalse(limited.namespace().ip("link show eth0").contains("LOWER_UP"));

        host.start(policyFlag());

        awaitNetwork();
        assertPolicyEnforced();
        assertLimited();
    }

    @Soak
    @Test
    void shouldKeepTheLimitsWhenPolicyIsEnabledLater() throws Exception {
        start();
        chain("ADD", add("\"awaitBandwidth\":true"));
        awaitNetwork();
        assertLimited();

        host.terminate();
        host.start(policyFlag());

        Await.until("isolation", Host.SOON, () -> !other.reaches(LIMITED));
        assertPolicyEnforced();
        assertLimited();
    }

    @Soak
    @Test
    void shouldAttachAfterTheTimeoutWhenThePluginIsNotChained() throws Exception {
        start(policyFlag());

        add(
                "\"runtimeConfig\":{\"io.kubernetes.cri.pod-annotations\":"
                        + "{\"kubernetes.io/egress-bandwidth\":\"3200k\"}}");

        host.awaitLog("no egress limit was set", Host.SOON);
        awaitNetwork();
        assertPolicyEnforced();
    }

    private String policyFlag() throws IOException {
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), POLICY);
        return "--policy=" + file;
    }

    private void start(String... flags) {
        host.start(flags);
        runtime = new CniRuntime(host);
        runtime.addPod(other, "default/other", Optional.of(OTHER)).orFail();
    }

    private String add(String keys) {
        String configuration =
                """
                {"cniVersion":"1.0.0","name":"weave","ipam":{"ips":["%s/12"]},%s}
                """
                        .formatted(LIMITED, keys);
        String pod = "CNI_ARGS=K8S_POD_NAMESPACE=default;K8S_POD_NAME=limited";
        return runtime.call("weave-net", "ADD", limited, configuration, pod).orFail();
    }

    private void chain(String command, String result) {
        String configuration =
                """
                {"cniVersion":"1.0.0","name":"weave","type":"bandwidth",%s,"prevResult":%s}
                """
                        .formatted(LIMITS, result);
        runtime.call("bandwidth", command, limited, configuration).orFail();
    }

    private void awaitNetwork() throws Exception {
        try (ServerSocket _ = TcpPair.listen(other.namespace(), OPEN)) {
            Await.until(
                    () -> "the container has a network; log: " + host.log(),
                    Host.SOON,
                    () -> TcpPair.connects(limited.namespace(), OTHER, OPEN));
        }
    }

    private void assertPolicyEnforced() throws Exception {
        try (ServerSocket _ = TcpPair.listen(limited.namespace(), SHUT);
                ServerSocket _ = TcpPair.listen(other.namespace(), SHUT)) {
            assertFalse(TcpPair.connects(limited.namespace(), OTHER, SHUT), "egress");
            assertFalse(TcpPair.connects(other.namespace(), LIMITED, SHUT), "ingress");
        }
    }

    private void assertLimited() throws Exception {
        try (ServerSocket listener = TcpPair.listen(limited.namespace(), OPEN);
                TcpPair pair = TcpPair.open(other.namespace(), LIMITED, OPEN, listener)) {
            LIMIT.assertObeyed(pair.server(), pair.client(), "egress");
            LIMIT.assertObeyed(pair.client(), pair.server(), "ingress");
        }
    }
}
