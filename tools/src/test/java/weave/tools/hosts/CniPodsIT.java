package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Many pods on one host, and what is left of them when the host restarts. */
@Soak
@Privileged
class CniPodsIT {
    /** More are tried with {@code -Dcni.pods=200}. */
    private static final int PODS = Integer.getInteger("cni.pods", 20);

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private CniRuntime runtime;
    private final List<Box> pods = new ArrayList<>();

    @BeforeEach
    void startHost() {
        one = lab.host("one").start();
        runtime = new CniRuntime(one);
        IntStream.range(0, PODS).forEach(_ -> pods.add(new Box(lab, "pod")));
    }

    @Test
    void shouldReachEachPodFromAnotherHost() {
        Host two = lab.host("two");
        lab.cable(one, two);
        two.start("--peers=" + one.address());
        one.awaitConnectedTo(two);
        List<String> addresses = pods.parallelStream().map(this::add).toList();
        assertEquals(PODS, new HashSet<>(addresses).size());
        Box other = new Box(lab, "other");
        new CniRuntime(two).add(other).orFail();
        addresses.forEach(other::awaitReaches);

        pods.parallelStream().forEach(pod -> runtime.delete(pod).orFail());
        pods.forEach(pod -> assertFalse(one.get("/ip").contains(pod.name())));
        assertFalse(one.namespace().ip("link").contains("vethwec"));
    }

    /** Its disk is as it was; bridge, namespaces and /run are gone. */
    @Test
    void shouldHaveAllAddressesAgainAfterARestartOfTheHost() throws IOException {
        pods.forEach(this::add);
        one.kill();
        pods.forEach(pod -> pod.namespace().close());
        one.namespace().ip("link delete weave");
        one.run(List.of("sh", "-c", "rm -r /run/weave/*")).orFail();

        one.start();
        Await.until(
                () -> "addresses are free: " + one.get("/ip"),
                Host.SOON,
                () -> !one.get("/ip").contains("\"cni:"));
        // As containerd does it for what it finds in its own records.
        for (Box pod : pods) {
            NetworkNamespace.Result deleted =
                    runtime.call("weave-net", "DEL", pod, "{}", "CNI_NETNS=");
            assertEquals("", deleted.orFail());
        }
        Box first = new Box(lab, "first");
        assertTrue(runtime.add(first).orFail().contains("eth0"));
        first.awaitReaches(gateway(first));
    }

    private static String gateway(Box pod) {
        return pod.namespace().ip("route show default").replaceAll("(?s).* via (\\S+) .*", "$1");
    }

    private String add(Box pod) {
        return CniRuntime.address(runtime.add(pod));
    }
}
