package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.kubernetes.FakePolicyObjects.Kind;

/** Network policy while daemons are killed, started again, and replaced by others. */
@Privileged
class PolicyRestartIT {
    private static final Duration RETRY_TIME = Duration.ofSeconds(120);
    private static final int SOME = 20;

    @RegisterExtension final Lab lab = new Lab();

    private final ClusterApi api = new ClusterApi();

    @AfterEach
    void stopServers() throws IOException {
        api.close();
    }

    @Test
    void shouldKeepVerdictsThroughRestartsWhenVxlanCarries() throws Exception {
        assertVerdictsThroughRestarts("vxlan");
    }

    @Soak
    @Test
    void shouldKeepVerdictsThroughRestartsWhenSleeveCarries() throws Exception {
        assertVerdictsThroughRestarts("sleeve");
    }

    private void assertVerdictsThroughRestarts(String datapath) throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        String[] ofOne = api.join(one, "--datapath=" + datapath);
        String[] ofTwo = api.join(two, "--datapath=" + datapath, "--peers=" + one.address());
        one.start(ofOne);
        two.start(ofTwo);
        one.awaitConnectedTo(two);
        Container client = lab.attached(one);
        List<Container> servers = List.of(lab.attached(one), lab.attached(two));
        List<Container> strangers = List.of(lab.attached(one), lab.attached(two));
        List<Container> victims = List.of(lab.attached(one), lab.attached(two));
        allowOnly(api, client, one, two);

        List<InetAddress> targets = new ArrayList<>();
        for (Container victim : victims) {
            targets.add(InetAddress.getByName(victim.ip()));
        }
        List<Flood.Heard> before = heard(victims);
        try (Flood flood = new Flood(targets);
                SteadyStream near = SteadyStream.between(client, servers.getFirst());
                SteadyStream far = SteadyStream.between(client, servers.getLast())) {
            for (Container stranger : strangers) {
                flood.from(stranger.namespace(), stranger.ip());
            }
            flood.begin();
            one.kill();
            flood.awaitMore(SOME);
            near.awaitMore(SOME, RETRY_TIME);
            one.start(ofOne);
            far.awaitMore(SOME, RETRY_TIME);

            Path other = lab.folder().resolve("other");
            two.run(List.of("cp", "-r", Host.DIST.toString(), other.toString())).orFail();
            two.terminate();
            flood.awaitMore(SOME);
            two.by(other.resolve("bin/weaved").toString()).start(ofTwo);
            far.awaitMore(SOME, RETRY_TIME);
            flood.awaitMore(SOME);
        }
        assertEquals(before, heard(victims));
    }

    /** Has everybody hear nobody else. */
    static void allowOnly(ClusterApi api, Container client, Host... hosts) {
        String spec =
                """
                {"podSelector": {}, "ingress": [{"from": [{"ipBlock": {"cidr": "%s/32"}}]}]}
                """
                        .formatted(client.ip());
        api.lists().replace(Kind.POLICIES, List.of(ClusterApi.policy("default/one-only", spec)));
        for (Host host : hosts) {
            Await.until(
                    () -> "the policy is in force: " + host.get("/policy"),
                    Host.SOON,
                    () -> host.get("/policy").startsWith("policies: 1,"));
        }
    }

    static List<Flood.Heard> heard(List<Container> all) throws Exception {
        List<Flood.Heard> heard = new ArrayList<>();
        for (Container each : all) {
            heard.add(Flood.heard(each.namespace()));
        }
        return heard;
    }
}
