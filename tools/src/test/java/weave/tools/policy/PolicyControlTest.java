package weave.tools.policy;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;
import weave.core.policy.Workload;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.endpoint.maps.Sources;
import weave.linux.bpf.SkBuff;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.monitor.HostState;
import weave.tools.policy.source.FileSource;
import weave.tools.policy.source.HostSource;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PolicySource;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.WorkloadRegistry;

/** Tests enforcement at a port: the loopback interface of a separate network namespace. */
@Privileged
final class PolicyControlTest {
    private static final int PORT = 1;
    private static final int PASSED = -1;
    private static final int CONTEXT_ROOM = 512;
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String OWN = "10.32.0.1";
    private static final String OTHER = "10.32.0.2";

    private final NetworkNamespace host = NetworkNamespace.create("policy");
    private final Source source = new Source();
    private final List<LocalEndpoint> local = new CopyOnWriteArrayList<>();
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "lo", Optional.empty());
    private int sourcePort = 1024;
    private Scheduler scheduler;
    @TempDir private Path folder;

    @AfterEach
    void close() {
        host.close();
    }

    /** A source whose policies and workloads the test sets. */
    private static final class Source implements PolicySource {
        private volatile boolean isReady = true;
        private volatile List<NamespacePolicy> policies = List.of();
        private volatile List<Workload> workloads = List.of();
        private volatile Function<LocalEndpoint, Optional<Workload>> register =
                _ -> Optional.empty();
        private volatile Runnable changed = () -> {};

        @Override
        public void begin(Scheduler scheduler, Runnable listener) {
            changed = listener;
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public Snapshot snapshot() {
            return new Snapshot(policies, Map.of(), workloads);
        }

        @Override
        public Optional<Workload> identify(LocalEndpoint endpoint) {
            return register.apply(endpoint);
        }

        @Override
        public Optional<String> trouble() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }

    /** The body of a test, run on the host. */
    @FunctionalInterface
    private interface Work {
        void run(PolicyEnforcer enforcer, PolicyControl control) throws Exception;
    }

    private void onHost(List<PolicySource> sources, Work work) throws Exception {
        host.call(() -> {
            scheduler = new Scheduler();
            try (Scheduler _ = scheduler;
                    PolicyEnforcer enforcer =
                            PolicyEnforcer.open("lo", Set.of(PolicyEnforcer.Stage.POLICY));
                    PolicyControl control =
                            new PolicyControl(
                                    enforcer, sources, () -> local, (_, _, _, _) -> Sources.NONE)) {
                work.run(enforcer, control);
            }
            return null;
        });
    }

    /** Gives every container this name. */
    private static Function<LocalEndpoint, Optional<Workload>> called(String name) {
        return one ->
                Optional.of(
                        new Workload(
                                "default", name, Map.of("app", name), one.addresses(), List.of()));
    }

    private void begin(PolicyControl control, List<LocalEndpoint> present) {
        local.addAll(present);
        control.begin(scheduler, _ -> {});
    }

    /** The newest comes first: the registry's order is not the order of arrival. */
    private void attach(PolicyControl control, LocalEndpoint endpoint) {
        local.removeIf(one -> one.ident().equals(endpoint.ident()));
        local.addFirst(endpoint);
        control.refresh(Set.of(endpoint.port()));
    }

    private void remove(PolicyControl control, String ident) {
        local.removeIf(one -> one.ident().equals(ident));
        control.refresh(Set.of(PORT));
    }

    private static LocalEndpoint endpoint(String who, String... addresses) {
        return new LocalEndpoint(PORT, "c1", who, Texts.addresses(addresses));
    }

    /** Whether a connection to TCP port 80 passes at the port. */
    private boolean passes(PolicyEnforcer enforcer, boolean isLeaving) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment packet = arena.allocate(Frames.LENGTH, Long.BYTES);
            MemorySegment context = arena.allocate(SkBuff.LAYOUT);
            context.set(JAVA_INT, SkBuff.INGRESS_IFINDEX_OFFSET, 2);
            AddressPrefix own = Texts.addresses(OWN).getFirst();
            AddressPrefix other = Texts.addresses(OTHER).getFirst();
            Frames.write(
                    packet.asByteBuffer(),
                    isLeaving ? own : other,
                    isLeaving ? other : own,
                    Protocol.TCP.number(),
                    sourcePort++,
                    80);
            return enforcer.program(isLeaving)
                            .testRun(
                                    packet,
                                    arena.allocate(2 * Frames.LENGTH),
                                    context,
                                    arena.allocate(CONTEXT_ROOM, Long.BYTES),
                                    1)
                            .result()
                    == PASSED;
        }
    }

    @Test
    void shouldEnforceAFilesPoliciesWhenAnAttachReturns() throws Exception {
        Path file = folder.resolve("policy.yaml");
        Files.writeString(file, Texts.file("default", "db", "{podSelector: {names: [db]}}"));
        List<PolicySource> sources = List.of(new FileSource(file), new HostSource(registry, false));
        onHost(
                sources,
                (enforcer, control) -> {
                    begin(control, List.of());
                    assertFalse(passes(enforcer, true), "nobody is known to be there");
                    attach(control, endpoint("web", OWN));
                    assertTrue(passes(enforcer, false));
                    remove(control, "c1");
                    attach(control, endpoint("db", OWN));
                    assertFalse(passes(enforcer, false));
                    assertTrue(passes(enforcer, true));
                    assertEquals(Optional.empty(), control.trouble());
                    remove(control, "c1");
                    Await.until(
                            "nobody is there", SOON, () -> control.state().localByPort().isEmpty());
                    Await.until("the port is closed", SOON, () -> !passes(enforcer, true));
                });
    }

    @Test
    void shouldIsolateInEveryNamespaceWhenAPolicysNamespaceIsUnreadable() throws Exception {
        Path file = folder.resolve("policy.yaml");
        Files.writeString(file, Texts.file("$NS", "db", "{podSelector: {names: [db]}}"));
        onHost(
                List.of(new FileSource(file), new HostSource(registry, false)),
                (enforcer, control) -> {
                    begin(control, List.of());
                    attach(control, endpoint("shop/web", OWN));
                    assertTrue(passes(enforcer, false));
                    remove(control, "c1");
                    attach(control, endpoint("shop/db", OWN));
                    assertFalse(passes(enforcer, false));
                    assertEquals("PolicyInvalid", control.findings().getFirst().reason());
                });
    }

    @Test
    void shouldNotRetryUnknownContainersOnEveryAttach() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        source.register =
                one -> {
                    if (one.port() == PORT) {
                        asked.incrementAndGet();
                        return Optional.empty();
                    }
                    return called("web").apply(one);
                };
        onHost(
                List.of(source),
                (_, control) -> {
                    long began = System.nanoTime();
                    begin(control, List.of(endpoint("", OWN)));
                    for (int port = PORT + 1; port < PORT + 20; port++) {
                        attach(
                                control,
                                new LocalEndpoint(port, "c" + port, "", Texts.addresses(OTHER)));
                    }
                    long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
                    assertTrue(asked.get() <= 1 + seconds / 2, asked + " in " + seconds + " s");
                    source.changed.run();
                    Await.until("they are asked for", SOON, () -> asked.get() > 1);
                });
    }

    @Test
    void shouldBlockUnknownContainersOnlyWhenAPolicyCouldSelectThem() throws Exception {
        source.policies =
                Texts.policies(
                        Texts.file("default", "a", "{podSelector: {names: [nobody]}}"),
                        Texts.file("shop", "b", "{policyTypes: [Egress]}"));
        onHost(
                List.of(source),
                (enforcer, control) -> {
                    begin(control, List.of(endpoint("", OWN)));
                    assertFalse(passes(enforcer, false));
                    assertTrue(passes(enforcer, true));
                    assertEquals(1, control.state().unknown().size());
                    remove(control, "c1");
                    attach(control, endpoint("shop/web", OWN));
                    assertTrue(passes(enforcer, false));
                    assertFalse(passes(enforcer, true));
                    remove(control, "c1");
                    attach(control, endpoint("else/web", OWN));
                    assertTrue(passes(enforcer, false) && passes(enforcer, true));
                    remove(control, "c1");
                    attach(control, endpoint("", OWN));
                    assertFalse(passes(enforcer, false));
                    source.register = called("web");
                    Await.until("they are asked for again", SOON, () -> passes(enforcer, false));
                });
    }

    @Test
    void shouldChangeNothingUntilEverySourceIsReady() throws Exception {
        source.register = called("web");
        onHost(
                List.of(source),
                (enforcer, control) -> {
                    begin(control, List.of(endpoint("", OWN)));
                    assertTrue(passes(enforcer, false));
                    source.isReady = false;
                    source.policies = Texts.policies(Texts.file("default", "a", "{}"));
                    source.changed.run();
                    Await.until("it says why", SOON, () -> control.trouble().isPresent());
                    assertEquals(
                            Optional.of("waiting for all policies to load"), control.trouble());
                    assertTrue(passes(enforcer, false));
                    source.isReady = true;
                    source.changed.run();
                    Await.until("the new policy is in force", SOON, () -> !passes(enforcer, false));
                    Await.until("all is well", SOON, () -> control.trouble().isEmpty());
                });
    }

    @Test
    void shouldKeepUpdatesWhenTheyArriveDuringIdentification() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch answered = new CountDownLatch(1);
        onHost(
                List.of(source),
                (_, control) -> {
                    begin(control, List.of(endpoint("", OWN)));
                    source.register =
                            _ -> {
                                source.register = called("web");
                                asked.countDown();
                                await(answered);
                                return Optional.empty();
                            };
                    source.changed.run();
                    await(asked);
                    // An attach must not wait for the identification of other containers.
                    attach(control, endpoint("", OWN, OTHER));
                    answered.countDown();
                    assertEquals(
                            Set.copyOf(Texts.addresses(OWN, OTHER)),
                            Set.copyOf(control.state().localByPort().get(PORT).addresses()));
                    source.register = _ -> Optional.empty();
                    attach(control, endpoint("", OTHER));
                    Await.until(
                            "one address is left",
                            SOON,
                            () -> control.state().localByPort().get(PORT).addresses().size() == 1);
                });
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(SOON.toSeconds(), TimeUnit.SECONDS));
        } catch (InterruptedException end) {
            throw new AssertionError(end);
        }
    }

    @Test
    void shouldApplyToTheFirstContainerWhenSeveralShareAPort() throws Exception {
        source.register = one -> called(one.ident()).apply(one);
        source.policies =
                Texts.policies(
                        Texts.file("default", "a", "{podSelector: {matchLabels: {app: first}}}"));
        onHost(
                List.of(source),
                (enforcer, control) -> {
                    // Discovered at the port: a reported attach takes precedence.
                    begin(
                            control,
                            List.of(new LocalEndpoint(PORT, "found", "", Texts.addresses(OWN))));
                    assertTrue(passes(enforcer, false));
                    local.clear();
                    attach(control, new LocalEndpoint(PORT, "first", "", Texts.addresses(OWN)));
                    assertFalse(passes(enforcer, false));
                    attach(control, new LocalEndpoint(PORT, "second", "", Texts.addresses(OTHER)));
                    assertFalse(passes(enforcer, false));
                    assertEquals(2, control.state().localByPort().get(PORT).addresses().size());
                    remove(control, "first");
                    Await.until("the second is meant", SOON, () -> passes(enforcer, false));
                    assertTrue(passes(enforcer, true));
                    remove(control, "second");
                    Await.until("nobody is there", SOON, () -> !passes(enforcer, true));
                });
    }

    @Test
    void shouldUseTheNewWorkloadWhenAPortChangesDuringIdentification() throws Exception {
        source.policies =
                Texts.policies(Texts.file("default", "a", "{podSelector: {names: [db]}}"));
        source.register =
                one -> {
                    local.set(0, endpoint("db", OWN));
                    return called(one.name()).apply(one);
                };
        onHost(
                List.of(source),
                (enforcer, control) -> {
                    begin(control, List.of());
                    attach(control, endpoint("web", OWN));
                    assertFalse(passes(enforcer, false));
                });
    }

    @Test
    void shouldKeepAPodsIdentityWhenAnotherAddressIsAttached() throws Exception {
        List<PolicySource> sources = List.of(source, new HostSource(registry, false));
        source.policies = Texts.policies(Texts.file("shop", "a", "{}"));
        onHost(
                sources,
                (enforcer, control) -> {
                    begin(control, List.of(endpoint("shop/web", OWN)));
                    assertFalse(passes(enforcer, false));
                    attach(control, endpoint("", OTHER));
                    assertFalse(passes(enforcer, false));
                    assertEquals("shop/web", control.state().localByPort().get(PORT).fullName());
                });
    }

    /** Non-adjacent ports, enough to fill the kernel's table. */
    private static PortSet scattered(int from, int to) {
        if (to - from <= 2) {
            PortSet all = PortSet.NONE;
            for (Protocol protocol : Protocol.values()) {
                all = all.plus(PortSet.of(protocol, from, from));
            }
            return all;
        }
        int middle = (from + to) / 4 * 2;
        return scattered(from, middle).plus(scattered(middle, to));
    }

    @Test
    void shouldBlockSelectedContainersWhenTheKernelTablesAreFull() throws Exception {
        source.register = one -> called(one.ident()).apply(one);
        List<NamespacePolicy> policies = new ArrayList<>();
        PortSet most = scattered(0, 65_536);
        for (int i = 0; i < 3; i++) {
            PortSet ports = most.minus(PortSet.of(Protocol.TCP, 2 * i, 2 * i));
            policies.add(
                    new NamespacePolicy(
                            "default",
                            "p" + i,
                            new Selector(Map.of("app", "c" + i), List.of(), List.of(), List.of()),
                            Set.of(Direction.INGRESS),
                            Map.of(
                                    Direction.INGRESS,
                                    List.of(
                                            new PolicyRule(
                                                    List.of(),
                                                    List.of(new PolicyPort.Numbers(ports)))))));
        }
        onHost(
                List.of(source),
                (enforcer, control) -> {
                    begin(
                            control,
                            List.of(
                                    new LocalEndpoint(100, "c0", "", List.of()),
                                    endpoint("", OWN),
                                    new LocalEndpoint(102, "c2", "", List.of())));
                    assertTrue(passes(enforcer, false));
                    source.policies = policies;
                    source.changed.run();
                    Await.until("it says why", SOON, () -> control.trouble().isPresent());
                    assertFalse(passes(enforcer, false));
                    assertTrue(passes(enforcer, true), "no policy is about that");
                    String trouble = control.trouble().orElseThrow();
                    assertTrue(
                            trouble.startsWith(
                                    "the kernel rejected the policies, so all isolated"
                                            + " containers are blocked: "),
                            trouble);
                    source.policies = List.of();
                    source.changed.run();
                    Await.until("there is room", SOON, () -> passes(enforcer, false));
                });
    }

    @Test
    void shouldGuardPortsThatWereNotAnnounced() throws Exception {
        source.register = called("web");
        source.policies = Texts.policies(Texts.file("default", "a", "{}"));
        onHost(
                List.of(source),
                (enforcer, control) -> {
                    begin(control, List.of());
                    assertEquals(0, PolicyEnforcer.removeAll("lo"));
                    attach(control, endpoint("", OWN));
                    assertEquals(1, PolicyEnforcer.removeAll("lo"));
                    Await.until(
                            "they are here", SOON, () -> control.state().localByPort().size() == 1);
                    assertFalse(passes(enforcer, false));
                });
    }
}
