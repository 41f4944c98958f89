package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Policies and the addresses of hosts, with real daemons. */
@Privileged
class NodePolicyIT {

    @RegisterExtension final Lab lab = new Lab();

    private static boolean pings(NetworkNamespace from, String address) {
        return from.run("ping", "-n", "-c", "1", "-W", "1", address).exit() == 0;
    }

    private static boolean isExplainedToPass(Host host, String from, String to) {
        return host.get("/policy/explain?from=" + from + "&to=" + to + "&port=80")
                .contains(": passes\n");
    }

    @Test
    void shouldRecogniseHostsWhenTheyExposeTheirBridges() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        Path file = two.folder().resolve("policy.yaml");
        Files.writeString(file, policy(one.address()));
        Files.writeString(two.folder().resolve("weave-netdata.db"), "");
        one.start();
        two.start("--policy=" + file, "--peers=" + one.address());
        one.awaitConnectedTo(two);
        Container subject = lab.attached(two);
        Container stranger = lab.attached(one);
        String bridgeOfOne = one.weave("expose").orFail().strip();
        String bridgeOfTwo = two.weave("expose").orFail().strip();

        Await.until("one is allowed", Host.SOON, () -> pings(one.namespace(), subject.ip()));
        assertTrue(isExplainedToPass(two, "one", subject.ip()));
        assertFalse(stranger.reaches(subject));
        Await.until(
                "a takeover opens the own host",
                Host.SOON,
                () -> pings(subject.namespace(), bridgeOfTwo));
        assertFalse(pings(subject.namespace(), bridgeOfOne));

        // Without its peer, the restarted daemon has only its state file.
        one.kill();
        two.kill();
        two.start("--policy=" + file);
        Await.until(
                "one is restored",
                Host.SOON,
                () -> isExplainedToPass(two, bridgeOfOne, subject.ip()));
        assertTrue(isExplainedToPass(two, subject.ip(), bridgeOfTwo));

        two.kill();
        two.start("--policy=" + file, "--allow-egress-to-node=false");
        assertFalse(pings(subject.namespace(), bridgeOfTwo));
        one.start("--peers=" + two.address());
        one.awaitConnectedTo(two);
        one.weave("hide").orFail();
        Await.until(
                "the address no longer counts as one's",
                Host.SOON,
                () -> !isExplainedToPass(two, bridgeOfOne, subject.ip()));
    }

    private static String policy(String allowedHost) {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: hosts}
        spec:
          podSelector: {}
          policyTypes: [Ingress, Egress]
          ingress: [{from: [{ipBlock: {cidr: %s/32}}]}]
        """
                .formatted(allowedHost);
    }
}
