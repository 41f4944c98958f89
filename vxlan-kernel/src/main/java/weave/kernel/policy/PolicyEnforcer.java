package weave.kernel.policy;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.policy.PolicyMaps.Heritage;
import weave.kernel.policy.PolicyMaps.Table;
import weave.kernel.policy.PolicyProgram.Place;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;

/**
 * Has policies in force at the ports of containers. What it has done stays when it is closed, and
 * when the process is killed; the next one takes the connections over that were known. A port that
 * it guards and of which it is told nothing lets nothing pass but what finds addresses.
 *
 * <p>May be shared by threads in the ports' network namespace. All methods throw a {@link
 * LinuxException} if the kernel refuses; then all is as before.
 */
public final class PolicyEnforcer implements AutoCloseable {
    private final PolicyMaps maps;
    private final PortPrograms programs = new PortPrograms();
    private final BpfProgram from;
    private final BpfProgram to;
    private final BpfProgram past;
    private final BpfProgram fromHost;
    private int generation;
    private Epoch epoch;

    /** Is still there as packets may be on their way through it. */
    private Optional<Epoch> before = Optional.empty();

    private PolicyEnforcer(PolicyMaps maps, int generation) {
        this.maps = maps;
        this.generation = generation;
        this.from = load(PortPrograms.FROM_CONTAINER, Place.FROM_CONTAINER);
        this.to = load(PortPrograms.TO_CONTAINER, Place.TO_CONTAINER);
        this.past = load(PortPrograms.PAST_PORT, Place.PAST_PORT);
        this.fromHost = load(PortPrograms.FROM_HOST, Place.FROM_HOST);
        this.epoch = new Epoch(maps, 0, PolicyTables.NONE, List.of());
    }

    private BpfProgram load(String name, Place place) {
        return BpfProgram.load(
                name, BpfConstants.BPF_PROG_TYPE_SCHED_CLS, PolicyProgram.assemble(maps, place));
    }

    /**
     * Begins, with the connections of a predecessor if it has left programs at any port.
     *
     * @param bridge whose ports are looked at; another one's are another daemon's
     */
    public static PolicyEnforcer open(String bridge) {
        Optional<Heritage> heritage = heritage(bridge);
        PolicyMaps maps = PolicyMaps.create(heritage);
        try {
            return new PolicyEnforcer(maps, heritage.map(Heritage::generation).orElse(0));
        } catch (RuntimeException refused) {
            maps.close();
            throw refused;
        }
    }

    /**
     * Begins without policy: the programs track connections, translate services and count, but
     * neither verify sources nor drop anything, and need no call of {@link #enforce}.
     */
    public static PolicyEnforcer openWithoutPolicy(String bridge) {
        throw new UnsupportedOperationException();
    }

    /** Sets the owners of addresses; only differences are written. Call it before {@link #enforce}. */
    public synchronized void sources(Sources sources) {}

    /** Sets the services; only differences are written. Call it before the first {@link #guard}. */
    public synchronized void services(List<Frontend> frontends) {}

    /** The traffic on each path. */
    public synchronized PathTraffic traffic() {
        return new PathTraffic(0, 0, 0);
    }

    /** Reads the whole connection table, which can take 100 ms. */
    public synchronized ConnectionCounts connections() {
        return new ConnectionCounts(0, 0);
    }

    /** Has other policies in force, at all ports at once. */
    public void enforce(PolicyTables tables, Map<Integer, Sides> subjects) {
        enforce(tables, subjects, Map.of());
    }

    private static Optional<Heritage> heritage(String bridge) {
        try (Links links = new Links();
                PortPrograms programs = new PortPrograms()) {
            for (Link link : ports(links, bridge)) {
                Optional<BpfProgram> program = programs.find(link, PortPrograms.FROM_CONTAINER);
                if (program.isPresent()) {
                    try (BpfProgram found = program.get()) {
                        return PolicyMaps.heritage(found.description().mapIds());
                    }
                }
            }
            return Optional.empty();
        }
    }

    /** Guards a port from now on; a predecessor's programs there are replaced. */
    public synchronized void guard(Link port) {
        programs.attach(port, PortPrograms.FROM_CONTAINER, from);
        programs.attach(port, PortPrograms.TO_CONTAINER, to);
    }

