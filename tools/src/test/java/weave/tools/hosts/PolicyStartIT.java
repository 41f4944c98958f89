package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.tools.kubernetes.FakePolicyObjects.Kind;

/** Pods that are isolated, and speak before they have a network. */
@Privileged
class PolicyStartIT {
    /** More are tried with {@code -Dpolicy.pods=500}. */
    private static final int PODS = Integer.getInteger("policy.pods", 40);

    private static final String FRIEND = "10.33.0.1";
    private static final String STRANGER = "10.33.0.2";
    private static final JsonNode UNLABELLED = ClusterApi.read("{}");

    @RegisterExtension final Lab lab = new Lab();

    private final ClusterApi api = new ClusterApi();

    @AfterEach
    void stopServers() throws IOException {
        api.close();
    }

    /** The API server tells of every other pod only when it has its network. */
    @Test
    void shouldLetNothingForbiddenPassFromTheFirstInstructionOfAPodOn() throws Exception {
        Host one = lab.host("one");
        one.plug(lab.namespace("net"), "eth0", "10.99.0.1", Lab.ETHERNET_MTU);
        api.lists()
                .replace(
                        Kind.NAMESPACES,
                        List.of(
                                ClusterApi.namespace("open", UNLABELLED),
                                ClusterApi.namespace("shut", UNLABELLED)));
        String spec =
                """
                {"podSelector": {}, "policyTypes": ["Ingress", "Egress"],
                 "egress": [{"to": [{"ipBlock": {"cidr": "%s/32"}}]}]}
                """
                        .formatted(FRIEND);
        api.lists().replace(Kind.POLICIES, List.of(ClusterApi.policy("shut/friends-only", spec)));
        api.lists()
                .replace(
                        Kind.PODS,
                        IntStream.range(0, PODS)
                                .filter(number -> number % 2 == 0)
                                .mapToObj(PolicyStartIT::pod)
                                .toList());
        one.start(api.join(one));
        Await.until(
                () -> "policies are known: " + one.get("/policy"),
                Host.SOON,
                () -> one.get("/policy").startsWith("policies: 1,"));
        CniRuntime runtime = new CniRuntime(one);
        Box friend = new Box(lab, "friend");
        Box stranger = new Box(lab, "stranger");
        runtime.addPod(friend, "open/friend", Optional.of(FRIEND)).orFail();
        runtime.addPod(stranger, "open/stranger", Optional.of(STRANGER)).orFail();
        List<Box> pods = new ArrayList<>();
        List<InetAddress> others =
                List.of(InetAddress.getByName(STRANGER), InetAddress.getByName(FRIEND));
        try (Flood flood = new Flood(others);
                DatagramChannel heard = friend.namespace().call(DatagramChannel::open)) {
            heard.bind(new InetSocketAddress(FRIEND, Flood.PORT)).configureBlocking(false);
            for (int number = 0; number < PODS; number++) {
                pods.add(new Box(lab, "pod"));
                flood.from(pods.getLast().namespace(), address(number));
            }
            flood.begin();
            IntStream.range(0, PODS)
                    .parallel()
                    .forEach(number ->
                            runtime.addPod(
                                            pods.get(number),
                                            name(number),
                                            Optional.of(address(number)))
                                    .orFail());
            IntStream.range(0, PODS).forEach(number -> api.lists().put(Kind.PODS, pod(number)));
            Set<Integer> allowed = new HashSet<>();
            Await.until(
                    () -> allowed.size() + " of " + PODS + " pods reach whom they may",
                    Host.SOON,
                    () -> {
                        hear(heard, allowed);
                        return allowed.size() == PODS;
                    });
        }
        assertEquals(new Flood.Heard(0, 0), Flood.heard(stranger.namespace()));
        assertTrue(Flood.heard(friend.namespace()).segments() >= PODS);
    }

    private static void hear(DatagramChannel channel, Set<Integer> numbers) {
        ByteBuffer datagram = ByteBuffer.allocate(Integer.BYTES);
        try {
            while (channel.receive(datagram.clear()) != null) {
                numbers.add(datagram.getInt(0));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode pod(int number) {
        return ClusterApi.pod(name(number), UNLABELLED);
    }

    private static String name(int number) {
        return "shut/pod-" + number;
    }

    private static String address(int number) {
        return "10.34." + number / 250 + "." + (number % 250 + 1);
    }
}
