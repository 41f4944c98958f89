package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.PasswordFiles.awaitStatus;
import static weave.tools.hosts.PasswordFiles.change;
import static weave.tools.hosts.PasswordFiles.write;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Passwords that change while containers talk over sleeve. */
@Privileged
class PasswordRotationIT {
    private static final String OLD = "the-old-password";
    private static final int HOSTS = 5;
    private static final int BLOCKS = 20;

    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldKeepStreamsAndExpelAStaleHostWhenThePasswordIsRotated() throws Exception {
        List<Host> hosts = mesh();
        List<Container> containers = hosts.stream().map(lab::container).toList();
        String generated = hosts.getFirst().weave("password", "generate").orFail().strip();
        assertTrue(generated.matches("[0-9a-f]{64}"), generated);
        rotateUnderTraffic(hosts, containers, generated, pings -> pings.awaitMore(BLOCKS));

        Host stale = hosts.getLast();
        Host first = hosts.getFirst();
        String current = "second-password";
        List<Host> others = hosts.subList(0, HOSTS - 1);
        others.forEach(host -> change(host, generated, current));
        awaitStatus(first, "line 1 +4 of 4 peers +" + stale.nickname());
        others.forEach(host -> change(host, current));
        awaitStatus(first, "line 1 +3 of 3 peers .*");
        containers.getLast().awaitCutOffFrom(containers.getFirst(), Host.SOON);
        containers.get(1).awaitReaches(containers.getFirst(), Host.SOON);

        change(stale, current);
        containers.getLast().awaitReaches(containers.getFirst(), Host.SOON);
        String shown = first.log() + first.get("/report") + first.get("/password");
        assertFalse(shown.contains(OLD) || shown.contains(current), shown);
    }

    @Soak
    @Alone
    @Test
    void shouldLoseNoPingWhenThePasswordIsRotated() throws Exception {
        List<Host> hosts = mesh();
        List<Container> containers = hosts.stream().map(lab::container).toList();

        rotateUnderTraffic(hosts, containers, "new", pings -> pings.awaitAllAnd(BLOCKS));
    }

    @Test
    void shouldEnableEncryptionHostByHostWhenInTransition() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        String transition = "--encryption-transition";
        one.start(write(one, OLD), transition);
        two.start(one.address());
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        awaitStatus(one, ".*\\(two\\) +unencrypted +-");
        assertTrue(one.get("/status").contains("EncryptionTransition (warn)"));

        two.terminate();
        two.start(write(two, OLD), transition, one.address());
        awaitStatus(one, ".*\\(two\\) +x25519\\+ml-kem-768 +line 1");
        left.awaitReaches(right, Host.SOON);

        write(one);
        Await.until(
                () -> one.get("/status"),
                Host.SOON,
                () -> one.get("/status").contains("PasswordFileUnusable (fail)"));
        assertTrue(one.weave("password", "status").orFail().contains("1 of 1 peers"));
        one.terminate();
        one.launch(write(one));
        one.awaitExit();
        assertNotEquals(0, one.exitStatus());
        one.awaitLog("--password-file: .*: contains no password", Host.SOON);
    }

    private List<Host> mesh() {
        List<Host> hosts = IntStream.range(0, HOSTS).mapToObj(n -> lab.host("host" + n)).toList();
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        for (int i = 0; i < HOSTS; i++) {
            Host host = hosts.get(i);
            // Each pair has one dialler, so no duplicate connection is dropped later.
            List<String> flags = new ArrayList<>(List.of(write(host, OLD), "--no-discovery"));
            hosts.subList(0, i).forEach(earlier -> flags.add(earlier.address()));
            host.start(flags.toArray(String[]::new));
        }
        for (Host host : hosts) {
            host.awaitConnectedTo(hosts.stream().filter(h -> h != host).toArray(Host[]::new));
        }
        return hosts;
    }

    /** Follows the manual, with a stream and 100 pings a second from each host to the next. */
    private void rotateUnderTraffic(
            List<Host> hosts, List<Container> containers, String next, Consumer<Pings> check)
            throws Exception {
        List<SteadyStream> streams = new ArrayList<>();
        List<Pings> pings = new ArrayList<>();
        try {
            for (int i = 0; i < HOSTS; i++) {
                Container from = containers.get(i);
                Container to = containers.get((i + 1) % HOSTS);
                from.awaitReaches(to, Host.SOON);
                streams.add(SteadyStream.between(from, to));
                pings.add(Pings.between(from, to, "0.01"));
            }
            hosts.forEach(host -> change(host, OLD, next));
            hosts.forEach(host -> awaitStatus(host, "line 1 +4 of 4 peers +-"));
            hosts.forEach(host -> change(host, next));

            streams.forEach(stream -> stream.awaitMore(BLOCKS, Host.SOON));
            pings.forEach(check);
            assertEquals(0, hosts.stream().mapToLong(PasswordFiles::disconnections).sum());
        } finally {
            pings.forEach(Pings::close);
            for (SteadyStream stream : streams) {
                stream.close();
            }
        }
    }
}
