package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.flows.model.FlowJson;

/** Policy, explain and flows for dual-stack containers outside Kubernetes. */
@Privileged
class DualStackPolicyIT {
    private static final String PREFIX = "--ipv6-prefix=fd48::/64";
    private static final Ipv6Mapping MAPPING =
            new Ipv6Mapping(Cidr.parse("fd48::/64"), Cidr.parse("10.32.0.0/12"));

    @RegisterExtension final Lab lab = new Lab();

    private static String ipv6(Container container) {
        return MAPPING.toIpv6(Cidr.parse(container.ip() + "/12")).orElseThrow().addressText();
    }

    private static boolean pings(NetworkNamespace from, String address) {
        return from.run("ping", "-n", "-c", "1", "-W", "1", address).exit() == 0;
    }

    @Test
    void shouldKnowHostsAndContainersInIpv6WhenPeersConnectByIpv4() throws Exception {
        Host one = lab.host("one", Lab.Stack.DUAL);
        Host two = lab.host("two", Lab.Stack.DUAL);
        lab.cable(one, two);
        Path file =
                Files.writeString(
                        two.folder().resolve("policy.yaml"),
                        """
                        apiVersion: networking.k8s.io/v1
                        kind: NetworkPolicy
                        metadata: {name: hosts}
                        spec: {podSelector: {}, ingress: [{from: [{ipBlock: {cidr: "%s/128"}}]}]}
                        """
                                .formatted(one.ipv6Address()));
        one.start(PREFIX);
        two.start(PREFIX, "--policy=" + file, "--strict-sources", "--peers=" + one.address());
        one.awaitConnectedTo(two);
        Container subject = lab.attached(two);
        Container stranger = lab.attached(one);
        one.weave("expose").orFail();

        Await.until("one is allowed", Host.SOON, () -> pings(one.namespace(), ipv6(subject)));
        Await.until("replies pass", Host.SOON, () -> pings(subject.namespace(), ipv6(stranger)));
        assertFalse(pings(one.namespace(), subject.ip()));
        assertFalse(pings(stranger.namespace(), ipv6(subject)));
        String explanation = two.get("/policy/explain?from=one&port=80&to=" + ipv6(subject));
        assertTrue(explanation.contains(": passes\n"), explanation);
        List<String> expected =
                List.of(
                        "CONTAINER CONTAINER ALLOWED",
                        "CONTAINER CONTAINER DENIED_AT_INGRESS",
                        "HOST CONTAINER ALLOWED");
        Await.until(
                () -> "named ends: " + flows(two),
                Host.SOON,
                () -> flows(two).containsAll(expected));
    }

    private static List<String> flows(Host host) {
        try {
            return FlowJson.read(host.get("/flows?since=3600").getBytes(StandardCharsets.UTF_8))
                    .flows()
                    .stream()
                    .map(one ->
                            one.source().kind()
                                    + " "
                                    + one.destination().kind()
                                    + " "
                                    + one.verdict())
                    .toList();
        } catch (IOException e) {
            return List.of(e.toString());
        }
    }
}
