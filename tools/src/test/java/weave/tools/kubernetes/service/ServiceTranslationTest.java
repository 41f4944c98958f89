package weave.tools.kubernetes.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.kubernetes.ServiceObjects.endpoint;
import static weave.tools.kubernetes.ServiceObjects.service;
import static weave.tools.kubernetes.ServiceObjects.slice;
import static weave.tools.kubernetes.node.NodeWatchTest.until;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.gossip.ipam.Cidr;
import weave.kernel.endpoint.maps.Frontend;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostState;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakePolicyObjects;
import weave.tools.kubernetes.FakePolicyObjects.Kind;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.kubernetes.cluster.ClusterServices;
import weave.tools.support.task.TestScheduler;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

class ServiceTranslationTest {
    private static final ObjectWatch.Timeouts TIMEOUTS =
            new ObjectWatch.Timeouts(
                    Duration.ofMinutes(1),
                    Duration.ofMinutes(1),
                    Duration.ofMillis(10),
                    Duration.ofMillis(50));
    private static final ObjectNode FIRST = endpoint("10.32.0.1", "p1", "here");
    private static final ObjectNode SECOND = endpoint("10.32.0.2", "p2", "there");

    private final FakePolicyObjects objects = new FakePolicyObjects();
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, PeerName.NONE, "weave", Optional.empty());
    private final FakeDatapath datapath = new FakeDatapath();
    private volatile boolean isForbidden;
    private FakeApiServer api;
    private ServiceTranslation translation;

    private static final class FakeDatapath implements TranslationDatapath {
        private volatile List<Frontend> frontends = List.of();
        private volatile Optional<String> obstacle = Optional.empty();
        private volatile boolean isFull;
        private volatile int connections;
        private Runnable listener;

        @Override
        public void writeMacs(Map<AddressPrefix, Long> macs) {}

        @Override
        public void write(List<Frontend> all) {
            if (isFull && all.stream().anyMatch(one -> !one.backends().isEmpty())) {
                throw new LinuxException("write a backend", Errno.ENOMEM);
            }
            frontends = all;
        }

        @Override
        public int translatedConnections() {
            return connections;
        }

        @Override
        public Optional<String> obstacle() {
            return obstacle;
        }

        @Override
        public void addListener(Runnable changed) {
            listener = changed;
        }
    }

    @BeforeEach
    void startServer() throws IOException {
        objects.put(Kind.SERVICES, service("web", "10.96.0.7"));
        objects.put(Kind.SLICES, slice("web", FIRST));
        attach(1);
        api =
                FakeApiServer.start((request, response) -> {
                    if (isForbidden) {
                        response.whole(403, "{\"message\": \"forbidden\"}");
                    } else {
                        objects.handle(request, response);
                    }
                });
    }

    @AfterEach
    void stop() throws IOException {
        translation.close();
        api.close();
    }

    private void attach(int number) {
        List<Cidr> addresses = List.of(Cidr.parse("10.32.0." + number + "/12"));
        registry.attached(
                "id" + number,
                "shop/p" + number,
                new Workload.Interface(Workload.Source.CNI, number, number, addresses));
    }

    private void begin(boolean isEnabled) throws IOException {
        ClusterServices services = new ClusterServices(new ApiClient(api.access()), TIMEOUTS);
        translation =
                new ServiceTranslation(HostState.KERNEL, isEnabled, services, registry, datapath);
        translation.begin(TestScheduler.SHARED);
        translation.awaitReady();
    }

    /** The first frontend, like {@code on 1 2}: whether it is translated, and its MACs. */
    private String written() {
        List<Frontend> all = datapath.frontends;
        if (all.isEmpty()) {
            return "none";
        }
        return all.getFirst().backends().stream()
                .map(backend -> " " + backend.mac())
                .collect(Collectors.joining("", all.getFirst().isTranslated() ? "on" : "off", ""));
    }

    private void awaitWritten(String expected) throws Exception {
        until(() -> written().equals(expected));
    }

    @Test
    void shouldHaveWrittenTheFrontendsWhenBeginReturns() throws Exception {
        datapath.connections = 3;
        begin(true);
        assertEquals("on 1", written());
        until(() -> translation.report().equals(new TranslationReport(true, "", 1, 1, 3)));
    }

    @Test
    void shouldFollowWhenEndpointsWorkloadsAndTheNodeChange() throws Exception {
        begin(true);
        objects.put(Kind.SLICES, slice("web", FIRST, SECOND));
        awaitWritten("off 1 0");
        attach(2);
        awaitWritten("on 1 2");
        ObjectNode local = service("web", "10.96.0.7");
        local.withObject("/spec").put("internalTrafficPolicy", "Local");
        objects.put(Kind.SERVICES, local);
        awaitWritten("off 1 2");
        translation.nodeChanged(Optional.of(new BackendSelector("there", "")));
        awaitWritten("on 2");
        ObjectNode moved = slice("web", SECOND);
        moved.withObject("/metadata/labels").put("kubernetes.io/service-name", "other");
        objects.put(Kind.SLICES, moved);
        awaitWritten("off");
        objects.replace(Kind.SERVICES, List.of());
        awaitWritten("none");
    }

    @Test
    void shouldCountDownConnectionsWhenSwitchedOff() throws Exception {
        datapath.connections = 2;
        begin(false);
        assertEquals("off 1", written());
        assertEquals("--service-translation=false", translation.report().reason());
        until(() -> translation.report().translatedConnections() == 2);
        datapath.connections = 0;
        until(() -> translation.report().translatedConnections() == 0);
    }

    @Test
    void shouldYieldWhileTheHostHasForeignRules() throws Exception {
        begin(true);
        datapath.obstacle = Optional.of("a rule in FORWARD");
        datapath.listener.run();
        until(() -> translation.report().reason().equals("a rule in FORWARD"));
        assertEquals("off 1", written());
        datapath.obstacle = Optional.empty();
        datapath.listener.run();
        awaitWritten("on 1");
    }

    @Test
    void shouldYieldWhileTheWatchIsBroken() throws Exception {
        begin(true);
        isForbidden = true;
        api.reset();
        awaitWritten("off 1");
        isForbidden = false;
        awaitWritten("on 1");
    }

    @Test
    void shouldStartWithoutTroubleWhenPermissionsAreMissing() throws Exception {
        isForbidden = true;
        begin(true);
        assertEquals("none", written());
        assertTrue(translation.report().reason().contains("403"), translation.report().reason());
        assertEquals(Optional.empty(), translation.trouble());
        isForbidden = false;
        awaitWritten("on 1");
    }

    @Test
    void shouldWithdrawTheTableUntilARetrySucceedsWhenTheKernelRefuses() throws Exception {
        begin(true);
        datapath.isFull = true;
        objects.put(Kind.SLICES, slice("web", SECOND));
        until(() -> !translation.report().active());
        assertEquals("off", written());
        assertTrue(translation.trouble().isPresent());
        datapath.isFull = false;
        attach(2);
        until(() -> translation.report().translatedServices() == 1);
        assertFalse(translation.trouble().isPresent());
    }

    @Test
    void shouldLeaveNewConnectionsToKubeProxyWhenClosed() throws Exception {
        begin(true);
        translation.close();
        assertEquals("off 1", written());
    }
}
