package weave.tools.workload.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.gossip.ipam.Cidr;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.log.CapturedLog;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

@Timeout(120)
class WorkloadRegistryTest {
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final Map<String, String> LABELS = Map.of("tier", "web");

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final WorkloadRegistry registry =
            new WorkloadRegistry(
                    HostState.KERNEL, new PeerName(1), "weave", Optional.of(new FakeRuntime()));
    private boolean isRuntimeDown;
    private int lookups;

    private final class FakeRuntime implements ContainerRuntime {
        @Override
        public Optional<RuntimeContainer> container(String idOrName) throws IOException {
            lookups++;
            if (isRuntimeDown) {
                throw new IOException("down");
            }
            return Optional.of(described("web"));
        }

        @Override
        public void subscribe(Listener listener) {}
    }

    @BeforeEach
    void listen() {
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        events.add(text(before) + " > " + text(after));
                    }

                    @Override
                    public void containerEnded(String id) {
                        events.add("ended");
                    }
                });
    }

    private static String text(Optional<Workload> workload) {
        return workload.map(one -> one.displayName() + one.addresses()).orElse("none");
    }

    private static RuntimeContainer described(String name) {
        return new RuntimeContainer(ID, name, 7, "h", "", null, LABELS, List.of(), List.of())
                .withAddresses(List.of(Cidr.literal("172.17.0.2")));
    }

    private static Interface port(Source source, int port, String... addresses) {
        return new Interface(source, port, port, Stream.of(addresses).map(Cidr::parse).toList());
    }

    @Test
    void shouldFollowAddressesWhenAContainerGainsAndLosesThem() {
        registry.attached(ID, "", port(Source.ATTACH, 7, "10.32.0.1/12"));
        WorkloadSnapshot first = registry.snapshot();
        registry.attached(ID, "", port(Source.ATTACH, 7, "10.32.0.1/12"));
        registry.attached(ID, "", port(Source.ATTACH, 7, "10.2.0.1/24"));
        registry.detached(ID, List.of(Cidr.parse("10.32.0.1/12")));
        registry.detached(ID, List.of(Cidr.parse("10.2.0.1/24")));

        assertEquals(
                List.of(
                        "none > web[10.32.0.1/12]",
                        "web[10.32.0.1/12] > web[10.32.0.1/12, 10.2.0.1/24]",
                        "web[10.32.0.1/12, 10.2.0.1/24] > web[10.2.0.1/24]",
                        "web[10.2.0.1/24] > none"),
                events);
        assertEquals(1, lookups);
        assertEquals(LABELS, first.local(ID).orElseThrow().labels());
        assertEquals(first.local(ID), first.localByAddress(Cidr.literal("172.17.0.2")));
        assertEquals(Optional.empty(), first.byAddress(Cidr.literal("172.17.0.2")));
    }

    @Test
    void shouldTakeNameAndLabelsLaterWhenTheRuntimeWasDown() throws IOException {
        isRuntimeDown = true;
        registry.attached(ID, "", port(Source.ATTACH, 7, "10.32.0.1/12"));
        assertThrows(IOException.class, () -> registry.container(ID));

        registry.updated(described("renamed"), List.of());

        assertEquals(LABELS, registry.container(ID).orElseThrow().labels());
        assertEquals("0123456789ab[10.32.0.1/12] > renamed[10.32.0.1/12]", events.getLast());
    }

    @Test
    void shouldKeepADockerEndpointWhenOnlyTheAttachedInterfaceEnds() {
        registry.attached(ID, "", port(Source.ATTACH, 7, "10.2.0.1/24"));
        registry.updated(described("web"), List.of(port(Source.DOCKER_NETWORK, 8, "10.32.0.1/12")));

        registry.ended(ID);
        assertEquals("web[10.2.0.1/24, 10.32.0.1/12] > web[10.32.0.1/12]", events.getLast());

        registry.stopped(ID);
        registry.ended(ID);
        assertEquals("ended", events.getLast());
        assertEquals(List.of(), registry.snapshot().local());
    }

    @Test
    void shouldReplaceADiscoveredPortInOneSnapshotWhenItIsReported() {
        registry.attached("box", "", port(Source.DISCOVERED, 7, "10.32.0.1/12"));
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        sizes.add(registry.snapshot().local().size());
                    }
                });

        registry.attached("cni:" + ID + ":eth0", "shop/web", port(Source.CNI, 7, "10.32.0.1/12"));
        registry.attached("box", "", port(Source.DISCOVERED, 7, "10.32.0.1/12"));

        assertEquals(List.of(1, 1), sizes);
        Workload pod = registry.snapshot().local().getFirst();
        assertTrue(pod.isPod());
        assertEquals(ID, pod.containerId());
        assertEquals(0, lookups);
    }

    @Test
    void shouldListEachPodOnceWithItsLabelsWhenTheApiServerListsItToo() {
        registry.attached("cni:a:eth0", "shop/web", port(Source.CNI, 7, "10.32.0.1/12"));
        registry.attached("taken-over", "", port(Source.ATTACH, 8, "10.32.0.2/12"));
        registry.setPods(List.of(pod("web", 1), pod("old", 2), pod("far", 3)));

        assertEquals(
                List.of("shop/web true", "shop/old true", "shop/far false"),
                registry.snapshot().all().stream()
                        .filter(one -> one.labels().equals(LABELS))
                        .map(one -> one.displayName() + " " + one.host().isPresent())
                        .toList());
        assertEquals(3, registry.snapshot().all().size());
    }

    private static weave.core.policy.Workload pod(String name, int host) {
        List<AddressPrefix> addresses =
                List.of(AddressPrefix.parse("10.32.0." + host).orElseThrow());
        return new weave.core.policy.Workload("shop", name, LABELS, addresses, List.of());
    }

    @Test
    void shouldNotifyTheOtherListenersWhenOneFails() {
        List<String> ended = new CopyOnWriteArrayList<>();
        WorkloadListener failing =
                new WorkloadListener() {
                    @Override
                    public void containerEnded(String id) {
                        ended.add(id);
                        throw new IllegalStateException("broken");
                    }
                };
        registry.addListener(failing);
        registry.addListener(failing);
        try (CapturedLog log = new CapturedLog()) {
            registry.ended("box");
            assertTrue(log.text().contains("broken"), log.text());
        }
        assertEquals(List.of("box", "box"), ended);
    }

    @Test
    void shouldHoldUpOnlyItsOwnReportWhenAListenerBlocks() throws InterruptedException {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> enforced = new CompletableFuture<>();
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        if (after.filter(one -> one.id().equals("slow")).isPresent()) {
                            entered.complete(null);
                            enforced.join();
                        }
                    }
                });
        Thread slow =
                Thread.startVirtualThread(() ->
                        registry.attached("slow", "", port(Source.ATTACH, 7, "10.32.0.1/12")));
        entered.join();

        registry.attached("quick", "", port(Source.ATTACH, 8, "10.32.0.2/12"));

        assertEquals(2, registry.snapshot().local().size());
        assertTrue(slow.isAlive());
        enforced.complete(null);
        slow.join();
    }

    @Test
    @Privileged
    void shouldFollowTheKernelWhenPortsAreAddedAndRemovedByHand() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("host");
                NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link add weave type bridge");
            NetworkNamespace.join(host, "port", box, "eth0");
            host.ip("link set port master weave");
            assertEquals(List.of(), scan(host).getFirst().addresses());

            box.ip("addr add 10.32.0.1/12 dev eth0");
            assertEquals(box.name() + "[10.32.0.1/12]", text(scan(host).stream().findFirst()));

            box.ip("addr add 10.32.0.2/12 dev eth0");
            assertFalse(text(scan(host).stream().findFirst()).contains("10.32.0.2"));

            host.ip("link del port");
            assertEquals(List.of(), scan(host));
        }
    }

    private List<Workload> scan(NetworkNamespace host) throws Exception {
        return host.call(() -> {
            new PortReconciler(HostState.KERNEL)
                    .watch(registry::ports, HostSnapshot::link, registry::portRemoved)
                    .check();
            registry.scanPorts();
            return registry.snapshot().local();
        });
    }
}
