package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Network policy and CNI calls while daemons hand over. */
@Privileged
@Soak
class HandoverWorkloadsIT {
    private static final Duration RETRY_TIME = Duration.ofSeconds(120);
    private static final int SOME = 20;

    @RegisterExtension final Lab lab = new Lab();

    private final ClusterApi api = new ClusterApi();

    @AfterEach
    void stopServers() throws IOException {
        api.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve"})
    void shouldEnforcePolicyAndServeCniWhenDaemonsHandOver(String datapath) throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        String[] ofOne = api.join(one, "--handover", "--datapath=" + datapath);
        String[] ofTwo =
                api.join(two, "--handover", "--datapath=" + datapath, "--peers=" + one.address());
        one.start(ofOne);
        two.start(ofTwo);
        one.awaitConnectedTo(two);
        Container client = lab.attached(one);
        List<Container> servers = List.of(lab.attached(one), lab.attached(two));
        List<Container> strangers = List.of(lab.attached(one), lab.attached(two));
        List<Container> victims = List.of(lab.attached(one), lab.attached(two));
        PolicyRestartIT.allowOnly(api, client, one, two);

        List<InetAddress> targets = new ArrayList<>();
        for (Container victim : victims) {
            targets.add(InetAddress.getByName(victim.ip()));
        }
        List<Flood.Heard> before = PolicyRestartIT.heard(victims);
        try (Flood flood = new Flood(targets);
                SteadyStream near = SteadyStream.between(client, servers.getFirst());
                SteadyStream far = SteadyStream.between(client, servers.getLast())) {
            for (Container stranger : strangers) {
                flood.from(stranger.namespace(), stranger.ip());
            }
            flood.begin();
            CniRuntime runtime = new CniRuntime(two);
            Box pod = new Box(lab, "pod");
            Future<?> handover =
                    CompletableFuture.runAsync(
                            () -> two.handOver(ofTwo), Thread::startVirtualThread);
            while (!handover.isDone()) {
                runtime.add(pod).orFail();
                runtime.delete(pod).orFail();
            }
            handover.get();
            far.awaitMore(SOME, RETRY_TIME);
            flood.awaitMore(SOME);

            one.handOver(ofOne);
            near.awaitMore(SOME, RETRY_TIME);
            far.awaitMore(SOME, RETRY_TIME);
            flood.awaitMore(SOME);
        }
        assertEquals(before, PolicyRestartIT.heard(victims));
    }
}