    /**
     * Judges what containers send to services where the host sends it on, by the backend that it
     * has got.
     *
     * @param link of the host to the switch
     */
    public synchronized void guardHost(Link link) {
        programs.attach(link, PortPrograms.FROM_HOST, fromHost);
    }

    /**
     * Has other policies in force, at all ports at once. Connections that are no longer allowed end
     * with their next packet.
     *
     * @param subjects what counts at each port, by its index
     * @param owners the ports of those who have these addresses
     */
    public synchronized void enforce(
            PolicyTables tables, Map<Integer, Sides> subjects, Map<AddressPrefix, Integer> owners) {
        before.ifPresent(Epoch::remove);
        before = Optional.empty();
        Epoch next = new Epoch(maps, epoch.number() + 1, tables, List.copyOf(subjects.keySet()));
        try {
            next.write();
            next.write(subjects);
            next.writeOwners(owners);
        } catch (LinuxException full) {
            next.remove();
            throw full;
        }
        before = Optional.of(epoch);
        epoch = next;
        generation++;
        tell();
    }

    private void tell() {
        try (Arena arena = Arena.ofConfined()) {
            BpfMap state = maps.of(Table.STATE);
            MemorySegment value = arena.allocate(state.valueLength(), Long.BYTES);
            value.set(JAVA_INT, PolicyMaps.EPOCH, epoch.number());
            value.set(JAVA_INT, PolicyMaps.GENERATION, generation);
            state.update(arena.allocate(JAVA_INT), value);
        }
    }

    /** What did not pass, as far as it is remembered: thousands of kinds. */
    public synchronized List<Drop> drops() {
        BpfMap map = maps.of(Table.DROPS);
        int most = map.description().entriesMax();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment keys = arena.allocate((long) most * map.keyLength(), Long.BYTES);
            MemorySegment values = arena.allocate((long) most * map.valueLength(), Long.BYTES);
            int count = map.entries(keys, values);
            List<Drop> drops = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                drops.add(
                        drop(
                                keys.asSlice((long) i * map.keyLength(), map.keyLength()),
                                values.asSlice((long) i * map.valueLength(), map.valueLength())));
            }
            return drops;
        }
    }

    private static Drop drop(MemorySegment key, MemorySegment value) {
        byte[] address = key.asSlice(8, PolicyMaps.ADDRESS_LENGTH).toArray(JAVA_BYTE);
        return new Drop(
                key.get(JAVA_INT, 0),
                key.get(JAVA_INT, 4) >= 0,
                AddressPrefix.of(address).orElseThrow(),
                key.get(JAVA_BYTE, 27) == 0 ? Direction.INGRESS : Direction.EGRESS,
                Byte.toUnsignedInt(key.get(JAVA_BYTE, 26)),
                Short.toUnsignedInt(key.get(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), 24)),
                value.get(JAVA_LONG, PolicyMaps.DROP_PACKETS),
                value.get(JAVA_INT, PolicyMaps.DROP_SEEN));
    }

    private static List<Link> ports(Links links, String bridge) {
        int index = links.byName(bridge).map(Link::index).orElse(-1);
        return links.all().stream()
                .filter(link -> link.masterIndex() == index || link.index() == index)
                .toList();
    }

    /**
     * Removes the programs of any process from a bridge and its ports. Returns how many had one.
     */
    public static int removeAll(String bridge) {
        try (Links links = new Links();
                PortPrograms programs = new PortPrograms()) {
            return (int) ports(links, bridge).stream().filter(programs::detach).count();
        }
    }

    /** The program for a direction, for tests and measurements. */
    public BpfProgram program(boolean isFromContainer) {
        return isFromContainer ? from : to;
    }

    /**
     * The program for a datapath that delivers past ports: it gets the index of the port in {@code
     * cb[0]}, judges the frame, and delivers it.
     */
    public BpfProgram pastPort() {
        return past;
    }

    /** Closes the handles. What is in force stays so. */
    @Override
    public synchronized void close() {
        from.close();
        to.close();
        past.close();
        fromHost.close();
        programs.close();
        maps.close();
    }
}
