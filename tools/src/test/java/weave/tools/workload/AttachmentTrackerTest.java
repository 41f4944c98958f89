package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.kernel.link.Namespace;
import weave.tools.host.monitor.HostState;
import weave.tools.support.log.CapturedLog;
import weave.tools.workload.AttachmentTracker.Place;
import weave.tools.workload.namespace.AttachedContainers.Attached;
import weave.tools.workload.namespace.Traffic;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

/** Two containers in one network namespace, and what becomes of its addresses. */
class AttachmentTrackerTest {
    private static final String APP = "a".repeat(64);
    private static final String SIDE = "5".repeat(64);
    private static final Cidr FIRST = Cidr.parse("10.32.0.1/12");
    private static final Cidr SECOND = Cidr.parse("10.32.0.2/12");

    /** The loopback interface: a port that is there on every host. */
    private static final int PORT = 1;

    @TempDir private Path folder;
    private final Namespace namespace = Namespace.current();
    private final List<String> running = new ArrayList<>(List.of(APP, SIDE));
    private final PoolInMemory pool = new PoolInMemory();
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "weave", Optional.empty());
    private StateStore store;
    private AttachmentTracker attendance;

    @BeforeEach
    void open() throws IOException {
        store = StateStore.open(folder + "/w");
        attendance = attendance();
    }

    @AfterEach
    void close() {
        namespace.close();
    }

    @Test
    void shouldNotComplainWhenTheDaemonEnds() {
        try (CapturedLog log = new CapturedLog()) {
            Thread.currentThread().interrupt();
            attendance.attached(new Place("box", "box"), container("box"), PORT, List.of());
            assertTrue(Thread.interrupted());
            assertEquals("", log.text());
        }
    }

    @Test
    void shouldFileAllAddressesOfANamespaceUnderItsFirstContainer() {
        attach(SIDE, FIRST);
        attach(APP, SECOND);
        assertEquals(Map.of(FIRST, APP, SECOND, APP), pool.owners);
        assertEquals(List.of(SIDE, APP), attendance.present());
    }

    @Test
    void shouldKeepAddressesAsLongAsOneOfThoseWhoShareThemIsThere() {
        attach(APP, FIRST);
        attach(SIDE, SECOND);
        end(APP);
        assertEquals(Map.of(FIRST, SIDE, SECOND, SIDE), pool.owners);
        assertEquals(List.of(SIDE), attendance.present());
        assertEquals(
                List.of(List.of(SECOND, FIRST)),
                registry.snapshot().local().stream().map(Workload::addresses).toList());
        end(SIDE);
        assertEquals(List.of(), registry.snapshot().local());
        assertEquals(Map.of(), pool.owners);
        assertEquals(List.of(), attendance.present());
    }

    @Test
    void shouldKeepAddressesForASideCarThatWasNeverAttached() {
        attach(APP, FIRST);
        end(APP);
        assertEquals(Map.of(FIRST, SIDE), pool.owners);
        end(SIDE);
        assertEquals(Map.of(), pool.owners);
    }

    @Test
    void shouldGiveAContainerThatIsStartedAgainAnAddressOfItsOwn() {
        attach(APP, FIRST);
        attach(SIDE, FIRST);
        running.remove(APP);
        // It is in another namespace now, and nobody has told of its end.
        Place place = attendance.place(container(APP), OptionalInt.empty());
        assertEquals(APP, place.keeper());
        assertEquals(Map.of(FIRST, SIDE), pool.owners);
    }

    @Test
    void shouldPassOverAnEndOfWhichItIsToldTooLate() {
        attach(APP, FIRST);
        attendance.ended(APP);
        assertEquals(List.of(APP), attendance.present());
    }

    @Test
    void shouldTakeFromOneOnlyWhatOthersWereNotGiven() {
        attach(APP, FIRST);
        Place side = attach(SIDE, FIRST, SECOND);
        assertEquals(List.of(SECOND), attendance.giveUp(side, PORT, List.of(FIRST, SECOND)));
        assertEquals(List.of(), attendance.giveUp(side, PORT, List.of(FIRST)));
        Place everybody = new Place("blue", APP);
        assertEquals(List.of(FIRST), attendance.giveUp(everybody, PORT, List.of(FIRST)));
    }

    /** Where a daemon of before would take an ident of two for one that has ended. */
    @Test
    void shouldWriteForADaemonOfBeforeOnlyWhoIsAloneInItsNamespace() {
        attach(APP, FIRST);
        assertEquals(APP, written("attached"));
        assertEquals(APP + "\t" + APP + "\t10.32.0.1/12", written("namespaces"));
        attach(SIDE, FIRST, SECOND);
        assertEquals("", written("attached"));
        assertEquals(
                "%s\t%s\t10.32.0.1/12\t10.32.0.2/12\n%s\t%s\t10.32.0.1/12"
                        .formatted(APP, SIDE, APP, APP),
                written("namespaces"));
        end(APP);
        assertEquals(SIDE, written("attached"));
    }

    @Test
    void shouldFindThoseWhoShareAgainAfterARestart() {
        attach(APP, FIRST);
        Place side = attach(SIDE, FIRST, SECOND);
        attendance = attendance();
        attendance.begin(List.of(seen()));
        assertEquals(List.of(SIDE, APP), attendance.present());
        assertEquals(List.of(SECOND), attendance.giveUp(side, PORT, List.of(FIRST, SECOND)));
    }

    @Test
    void shouldPassAddressesOnWhenOneEndedWhileNoDaemonRan() {
        attach(APP, FIRST);
        running.remove(APP);
        attendance = attendance();
        attendance.begin(List.of(seen()));
        assertEquals(Map.of(FIRST, SIDE), pool.owners);
        assertEquals(List.of(SIDE), attendance.present());
    }

    /** It had each one's addresses under its own ident. */
    @Test
    void shouldTakeOverWhatADaemonOfBeforeHasWritten() throws IOException {
        store.put("attached", (SIDE + "\n" + APP).getBytes(StandardCharsets.UTF_8));
        pool.claim(APP, FIRST);
        pool.claim(SIDE, SECOND);
        attendance.begin(List.of(seen()));
        assertEquals(Map.of(FIRST, APP, SECOND, APP), pool.owners);
        Place side = attendance.place(container(SIDE), OptionalInt.of(PORT));
        assertEquals(List.of(SECOND), attendance.giveUp(side, PORT, List.of(FIRST, SECOND)));
    }

    @Test
    void shouldTakeAddressesBackAtOnceFromWhomDockerDoesNotKnow() {
        pool.claim(APP, FIRST);
        pool.claim(SIDE, SECOND);
        attendance.compare(Map.of(SIDE, false));
        assertEquals(Map.of(SECOND, SIDE), pool.owners);
        assertEquals(Set.of(SIDE), pool.dead);
    }

    @Test
    void shouldTakeAddressesBackAtOnceFromWhomDockerRemovedWhileNoDaemonRan() {
        attach(APP, FIRST);
        running.clear();
        attendance = attendance();
        attendance.begin(List.of());
        attendance.compare(Map.of());
        assertEquals(Map.of(), pool.owners);
        assertEquals(List.of(), attendance.present());
    }

    @Test
    void shouldTakeAddressesBackAtOnceFromWhomDockerRemovedBeforeItWasListenedTo() {
        attach(APP, FIRST);
        running.clear();
        attendance.compare(Map.of());
        assertEquals(Map.of(), pool.owners);
        assertEquals(List.of(), attendance.present());
    }

    private AttachmentTracker attendance() {
        return new AttachmentTracker(store, pool, registry, _ -> List.copyOf(running));
    }

    private Place attach(String ident, Cidr... addresses) {
        boolean isFirst = attendance.ports().isEmpty();
        OptionalInt port = isFirst ? OptionalInt.empty() : OptionalInt.of(PORT);
        Place place = attendance.place(container(ident), port);
        List.of(addresses).forEach(cidr -> pool.claim(place.keeper(), cidr));
        attendance.attached(place, container(ident), PORT, List.of(addresses));
        registry.attached(ident, "", new Interface(Source.ATTACH, PORT, 0, List.of(addresses)));
        return place;
    }

    private void end(String ident) {
        running.remove(ident);
        attendance.destroyed(ident);
    }

    private Container container(String ident) {
        return new Container(ident, ident, 0, namespace, null);
    }

    /** The namespace as it is found after a start. */
    private Attached seen() {
        return new Attached(
                running.getFirst(),
                namespace.inode(),
                List.copyOf(running),
                "ethwe",
                PORT,
                0,
                List.of(FIRST, SECOND),
                Traffic.NONE);
    }

    private String written(String key) {
        return new String(store.get(key).orElseThrow(), StandardCharsets.UTF_8);
    }
}
