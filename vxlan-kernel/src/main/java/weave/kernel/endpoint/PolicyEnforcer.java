package weave.kernel.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.maps.AddressRoles;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ContextOffsets;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.Drop;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.maps.HostIdentity;
import weave.kernel.endpoint.maps.MacTable;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.maps.PathTraffic;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.RuleTable;
import weave.kernel.endpoint.maps.ServiceTable;
import weave.kernel.endpoint.maps.SourceTable;
import weave.kernel.endpoint.maps.Sources;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.TablePressure;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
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
    /** The default number of entries of the connection table. */
    public static final int TABLE_SIZE = Connection.ENTRIES;

    private final String bridge;
    private final EndpointMaps maps;
    private final HostIdentity host;
    private final PortPrograms attachments;
    private final AttachedPrograms attached;
    private final SourceTable sources;
    private final ServiceTable services;
    private final MacTable macs;
    private final RuleTable rules;
    private final Optional<FlowTable> flows;
    private final CurrentPrograms programs;
    private Resolvers resolvers = Resolvers.NONE;
    private WatchedNames watched = WatchedNames.NONE;
    private int generation;
    private Epoch epoch;

    /** Is kept until the next change, as packets may still be reading it. */
    private Optional<Epoch> before = Optional.empty();

    /** The stages that the programs may omit. */
    public enum Stage {
        POLICY,
        FLOWS
    }

    private PolicyEnforcer(
            String bridge,
            EndpointMaps maps,
            HostIdentity host,
            ContextOffsets offsets,
            PortPrograms attachments) {
        this.bridge = bridge;
        this.maps = maps;
        this.host = host;
        this.sources = new SourceTable(maps);
        this.services = new ServiceTable(maps);
        this.macs = new MacTable(maps);
        this.rules = new RuleTable(maps);
        this.flows =
                maps.has(Table.FLOW_COUNTS) ? Optional.of(new FlowTable(maps)) : Optional.empty();
        this.generation = maps.inheritedGeneration();
        this.epoch = new Epoch(maps, 0, PolicyTables.NONE, List.of(), WatchedNames.NONE);
        publishNextGeneration();
        this.programs = new CurrentPrograms(maps, () -> new LoadedPrograms(maps, host, offsets));
        this.attachments = attachments;
        this.attached = new AttachedPrograms(attachments);
    }

    /**
     * Loads the programs, with the connections of a predecessor if it has left programs at any
     * port.
     *
     * @param bridge whose ports are looked at; another one's are another daemon's
     * @param stages without {@link Stage#POLICY} the programs neither verify sources nor block
     *     anything, and {@link #enforce} and {@link #sources} do not apply
     */
    public static PolicyEnforcer open(String bridge, Set<Stage> stages) {
        return open(bridge, stages, TABLE_SIZE, new ProgramKeeper());
    }

    /**
     * The same with a choice of the connection table's size. A predecessor's table of another size
     * is copied by {@link #takeOverConnections}, or kept if its connections would not fit.
     *
     * @param tableSize a power of two, at least 1,024
     * @param keeper restores the programs, and the predecessor's until they are replaced
     */
    public static PolicyEnforcer open(
            String bridge, Set<Stage> stages, int tableSize, ProgramKeeper keeper) {
        return open(bridge, stages, tableSize, keeper, ContextOffsets.REAL);
    }

    static PolicyEnforcer open(
            String bridge,
            Set<Stage> stages,
            int tableSize,
            ProgramKeeper keeper,
            ContextOffsets offsets) {
        HostIdentity host = new HostIdentity();
        PortPrograms attachments = new PortPrograms(keeper);
        EndpointMaps maps = null;
        try {
            maps =
                    EndpointMaps.open(
                            adopt(bridge, attachments),
                            stages.contains(Stage.POLICY),
                            stages.contains(Stage.FLOWS),
                            tableSize);
            return new PolicyEnforcer(bridge, maps, host, offsets, attachments);
        } catch (RuntimeException refused) {
            attachments.close();
            Optional.ofNullable(maps).ifPresent(EndpointMaps::close);
            throw refused;
        }
    }

    /** Returns the ids of the predecessor's maps. */
    private static List<Integer> adopt(String bridge, PortPrograms programs) {
        List<Link> all;
        try (Links links = new Links()) {
            all = links.all();
        }
        programs.detachFromFormerGuests(all);
        ports(all, bridge).forEach(programs::adopt);
        for (Link link : ports(all, bridge)) {
            Optional<BpfProgram> program = programs.find(link, PortPrograms.FROM_CONTAINER);
            if (program.isPresent()) {
                return ProgramAttacher.describeAndClose(program).orElseThrow().mapIds();
            }
        }
        return List.of();
    }

    /**
     * Copies the connections of a predecessor whose table has another size, and replaces all its
     * programs; otherwise does nothing. Call it once the policies and services are written, and
     * before the first {@link #guard} or {@link #guardHost}.
     */
    public synchronized void takeOverConnections() {
        Optional<BpfMap> previous = maps.previousTable();
        if (previous.isPresent()) {
            TableMigration.copy(previous.get(), maps);
            replacePrograms();
            TableMigration.copy(previous.get(), maps);
            maps.releasePreviousTable();
        }
    }

    /** Programs that read tags go first, so that no tag of this table goes unevaluated. */
    private void replacePrograms() {
        List<Link> all;
        List<LinkAddress> assigned;
        try (Links links = new Links();
                var addresses = new weave.kernel.link.Addresses()) {
            all = links.all();
            assigned = addresses.all();
        }
        List<Link> containers = new ArrayList<>();
        for (Link link : ports(all, bridge)) {
            if (attachments.has(link, PortPrograms.FROM_CONTAINER)) {
                containers.add(link);
                attachments.attach(link, PortPrograms.TO_CONTAINER, program(false));
            } else if (attachments.has(link, PortPrograms.FROM_HOST)) {
                guardHost(link);
            }
            if (link.name().equals(bridge)) {
                describeHost(link, all, assigned);
                guardInput(link);
            }
        }
        containers.forEach(this::guard);
    }

    /** Guards a container's port from now on; a predecessor's programs there are replaced. */
    public synchronized void guard(Link port) {
        attachments.attach(port, PortPrograms.FROM_CONTAINER, program(true));
        attachments.attach(port, PortPrograms.TO_CONTAINER, program(false));
        release(port);
    }

    /** Whether a port has a container's programs, of this enforcer or of its predecessor. */
    public synchronized boolean isContainerPort(Link port) {
        return attachments.isKept(port, PortPrograms.FROM_CONTAINER);
    }

    /** Likewise for the program of {@link #guardGuest}. */
    public synchronized boolean isGuestPort(Link port) {
        return attachments.isKept(port, PortPrograms.FROM_GUEST);
    }

    /**
     * Sets whether frames that arrive at a port are dropped if their source has an owner. It has no
     * effect on a container's port.
     *
     * @param isVerified must be false without {@link Stage#POLICY}
     */
    public synchronized void guardGuest(Link port, boolean isVerified) {
        if (!isVerified) {
            attachments.detach(port, PortPrograms.FROM_GUEST);
        } else if (!isContainerPort(port)) {
            attachments.attach(port, PortPrograms.FROM_GUEST, programs.of(ProgramHook.FROM_GUEST));
        }
    }

    /**
     * Turns a port into a guest's if it still has a predecessor's container programs, and these
     * verify nothing or it cannot be a container's. Call it once all known containers are guarded.
     */
    public synchronized void reclassifyAsGuest(Link port) {
        if (attachments.isInherited(port)
                && !(port.kind().equals("veth")
                        && attachments.enforcesPolicy(port, PortPrograms.FROM_CONTAINER))) {
            attachments.attach(port, PortPrograms.FROM_GUEST, programs.of(ProgramHook.FROM_GUEST));
            attachments.detach(port, PortPrograms.TO_CONTAINER);
            attachments.detach(port, PortPrograms.FROM_CONTAINER);
        }
    }

    /** Removes the programs of {@link #guardGuest} and {@link #guardHost} from a link. */
    public synchronized void release(Link link) {
        for (String name : List.of(PortPrograms.FROM_GUEST, PortPrograms.FROM_HOST)) {
            if (attachments.isKept(link, name)) {
                attachments.detach(link, name);
            }
        }
    }

    /** As {@link AttachedPrograms#copyHostProgram}, and the keeper then restores the copy. */
    public synchronized boolean inheritHostProgram(Link bridge, Link link) {
        return isContainerPort(link) || attached.copyHostProgram(bridge, link);
    }

    /**
     * Evaluates containers' packets again where they leave the bridge, after any NAT. On the bridge
     * device it also marks the host's own packets, which are foreign to the ports without that.
     *
     * @param link the bridge, or a port of it that is not a container's
     */
    public synchronized void guardHost(Link link) {
        if (!isContainerPort(link)) {
            attachments.attach(link, PortPrograms.FROM_HOST, programs.of(ProgramHook.BRIDGE_EXIT));
        }
    }

    /** Evaluates containers' packets again where they enter the host's stack, after DNAT. */
    public synchronized void guardInput(Link bridge) {
        if (maps.has(Table.SUBJECTS)) {
            attachments.attach(bridge, PortPrograms.TO_HOST, programs.of(ProgramHook.BRIDGE_INPUT));
        } else {
            attachments.detach(bridge, PortPrograms.TO_HOST);
        }
    }

    /** Writes the host's MACs and addresses, if needed. Call it when they change. */
    public synchronized void describeHost(
            Link bridge, List<Link> links, List<LinkAddress> addresses) {
        host.update(maps, bridge, links, addresses);
    }

    /**
     * Replaces the policies, at all ports at once. Connections that are no longer allowed end with
     * their next packet. After an exception the previous policies remain. The programs are replaced
     * when the first rule with a domain name appears, and when the last one goes.
     *
     * @param subjects the sides at each port, by its index
     */
    public synchronized void enforce(PolicyTables tables, Map<Integer, Sides> subjects) {
        before.ifPresent(Epoch::remove);
        before = Optional.empty();
        WatchedNames reading = watched.plusEnforced(tables.domains(), subjects);
        boolean needsDomains = tables.domains().isNeeded() || !reading.equals(WatchedNames.NONE);
        if (needsDomains) {
            programs.addDomains();
            programs.learning()
                    .ifPresent(one -> one.prepare(resolvers, subjects.keySet(), reading.ports()));
        }
        programs.replaceOutdated(attachments);
        Epoch next =
                new Epoch(
                        maps, epoch.number() + 1, tables, List.copyOf(subjects.keySet()), reading);
        try {
            next.write(tables.groups(), subjects);
        } catch (LinuxException full) {
            next.remove();
            throw full;
        }
        before = Optional.of(epoch);
        epoch = next;
        publishNextGeneration();
        if (!needsDomains) {
            programs.removeDomains(attachments);
        }
    }

    /** Sets what the next {@link #enforce} has the ports record in addition. */
    public synchronized void watch(WatchedNames names) {
        watched = names;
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

    /**
     * Sets the trusted DNS servers; only differences are written. Call it after {@link #sources}.
     */
    public synchronized void resolvers(Resolvers trusted) {
        resolvers = trusted;
        programs.learning().ifPresent(learning -> learning.trust(trusted));
    }

    /** The names under which the container at a port has resolved an address, expired ones too. */
    public synchronized List<LearnedName> learnedNames(int port, AddressPrefix address) {
        return programs.learning().map(one -> one.names(port, address)).orElse(List.of());
    }

    /** The latest name of an address, whether or not a rule matches it. */
    public synchronized Optional<LearnedName> latestName(int port, AddressPrefix address) {
        return programs.learning().flatMap(one -> one.latest(port, address));
    }

    public synchronized DomainStatus domainStatus() {
        return new DomainStatus(
                programs.unsupported(),
                programs.learning().map(LearningTables::counts).orElse(Map.of()));
    }

    /** Sets the services; only differences are written. Call it before the first {@link #guard}. */
    public synchronized void services(List<Frontend> frontends) {
        services.write(frontends);
    }

    /**
     * Limits how long new connections use the services and bypass the bridge, because nobody
     * watches the services or the netfilter rules once this process has ended or hangs. Before the
     * first call there is no limit.
     */
    public synchronized void renewLease(int seconds) {
        maps.renewLease(seconds);
    }

    /** Sets the workloads' MAC addresses, which translated connections follow. */
    public synchronized void workloadMacs(Map<AddressPrefix, Long> byAddress) {
        macs.write(byAddress);
    }

    /**
     * Sets the addresses whose connections must cross the bridge.
     *
     * @param includesOpen whether connections that already bypass it must move there
     */
    public synchronized void holdOnBridge(
            Map<AddressPrefix, AddressRoles> addresses, boolean includesOpen) {
        if (rules.write(addresses, includesOpen)) {
            publishNextGeneration();
        }
    }

    /** The most recent kinds of blocked packets; empty without policy. */
    public synchronized List<Drop> drops() {
        return maps.has(Table.DROPS) ? Counters.drops(maps.of(Table.DROPS)) : List.of();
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
        return Counters.traffic(maps.of(Table.TRAFFIC));
    }

    /**
     * Reads the whole connection table without delaying other calls. That can take 100 ms with the
     * default size, and seconds with the largest.
     *
     * @param links the host's; the entries of other ports expire
     * @param betweenParts urgent work, which runs between small parts of the table
     */
    public ConnectionCounts connections(Supplier<List<Link>> links, Runnable betweenParts) {
        return ConnectionCensus.take(
                maps.of(Table.CONNECTIONS).description().id(), links, betweenParts);
    }

    /** The number of entries that the connection table has room for. */
    public int tableSize() {
        return maps.tableSize();
    }

    public synchronized TablePressure pressure() {
        return Counters.pressure(maps);
    }

    private static List<Link> ports(List<Link> links, String bridge) {
        int index =
                links.stream()
                        .filter(link -> link.name().equals(bridge))
                        .mapToInt(Link::index)
                        .findAny()
                        .orElse(-1);
        return links.stream()
                .filter(link -> link.masterIndex() == index || link.index() == index)
                .toList();
    }

    /**
     * Removes the programs of any process from a bridge and its ports. Returns how many had one.
     */
    public static int removeAll(String bridge) {
        try (Links links = new Links();
                PortPrograms programs = new PortPrograms()) {
            List<Link> all = links.all();
            programs.detachFromFormerGuests(all);
            return (int) ports(all, bridge).stream().filter(programs::detach).count();
        }
    }

    /** The program for a direction, for tests and measurements. */
    public synchronized BpfProgram program(boolean isFromContainer) {
        return programs.of(isFromContainer ? ProgramHook.FROM_CONTAINER : ProgramHook.TO_CONTAINER);
    }

    /** The program that a datapath tail-calls to deliver a frame; see {@code PortHandover}. */
    synchronized BpfProgram pastPort() {
        return programs.of(ProgramHook.PAST_PORT);
    }

    /** Passes that program to a datapath, now and before each successor closes it. */
    public synchronized void offerPastPort(Consumer<BpfProgram> datapath) {
        programs.offerPastPort(datapath);
    }

    EndpointMaps maps() {
        return maps;
    }

    /** Closes the handles; attached programs keep running. */
    @Override
    public synchronized void close() {
        programs.close();
        attachments.close();
        flows.ifPresent(FlowTable::stop);
        maps.close();
    }
}
