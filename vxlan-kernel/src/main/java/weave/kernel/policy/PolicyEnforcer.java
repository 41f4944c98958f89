package weave.kernel.policy;

import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;

import java.util.EnumMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.policy.PolicyLayouts.State;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;

/**
 * Loads the endpoint programs, attaches them to containers' ports and writes their tables. The
 * programs keep running when this is closed or the process is killed, and the next instance adopts
 * their connections. With policy, a guarded port without a subject passes only ARP and the like.
 *
 * <p>May be shared by threads in the ports' network namespace. All methods throw a {@link
 * LinuxException} if the kernel refuses.
 */
public final class PolicyEnforcer implements AutoCloseable {
    private final EndpointMaps maps;
    private final ContextOffsets offsets;
    private final HostIdentity host;
    private final PortPrograms attachments = new PortPrograms();
    private final Map<ProgramHook, BpfProgram> programs = new EnumMap<>(ProgramHook.class);
    private final SourceTable sources;
    private final ServiceTable services;
    private final Optional<FlowTable> flows;
    private int generation;
    private Epoch epoch;

    /** Is kept until the next change, as packets may still be reading it. */
    private Optional<Epoch> before = Optional.empty();

    /** The stages that the programs may omit. */
    public enum Stage {
        POLICY,
        FLOWS
    }

    private PolicyEnforcer(EndpointMaps maps, HostIdentity host, ContextOffsets offsets) {
        this.maps = maps;
        this.host = host;
        this.offsets = offsets;
        this.sources = new SourceTable(maps);
        this.services = new ServiceTable(maps);
        this.flows =
                maps.has(Table.FLOW_COUNTS) ? Optional.of(new FlowTable(maps)) : Optional.empty();
        this.generation = maps.inheritedGeneration();
        this.epoch = new Epoch(maps, 0, PolicyTables.NONE, List.of());
    }

    /**
     * Loads the programs, with the connections of a predecessor if it has left programs at any
     * port.
     *
     * @param bridge whose ports are looked at; another one's are another daemon's
     */
    public static PolicyEnforcer open(String bridge) {
        return open(bridge, Set.of(Stage.POLICY));
    }

    /**
     * The same without policy: the programs track connections, translate services and count, but
     * neither verify sources nor block anything. {@link #enforce} and {@link #sources} do not
     * apply.
     */
    public static PolicyEnforcer openWithoutPolicy(String bridge) {
        return open(bridge, Set.of());
    }

    /** The same with a choice of the optional stages. */
    public static PolicyEnforcer open(String bridge, Set<Stage> stages) {
        return open(bridge, stages, ContextOffsets.REAL);
    }

    static PolicyEnforcer open(String bridge, Set<Stage> stages, ContextOffsets offsets) {
        HostIdentity host = new HostIdentity();
        EndpointMaps maps =
                EndpointMaps.open(
                        predecessorMaps(bridge),
                        stages.contains(Stage.POLICY),
                        stages.contains(Stage.FLOWS));
        PolicyEnforcer enforcer = new PolicyEnforcer(maps, host, offsets);
        try {
            enforcer.publishNextGeneration();
            int clock = Clock.findHelper();
            enforcer.load(PortPrograms.FROM_CONTAINER, ProgramHook.FROM_CONTAINER, clock);
            enforcer.load(PortPrograms.TO_CONTAINER, ProgramHook.TO_CONTAINER, clock);
            enforcer.load(PortPrograms.PAST_PORT, ProgramHook.PAST_PORT, clock);
            enforcer.load(PortPrograms.FROM_HOST, ProgramHook.BRIDGE_EXIT, clock);
            if (stages.contains(Stage.POLICY)) {
                enforcer.load(PortPrograms.TO_HOST, ProgramHook.BRIDGE_INPUT, clock);
            }
            return enforcer;
        } catch (RuntimeException refused) {
            enforcer.close();
            throw refused;
        }
    }

    private void load(String name, ProgramHook hook, int clock) {
        BpfCode code = EndpointProgram.assemble(maps, hook, clock, host, offsets);
        programs.put(hook, BpfProgram.load(name, BPF_PROG_TYPE_SCHED_CLS, code));
    }

    private static List<Integer> predecessorMaps(String bridge) {
        try (Links links = new Links();
                PortPrograms programs = new PortPrograms()) {
            for (Link link : ports(links, bridge)) {
                Optional<BpfProgram> program = programs.find(link, PortPrograms.FROM_CONTAINER);
                if (program.isPresent()) {
                    try (BpfProgram found = program.get()) {
                        return found.description().mapIds();
                    }
                }
            }
            return List.of();
        }
    }

    /** Guards a port from now on; a predecessor's programs there are replaced. */
    public synchronized void guard(Link port) {
        attachments.attach(port, PortPrograms.FROM_CONTAINER, program(true));
        attachments.attach(port, PortPrograms.TO_CONTAINER, program(false));
    }

