package weave.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import weave.testkit.Await;
import weave.testkit.Soak;
import weave.tools.hosts.Pings;
import weave.tools.hosts.SteadyStream;

/** The Secret weave-passwd is edited while pods on three nodes talk. */
@InCluster
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecretRotationIT {
    private static final String SYSTEM = "-n kube-system ";
    private static final String DAEMONS = "pods -l name=weave-net";
    private static final int NODES = 3;
    private static final int BLOCKS = 20;

    private Cluster cluster;
    private Workspace space;
    private List<Endpoint> pods;
    private int generation;

    @BeforeAll
    void encrypt(Cluster shared) {
        cluster = shared;
        writeSecret("weave-passwd: " + password(generation));
        restartDaemons();
        space = new Workspace(cluster, "rotation");
        IntStream.rangeClosed(1, NODES).forEach(n -> space.createPod("pod" + n, n, ""));
        pods = IntStream.rangeClosed(1, NODES).mapToObj(n -> space.pod("pod" + n)).toList();
        awaitStatus("weave-passwd +2 of 2 peers");
    }

    @AfterAll
    void decrypt() throws IOException {
        space.close();
        cluster.kubectl(SYSTEM + "delete secret weave-passwd");
        restartDaemons();
    }

    @Test
    void shouldResetNoStreamWhenTheSecretIsEdited() throws Exception {
        rotateUnderTraffic(pings -> pings.awaitMore(BLOCKS));
    }

    @Soak
    @Test
    void shouldLoseNoPingWhenTheSecretIsEdited() throws Exception {
        rotateUnderTraffic(pings -> pings.awaitAllAnd(BLOCKS));
    }

    private void rotateUnderTraffic(Consumer<Pings> check) throws Exception {
        List<SteadyStream> streams = new ArrayList<>();
        List<Pings> pings = new ArrayList<>();
        try {
            for (int i = 0; i < NODES; i++) {
                Endpoint from = pods.get(i);
                Endpoint to = pods.get((i + 1) % NODES);
                from.awaitTcp(to.address(), Endpoint.TCP_PORT, to.name() + " .*");
                streams.add(SteadyStream.between(from.namespace(), to.namespace(), to.address()));
                pings.add(Pings.between(from.namespace(), to.address(), "0.01"));
            }
            String daemons = daemonRuns();
            String old = password(generation);
            String next = password(++generation);

            editSecret("weave-passwd: " + old + ", next: " + next);
            awaitStatus("weave-passwd +2 of 2 peers +-\nnext +2 of 2 peers +-");
            editSecret("weave-passwd: " + next);
            awaitStatus("weave-passwd +2 of 2 peers .*\n\n");

            streams.forEach(stream -> stream.awaitMore(BLOCKS, Endpoint.SOON));
            pings.forEach(check);
            assertEquals(daemons, daemonRuns());
        } finally {
            pings.forEach(Pings::close);
            for (SteadyStream stream : streams) {
                stream.close();
            }
        }
    }

    /** In Base64, with the trailing newline that {@code kubectl --from-file} usually keeps. */
    private static String password(int number) {
        return Base64.getEncoder().encodeToString(("password " + number + "\n").getBytes(UTF_8));
    }

    private void writeSecret(String entries) {
        cluster.apply(
                "kube-system",
                "apiVersion: v1\nkind: Secret\nmetadata: {name: weave-passwd}\ndata: {%s}\n"
                        .formatted(entries));
    }

    /** A change of a pod makes kubelet update its volumes now, not within a minute. */
    private void editSecret(String entries) {
        writeSecret(entries);
        cluster.kubectl(SYSTEM + "annotate --overwrite " + DAEMONS + " sync=" + System.nanoTime());
    }

    private void restartDaemons() {
        cluster.kubectl(SYSTEM + "delete " + DAEMONS);
        Await.until(
                "every node has a new daemon",
                Endpoint.SOON,
                () -> cluster.kubectl(SYSTEM + "get -o name " + DAEMONS).lines().count() == NODES);
        cluster.kubectl(SYSTEM + "wait --for=condition=Ready --timeout=180s " + DAEMONS);
    }

    /** The daemons' containers, and how many peers they have expelled. */
    private String daemonRuns() {
        String ids = "{.items[*].status.containerStatuses[*].containerID}";
        return cluster.kubectl(SYSTEM + "get " + DAEMONS + " -o jsonpath=" + ids)
                + cluster.kubectl(SYSTEM + "logs --tail=-1 -l name=weave-net")
                        .lines()
                        .filter(line -> line.contains("no password in common"))
                        .count();
    }

    private void awaitStatus(String pattern) {
        for (int node = 1; node <= NODES; node++) {
            int asked = node;
            Await.until(
                    () -> pattern + " in:\n" + status(asked),
                    Endpoint.SOON,
                    () -> status(asked).matches("(?s:.*)" + pattern + "(?s:.*)"));
        }
    }

    private String status(int node) {
        return cluster.onNode(node, "curl -s 127.0.0.1:6784/password || true");
    }
}
