package weave.tools.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.gossip.dns.FileNameStore;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordData;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.testkit.Await;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.ContainerRuntime;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

class WorkloadNamesTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final PeerName SELF = new PeerName(1);
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final List<Cidr> ADDRESSES = List.of(Cidr.parse("10.32.0.1/12"));
    private static final RecordData ADDRESS = RecordData.address("10.32.0.1").orElseThrow();

    @TempDir private Path folder;
    private final NettyControlLoop loop = NettyControlLoop.open();
    private Optional<RuntimeContainer> inDocker = Optional.empty();
    private StateStore store;
    private Nameserver names;
    private WorkloadRegistry registry;
    private WorkloadNames follower;

    private final class FakeRuntime implements ContainerRuntime {
        @Override
        public Optional<RuntimeContainer> container(String idOrName) {
            return inDocker;
        }

        @Override
        public void subscribe(Listener listener) {}
    }

    @BeforeEach
    void open() throws IOException {
        store = StateStore.open(folder + "/w");
        FileNameStore disk = new FileNameStore(store, loop);
        names = new Nameserver(SELF, "weave.local.", 1, loop, _ -> true, () -> 1, disk);
        restart();
    }

    /** The name server keeps its names, as it does through its own store. */
    private void restart() {
        registry =
                new WorkloadRegistry(
                        HostState.KERNEL, SELF, "weave", Optional.of(new FakeRuntime()));
        follower =
                new WorkloadNames(
                        SELF, names, loop, store, registry, name -> name.replace("app-", ""));
        registry.addListener(follower);
    }

    @AfterEach
    void close() {
        onLoop(names::kept).toCompletableFuture().join();
        loop.close();
    }

    private Set<String> stored(String key) {
        return new String(store.get(key).orElse(new byte[0]), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains(".weave.local.\t"))
                .map(line -> line.split("\t", -1)[1].replace(".weave.local.", ""))
                .collect(Collectors.toSet());
    }

    /** Also waits until the store has the derived and the manual names. */
    private void assertNames(String... expected) {
        assertEquals(
                Set.of(expected),
                onLoop(names::entries).stream()
                        .filter(NameEntry::isLive)
                        .map(entry -> entry.hostname().replace(".weave.local.", ""))
                        .collect(Collectors.toSet()));
        Set<String> ofContainer = new HashSet<>(Set.of(expected));
        ofContainer.remove("extern");
        Await.until(
                "the names are stored",
                SOON,
                () -> {
                    Set<String> all = new HashSet<>(stored("derived-names"));
                    all.addAll(stored("manual-names"));
                    return all.equals(ofContainer);
                });
    }

    private <T> T onLoop(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, loop).join();
    }

    private void addByUser(String name) {
        onLoop(() -> {
            follower.addedByUser(ID, name + ".weave.local", ADDRESS);
            return names.add(name + ".weave.local", ID, ADDRESS);
        });
        Await.until("the name is stored", SOON, () -> stored("manual-names").contains(name));
    }

    /** A container that the proxy created as {@code blue}. */
    private static RuntimeContainer container(String name, String label) {
        Map<String, String> labels = Map.of(RuntimeContainer.DERIVED_HOSTNAME, label);
        return new RuntimeContainer(
                ID, name, 7, "blue", "weave.local", null, labels, List.of(), List.of());
    }

    private static Interface named(Source source, String... aliases) {
        return new Interface(source, 7, 0, ADDRESSES, ADDRESSES, Set.of(aliases));
    }

    private void attach(RuntimeContainer container) {
        inDocker = Optional.of(container);
        registry.attached(ID, "", named(Source.ATTACH));
    }

    private void rename(RuntimeContainer container) {
        Workload before = registry.snapshot().local(ID).orElseThrow();
        Workload after =
                new Workload(
                        ID,
                        before.host(),
                        "",
                        container.name(),
                        container.labels(),
                        before.interfaces(),
                        Optional.of(container));
        follower.localChanged(Optional.of(before), Optional.of(after));
    }

    @Test
    void shouldDeriveTheHostNameAgainWhenAContainerIsRenamed() {
        attach(container("blue", "blue"));
        addByUser("added");
        rename(container("app-green", "blue"));
        assertNames("green", "added");

        registry.detached(ID, ADDRESSES);
        assertNames();
    }

    @Test
    void shouldKeepTheHostNameWhenTheLabelComesFromAnImage() {
        attach(container("green", "original"));
        assertNames("blue");
    }

    @Test
    void shouldKeepADerivedNameWhenAUserAddedItToo() {
        attach(container("blue", "blue"));
        addByUser("blue");
        restart();
        attach(container("green", "blue"));
        assertNames("blue", "green");
    }

    @Test
    void shouldReplaceTheNameOnlyOnceDockerRespondsWhenRenamedDuringARestart() {
        attach(container("blue", "blue"));
        addByUser("added");
        restart();
        inDocker = Optional.empty();
        registry.attached(ID, "", named(Source.ATTACH));
        follower.runtimeSynchronized();
        assertNames("blue", "added");

        rename(container("green", "blue"));
        assertNames("green", "added");
    }

    @Test
    void shouldRemoveAllNamesOfAnAddressWhenItWasDisconnectedDuringARestart() {
        attach(container("blue", "blue"));
        addByUser("added");
        restart();
        follower.runtimeSynchronized();
        assertNames();
    }

    @Test
    void shouldRemoveTheNamesOfARemovedContainerWhenAnOlderVersionStoredThem() {
        onLoop(() -> names.add("db.weave.local", ID, ADDRESS));
        onLoop(() -> names.add("extern.weave.local", Nameserver.EXTERNAL, ADDRESS));
        follower.runtimeSynchronized();
        assertNames("extern");
    }

    @Test
    void shouldKeepTheAliasesOfACniContainerWhenItIsReportedAgainWithoutThem() {
        String ident = "cni:" + ID + ":eth0";
        registry.attached(ident, "web", named(Source.CNI, "web", "web.example.com"));
        addByUser("added");
        restart();
        registry.attached(ID, "web", new Interface(Source.DISCOVERED, 7, 0, ADDRESSES));
        registry.attached(ident, "web", new Interface(Source.CNI, 7, 0, ADDRESSES));
        follower.runtimeSynchronized();
        assertNames("web", "added");

        registry.ended(ident);
        assertNames();
    }

    @Test
    void shouldIgnoreStoredLinesWhenTheyAreMalformed() throws IOException {
        store.put("derived-names", "\nx\ty\nx\ty\tz\n\t\t\t".getBytes(StandardCharsets.UTF_8));
        restart();
        attach(container("blue", "blue"));
        assertNames("blue");
    }
}
