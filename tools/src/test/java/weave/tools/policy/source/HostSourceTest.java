package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.core.policy.Workload;
import weave.tools.host.monitor.HostState;
import weave.tools.policy.Texts;
import weave.tools.workload.registry.ContainerRuntime;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

class HostSourceTest {
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final Map<String, String> LABELS = Map.of("tier", "web");

    private final FakeRuntime runtime = new FakeRuntime();
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "weave", Optional.of(runtime));

    private static final class FakeRuntime implements ContainerRuntime {
        private Optional<RuntimeContainer> container =
                Optional.of(
                        new RuntimeContainer(
                                ID, "web", 1, "h", "", null, LABELS, List.of(), List.of()));
        private boolean isDown;
        private int queries;

        @Override
        public Optional<RuntimeContainer> container(String idOrName) throws IOException {
            queries++;
            if (isDown) {
                throw new IOException("connection refused");
            }
            return container;
        }

        @Override
        public void subscribe(Listener listener) {}
    }

    private static LocalEndpoint endpoint(String ident, String who) {
        return new LocalEndpoint(7, ident, who, Texts.addresses("10.32.0.1"));
    }

    private static Optional<Workload> called(
            String namespace, String name, Map<String, String> labels) {
        return Optional.of(
                new Workload(namespace, name, labels, Texts.addresses("10.32.0.1"), List.of()));
    }

    @Test
    void shouldKnowContainersByWhatDockerTells() {
        HostSource source = new HostSource(registry, false);
        assertEquals(called("default", "web", LABELS), source.identify(endpoint(ID, "")));
        registry.attached(ID, "", new Interface(Source.ATTACH, 7, 0, List.of()));
        runtime.isDown = true;
        assertEquals(called("default", "web", LABELS), source.identify(endpoint(ID, "web")));
    }

    @Test
    void shouldKnowNobodyWhileDockerDoesNotAnswer() {
        HostSource source = new HostSource(registry, false);
        runtime.isDown = true;
        assertEquals(Optional.empty(), source.identify(endpoint(ID, "")));
        runtime.isDown = false;
        runtime.container = Optional.empty();
        assertEquals(
                called("default", ID.substring(0, 12), Map.of()),
                source.identify(endpoint(ID, "")));
    }

    @Test
    void shouldKnowOthersByTheirNames() {
        HostSource source = new HostSource(registry, false);
        assertEquals(
                called("shop", "web-1", Map.of()), source.identify(endpoint(ID, "shop/web-1")));
        assertEquals(
                called("default", "lab", Map.of()),
                source.identify(endpoint("weave:lab:eth0", "")));
        assertEquals(called("default", "box", Map.of()), source.identify(endpoint("x", "box")));
        assertEquals(0, runtime.queries);
    }

    @Test
    void shouldLeavePodsToTheClusterWhereOneIsServed() {
        HostSource source = new HostSource(registry, true);
        assertEquals(Optional.empty(), source.identify(endpoint(ID, "shop/web-1")));
        assertEquals(
                called("default", "lab", Map.of()).map(one -> one.asOutsider(true)),
                source.identify(endpoint("lab", "")));
    }
}
