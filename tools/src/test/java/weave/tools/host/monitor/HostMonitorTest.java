package weave.tools.host.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.kernel.link.Route;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.support.task.Scheduler;

@Privileged
class HostMonitorTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final NetworkNamespace host = NetworkNamespace.create("monitor");
    private Scheduler scheduler;
    private HostMonitor monitor;

    @BeforeEach
    void start() throws Exception {
        scheduler = host.call(Scheduler::new);
        monitor = host.call(() -> new HostMonitor(scheduler));
    }

    @AfterEach
    void close() {
        monitor.close();
        scheduler.close();
        host.close();
    }

    private void assertCurrent() throws Exception {
        HostSnapshot kernel = host.call(HostState.KERNEL::snapshot);
        HostSnapshot monitored = host.call(monitor::snapshot);
        assertEquals(kernel.links(), monitored.links());
        assertEquals(kernel.addresses(), monitored.addresses());
        assertSame(monitored, host.call(monitor::snapshot));
    }

    /** The links stay down, so that nothing changes by itself. */
    @Test
    void shouldNotLagWhenReadRightAfterAChange() throws Exception {
        assertCurrent();
        for (String change :
                List.of(
                        "link add one type veth peer name two",
                        "link add br0 type bridge",
                        "link set one master br0",
                        "link set one address 02:00:5e:00:53:01",
                        "address add 192.0.2.1/24 dev br0",
                        "address add 2001:db8::1/64 dev br0 nodad",
                        "link set one nomaster",
                        "address flush dev br0",
                        "link del two")) {
            host.ip(change);
            assertCurrent();
        }
    }

    @Test
    void shouldHaveTheDefaultRoutesWhenTheyChangeWithOrWithoutANotification() throws Exception {
        host.ip("link add one type veth peer name two");
        host.ip("link set one up");
        host.ip("address add 192.0.2.1/24 dev one");
        assertEquals(List.of(), host.call(monitor::defaultRoutes));

        host.ip("route add default via 192.0.2.2");
        List<Route> routes = host.call(monitor::defaultRoutes);
        assertEquals(1, routes.size());

        host.ip("link set one down");
        assertEquals(List.of(), host.call(monitor::defaultRoutes));
    }

    @Test
    void shouldChangeTheMarkAndCallListenersWhenARuleChanges() throws Exception {
        CompletableFuture<Void> called = new CompletableFuture<>();
        monitor.onRulesChange(() -> called.complete(null));
        long before = host.call(monitor::nftablesMark);

        host.run("nft", "add", "table", "inet", "other").orFail();

        Await.until("the listener has run", SOON, called::isDone);
        long after = host.call(monitor::nftablesMark);
        assertNotEquals(before, after);
        assertEquals(host.call(HostState.KERNEL::nftablesMark), after);
    }

    @Test
    void shouldCallListenersWhenOnlyARouteOrARoutingRuleChanges() {
        AtomicBoolean called = new AtomicBoolean();
        monitor.onRoutingChange(() -> called.set(true));
        for (String change :
                List.of(
                        "route add blackhole 192.0.2.0/24",
                        "-6 route add blackhole 2001:db8::/64",
                        "rule add table 7",
                        "-6 rule add table 7")) {
            called.set(false);
            host.ip(change);
            Await.until("the listener has run after " + change, SOON, called::get);
        }
    }

    @Test
    void shouldKnowThatAnAddressExpiresWhenItIsDeprecated() throws Exception {
        InetAddress address = InetAddress.ofLiteral("2001:db8::1");
        host.ip("link set lo up");
        host.ip("address add 2001:db8::1/64 dev lo nodad");
        assertFalse(host.call(monitor::snapshot).isExpiring(address));

        host.ip("address change 2001:db8::1/64 dev lo nodad preferred_lft 0");

        Await.until("it expires", SOON, () -> isExpiring(address));
    }

    private boolean isExpiring(InetAddress address) {
        return host.callOrFail(monitor::snapshot).isExpiring(address);
    }

    @Test
    void shouldPublishTheLastChangeWhenItsNotificationIsLost(@TempDir Path folder)
            throws Exception {
        host.ip("link add one type veth peer name two");
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        AtomicBoolean hasLast = new AtomicBoolean();
        monitor.onChange(() -> hasLast.set(monitor.snapshot().link("last").isPresent()));
        monitor.onRulesChange(() -> {
            stalled.complete(null);
            resumed.join();
        });
        try {
            host.run("nft", "add", "table", "inet", "other").orFail();
            Await.until("the monitor stalls", SOON, stalled::isDone);
            Path batch = folder.resolve("batch");
            Files.write(
                    batch,
                    IntStream.range(0, 10_000)
                            .mapToObj(i -> "link set one mtu " + (1400 + i % 2))
                            .toList());
            host.ip("-batch " + batch);
            host.ip("link add last type bridge");
            String drops = "NR > 1 { drops += $9 } END { print drops }";
            String lost = host.run("awk", drops, "/proc/net/netlink").stdout().strip();
            assertTrue(Long.parseLong(lost) > 0, "the socket has overflowed");
        } finally {
            resumed.complete(null);
        }

        Await.until("the listener sees the last link", SOON, hasLast::get);
    }
}
