package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Trace, ping, the page and policy know the containers of another host, however attached. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemoteWorkloadsIT {
    private static final String QUICK = "--stop-signal=KILL";
    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: vault}
            spec:
              podSelector: {matchLabels: {app: vault}}
              ingress: [{from: [{podSelector: {matchLabels: {app: teller}}}]}]
            """;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Docker near;
    private Docker far;
    private Path policy;

    @BeforeAll
    void startHosts() throws IOException {
        one = lab.host("one");
        two = lab.host("two").keepMounts();
        lab.cable(one, two);
        near = new Docker(one);
        far = Docker.installed(two);
        policy = Files.writeString(lab.folder().resolve("policy.yaml"), POLICY);
        one.start("--docker-api=" + near.endpoint());
        startTwo();
    }

    private void startTwo() {
        two.start(
                "--plugin",
                "--docker-api=" + far.endpoint(),
                "--policy=" + policy,
                "--strict-sources",
                "--peers=" + one.address());
        one.awaitConnectedTo(two);
    }

    @AfterAll
    void stopDocker() {
        try (Docker _ = near;
                Docker _ = far) {
            // Closes both, even if one fails.
        }
    }

    @Test
    void shouldFindARemoteContainerWhenItWasAttachedByHand() {
        String id = far.sleeper("web", QUICK, "--hostname=shop.weave.local");
        String address = two.weave("attach", "web").orFail().strip();
        String mac = mac("web");
        for (String place :
                List.of("web", id, id.substring(0, 6), "shop", "shop.weave.local", address, mac)) {
            awaitOnTwo(place);
        }
        Await.until("web answers", Host.SOON, () -> one.weave("ping", "web", "-c1").exit() == 0);
        String ping = one.weave("ping", address, "-c3", "-i0.1").orFail();
        assertTrue(ping.contains("PING " + two.peerName() + "(two)"), ping);
        assertRefused(two.weave("ping", "web"), "this peer itself, or a container on it");

        far.docker("rename", "web", "www").orFail();
        awaitOnTwo("www");
        far.docker("rm", "-f", "www").orFail();
        Await.until("www is gone", Host.SOON, () -> one.weave("trace", "one", "www").exit() == 1);
        assertRefused(one.weave("trace", "one", id), "no peer, container or DNS name matches");
    }

    @Test
    void shouldFindARemoteContainerWhenItIsInADockerNetwork() {
        Await.until(
                "the network exists",
                Host.SOON,
                () -> far.docker("network", "inspect", "weave").exit() == 0);
        String id = far.sleeper("queue", QUICK, "--network=weave", "--network-alias=jobs");
        for (String place : List.of("queue", id.substring(0, 12), "jobs", mac("queue"))) {
            awaitOnTwo(place);
        }
        far.sleeper("worker", QUICK, "--network=weave");
        String queue = two.weave("ps", "queue").orFail().split("[ /]")[2];
        Await.until("their own sources pass", Host.SOON, () -> pings(far, "worker", queue));
    }

    @Test
    void shouldFindARemotePodWhenCniAttachedIt() throws Exception {
        String address =
                CniRuntime.address(
                        new CniRuntime(two)
                                .add(
                                        new Box(lab, "pod"),
                                        "CNI_ARGS=K8S_POD_NAME=cart-1;K8S_POD_NAMESPACE=store"));
        awaitOnTwo("store/cart-1");
        awaitOnTwo(address);
        try (PageReader page = PageReader.of(one, "6784")) {
            String key = "container/" + two.peerName() + "/store/cart-1";
            page.await("the pod", Host.SOON, state -> state.containsKey(key));
        }
    }

    @Test
    void shouldListTheMatchesWhenANameExistsOnBothHosts() {
        near.sleeper("db", QUICK);
        far.sleeper("db", QUICK);
        String first = one.weave("attach", "db").orFail().strip();
        String second = two.weave("attach", "db").orFail().strip();
        awaitOnTwo(second);
        for (NetworkNamespace.Result result :
                List.of(one.weave("trace", "one", "db"), one.weave("ping", "db"))) {
            assertRefused(result, "\"db\" is ambiguous");
            assertRefused(result, first + " on " + one.peerName() + "(one)");
            assertRefused(result, second + " on " + two.peerName() + "(two)");
        }
    }

    @Test
    void shouldEnforceLabelsWhenAttachHasReturnedAndAfterARestart() {
        near.sleeper("teller", QUICK, "--label=app=teller");
        near.sleeper("visitor", QUICK);
        far.sleeper("clerk", QUICK);
        far.sleeper("vault", QUICK, "--label=app=vault");
        one.weave("attach", "teller").orFail();
        one.weave("attach", "visitor").orFail();
        String clerk = two.weave("attach", "clerk").orFail().strip();
        Await.until("the hosts are connected", Host.SOON, () -> pings(near, "visitor", clerk));
        String vault = two.weave("attach", "vault").orFail().strip();
        assertFalse(pings(far, "clerk", vault));
        Await.until("the teller is allowed", Host.SOON, () -> pings(near, "teller", vault));
        assertFalse(pings(near, "visitor", vault));

        two.kill();
        startTwo();
        assertFalse(pings(far, "clerk", vault));
        awaitOnTwo("vault");
        Await.until("the teller is still allowed", Host.SOON, () -> pings(near, "teller", vault));
        assertFalse(pings(near, "visitor", vault));
    }

    private static boolean pings(Docker docker, String from, String address) {
        return docker.exec(from, "ping", "-c1", "-W1", address).exit() == 0;
    }

    private String mac(String container) {
        return two.weave("ps", container).orFail().split(" ")[1];
    }

    private void awaitOnTwo(String place) {
        Await.until(
                () -> place + " is on two: " + one.weave("trace", "one", place),
                Host.SOON,
                () ->
                        one.weave("trace", "one", place)
                                .stdout()
                                .contains("-> " + two.peerName() + "(two)"));
    }

    private static void assertRefused(NetworkNamespace.Result result, String reason) {
        assertEquals(1, result.exit(), result::toString);
        assertTrue(result.stderr().contains(reason), result.stderr());
        assertEquals(1, result.stderr().strip().lines().count(), result.stderr());
    }
}
