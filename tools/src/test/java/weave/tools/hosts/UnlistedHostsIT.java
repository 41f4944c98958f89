package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Reclaiming the ranges of hosts that a peer source no longer lists. */
@Privileged
@Soak
class UnlistedHostsIT {
    private static final String TAKEN = "addresses taken over";
    private static final Duration AT_MOST = Duration.ofMinutes(3);

    @RegisterExtension final Lab lab = Lab.sleeve();

    /** The other two networks lose a host first, so the takeover shows that their time is up. */
    @Test
    void shouldReclaimOnceWhenTheMajorityNoLongerListsAHost() throws IOException {
        List<Host> unlisting = start("unlisting");
        List<Host> listing = start("listing");
        List<Host> failing = start("failing");
        List<Host> majority = unlisting.subList(0, 2);
        Host cutOff = unlisting.getLast();
        failing.getLast().kill();
        list(failing.subList(0, 2), failing.subList(0, 2));
        for (Host host : failing.subList(0, 2)) {
            host.awaitLog("peers listed: 2", Host.SOON);
        }
        list(failing.subList(0, 2), List.of());
        listing.getLast().kill();
        list(List.of(cutOff), List.of(cutOff));
        cutOff.namespace().ip("link set port3 down");
        for (Host host : List.of(failing.getFirst(), listing.getFirst(), cutOff)) {
            Await.until("a host is lost", AT_MOST, () -> ring(host).contains("unreachable"));
        }

        list(majority, majority);

        for (Host host : majority) {
            Await.until("it is reclaimed", AT_MOST, () -> !ring(host).contains(cutOff.peerName()));
        }
        majority.getFirst().awaitLog(TAKEN, Host.SOON);
        for (Host host : List.of(majority.getLast(), cutOff, listing.get(0), failing.get(0))) {
            assertFalse(String.join("\n", host.log()).contains(TAKEN), host.nickname());
        }
        assertAllocatesEachAddressOnce(majority);
    }

    private static void assertAllocatesEachAddressOnce(List<Host> hosts) {
        Set<String> addresses = new HashSet<>();
        // The whole range, so the reclaimed part too.
        for (int i = 0; i < 30; i++) {
            HttpAnswer answer = hosts.get(i % hosts.size()).http("POST", "/ip/c" + i, "");
            assertEquals(200, answer.code(), answer.body());
            assertTrue(addresses.add(answer.body()), answer.body());
        }
    }

    private List<Host> start(String name) throws IOException {
        List<Host> hosts = List.of(lab.host(name + 1), lab.host(name + 2), lab.host(name + 3));
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        list(hosts, hosts);
        for (Host host : hosts) {
            host.start(
                    "--peers-file=" + file(host),
                    "--peers-interval=1s",
                    "--peers-reclaim-after=60s",
                    "--time-scale=10",
                    "--ipalloc-range=10.32.0.0/27",
                    "--ipalloc-init=consensus=5");
        }
        hosts.getFirst().weave("prime").orFail();
        for (Host host : hosts) {
            Await.until("a ring", Host.SOON, () -> ring(host).lines().count() == hosts.size());
        }
        return hosts;
    }

    private static String ring(Host host) {
        return host.get("/status/ipam");
    }

    private Path file(Host host) {
        return lab.folder().resolve(host.nickname() + ".peers");
    }

    private void list(List<Host> readers, List<Host> listed) throws IOException {
        for (Host reader : readers) {
            Path next = lab.folder().resolve("next.peers");
            Files.write(next, listed.stream().map(Host::address).toList());
            Files.move(next, file(reader), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