    /**
     * Evaluates containers' packets again where they leave the bridge, after any NAT. On the bridge
     * device it also marks the host's own packets, which are foreign to the ports without that.
     *
     * @param link the bridge, or a port of it that is not a container's
     */
    public synchronized void guardHost(Link link) {
        attachments.attach(link, PortPrograms.FROM_HOST, programs.get(ProgramHook.BRIDGE_EXIT));
    }

    /** Evaluates containers' packets again where they enter the host's stack, after DNAT. */
    public synchronized void guardInput(Link bridge) {
        BpfProgram program = programs.get(ProgramHook.BRIDGE_INPUT);
        if (program == null) {
            attachments.detach(bridge, PortPrograms.TO_HOST);
        } else {
            attachments.attach(bridge, PortPrograms.TO_HOST, program);
        }
    }

    /** Whether {@link #describeHost} must be called when the host's addresses change. */
    public boolean needsHostAddresses() {
        return host.namespaceCookie().isEmpty();
    }

    /** Writes the bridge's MAC and the host's addresses, if the programs need them. */
    public synchronized void describeHost(Link bridge) {
        host.update(maps.of(Table.HOST), bridge);
    }

    /**
     * Replaces the policies, at all ports at once. Connections that are no longer allowed end with
     * their next packet. After an exception the previous policies remain.
     *
     * @param subjects the sides at each port, by its index
     */
    public synchronized void enforce(PolicyTables tables, Map<Integer, Sides> subjects) {
        before.ifPresent(Epoch::remove);
        before = Optional.empty();
        Epoch next = new Epoch(maps, epoch.number() + 1, tables, List.copyOf(subjects.keySet()));
        try {
            next.write(tables.groups(), subjects);
        } catch (LinuxException full) {
            next.remove();
            throw full;
        }
        before = Optional.of(epoch);
        epoch = next;
        publishNextGeneration();
    }

    private void publishNextGeneration() {
        generation++;
        MapEntries.setFirst(
                maps.of(Table.STATE),
                state -> {
                    State.EPOCH.set(state, epoch.number());
                    State.GENERATION.set(state, generation);
                });
    }

    /** Sets the owners of addresses; only differences are written. Call it before enforcing. */
    public synchronized void sources(Sources owners) {
        sources.write(owners);
    }

    /** Sets the services; only differences are written. Call it before the first {@link #guard}. */
    public synchronized void services(List<Frontend> frontends) {
        services.write(frontends);
    }

    /**
     * Limits how long the services are used, so that they do not outlive a process that is killed
     * or hangs. Before the first call there is no limit.
     */
    public synchronized void leaseServices(int seconds) {
        services.renewLease(seconds);
    }

    /** The most recent kinds of blocked packets; empty without policy. */
    public synchronized List<Drop> drops() {
        return maps.has(Table.DROPS) ? DropCounter.read(maps.of(Table.DROPS)) : List.of();
    }

    /**
     * The flows since the previous call, by any process. Takes milliseconds, without delaying other
     * calls.
     */
    public FlowBatch drainFlows() {
        return flows.map(FlowTable::drain).orElse(FlowBatch.EMPTY);
    }

    /** The traffic on each path. */
    public synchronized PathTraffic traffic() {
        return TrafficCounter.read(maps.of(Table.TRAFFIC));
    }

    /** Reads the whole connection table, which can take 100 ms, without delaying other calls. */
    public ConnectionCounts connections() {
        int now = Clock.now();
        IntSummaryStatistics open = new IntSummaryStatistics();
        try (BpfMap table = BpfMap.ofId(maps.of(Table.CONNECTIONS).description().id())) {
            MapEntries.forEach(
                    table,
                    (key, entry) -> {
                        if (ConnectionKey.KIND.get(key) == ConnectionKey.CONNECTION
                                && Connection.isOpen(entry, now)) {
                            long flags = Connection.FLAGS.get(entry);
                            open.accept((flags & Connection.TRANSLATED) != 0 ? 1 : 0);
                        }
                    });
        }
        return new ConnectionCounts((int) open.getCount(), (int) open.getSum());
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
        return programs.get(
                isFromContainer ? ProgramHook.FROM_CONTAINER : ProgramHook.TO_CONTAINER);
    }

    /** The program that a datapath tail-calls to deliver a frame; see {@link PortHandover}. */
    public BpfProgram pastPort() {
        return programs.get(ProgramHook.PAST_PORT);
    }

    EndpointMaps maps() {
        return maps;
    }

    /** Closes the handles; attached programs keep running. */
    @Override
    public synchronized void close() {
        programs.values().forEach(BpfProgram::close);
        attachments.close();
        flows.ifPresent(FlowTable::stop);
        maps.close();
    }
}
