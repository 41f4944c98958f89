package weave.kernel.vxlan.device;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.attach.ProgramSlot;
import weave.kernel.attach.ProgramSlot.Role;
import weave.kernel.endpoint.AttachedPrograms;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.tc.Filter;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.program.DatapathPrograms;
import weave.kernel.vxlan.program.GuardCall;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.BpfProgramDescription;

/** The network devices of the datapath and the BPF programs on them. Used by one thread. */
public final class Devices implements AutoCloseable {
    private static final String NAME_PREFIX = "weave on ";

    /** The priority of our filters. */
    static final int PRIORITY = 6784;

    private static final int HANDLE = 1;

    static final String FROM_BRIDGE = "weave_bridge";
    private static final String INBOUND = "weave_in";
    private static final String DELIVERY = "weave_deliver";
    private static final String STAND_IN = "weave_stand_in";

    private static final String VXLAN = "vxlan";
    private static final String VXLAN_PREFIX = "vxlan-";
    private static final Pattern DEVICE_NAME = Pattern.compile(VXLAN_PREFIX + "([0-9]{1,5})");
    private static final String PLAIN_SUFFIX = "-in";
    private static final String STAND_IN_SUFFIX = "-br";
    private static final String STAND_IN_END_SUFFIX = "-end";

    /**
     * The MTU that VXLAN devices made by hand have. It is so large that only the underlay's MTU
     * matters.
     */
    public static final int VXLAN_MTU = 65_485;

    private final Links links = new Links();
    private final ProgramAttacher attacher;
    private final AttachedPrograms endpoints = new AttachedPrograms();
    private final Map<Integer, BpfProgram> inbound = new HashMap<>();
    private final GuestPrograms guests;
    private final String filterName;
    private final DatapathMaps maps;
    private final DatapathPrograms programs;
    private final TapBypass tap = new TapBypass();
    private final BpfProgram fromPort;
    private final BpfProgram fromBridge;
    private final BpfProgram delivery;
    private final int udpPort;

    /** {@code null} before {@link #prepareSteering}, and if the kernel refuses the program. */
    private BpfProgram steering;

    /**
     * @param bridge the bridge whose datapath it is: the devices of other daemons are left alone
     * @param udpPort the port on which we receive VXLAN
     */
    public Devices(String bridge, int udpPort, DatapathMaps maps, ProgramKeeper keeper) {
        attacher = new ProgramAttacher(keeper);
        filterName = NAME_PREFIX + bridge;
        guests = new GuestPrograms(attacher, filterName);
        String guestName = GuestPrograms.programName(filterName);
        this.udpPort = udpPort;
        this.maps = maps;
        programs = new DatapathPrograms(maps);
        fromPort = load(guestName, programs.fromPort(tap.calls()));
        fromBridge = load(FROM_BRIDGE, programs.fromBridge());
        delivery = load(DELIVERY, programs.delivery());
    }

    /**
     * Returns the device for VXLAN on a UDP port, which is up and has its program. Makes it if need
     * be.
     *
     * @throws LinuxException if the kernel refuses, for example because the port is taken
     */
    public Link vxlan(int udpPort, long mac) {
        String name = name(udpPort);
        Link device =
                links.byName(name)
                        .orElseGet(() -> links.createVxlan(name, mac, VXLAN_MTU, udpPort));
        if (!device.kind().equals(VXLAN)) {
            throw new LinuxException(
                    "use " + name, Errno.EEXIST, "an unrelated interface has that name");
        }
        BpfProgram program =
                inbound.computeIfAbsent(udpPort, port -> load(INBOUND, programs.inbound(port)));
        attach(device, INBOUND, program);
        if (!device.isUp()) {
            links.setUp(device);
        }
        return device;
    }

    /**
     * Loads the {@code SteeringProgram}.
     *
     * @throws LinuxException if the kernel is too old for it; everything else works without it
     */
    public void prepareSteering() {
        if (steering == null) {
            steering = load(GuestPrograms.programName(filterName), programs.steering(udpPort));
        }
    }

    /** Adds the {@code SenderCheck} to the attached programs of a running datapath. */
    public void verifySenders(VxlanConfig config) {
        maps.addAdmitted();
        inbound.values().forEach(BpfProgram::close);
        inbound.clear();
        if (steering != null) {
            steering.close();
            steering = null;
            prepareSteering();
        }
        replaceReceivingPrograms(config);
    }

    /**
     * Replaces a predecessor's programs on the devices for other UDP ports and on uplinks. They
     * would go on accepting its senders, or any sender, until a neighbour needs that link.
     */
    public void replaceReceivingPrograms(VxlanConfig config) {
        int bridge = links.byName(config.bridge()).map(Link::index).orElse(-1);
        for (Link link : links.all()) {
            Matcher device = DEVICE_NAME.matcher(link.name());
            if (device.matches() && mapsOf(attacher, link, filterName).isPresent()) {
                vxlan(Integer.parseInt(device.group(1)), config.self());
            } else if (link.masterIndex() != bridge
                    && !link.name().equals(config.bridgeTap())
                    && guests.isAttached(link, udpPort)) {
                if (steering == null) {
                    guests.detach(link, udpPort);
                } else {
                    attachUplink(link);
                }
            }
        }
    }

    /** The ids of the maps of the program that a bridge's daemon has left on a VXLAN device. */
    private static Optional<List<Integer>> mapsOf(
            ProgramAttacher attacher, Link device, String filterName) {
        return programOf(attacher, device, INBOUND, filterName).map(found -> found.mapIds());
    }

    /** Compares the name: without TCX, a foreign port has its bypass program in the same slot. */
    private static Optional<BpfProgramDescription> programOf(
            ProgramAttacher attacher, Link device, String name, String filterName) {
        Optional<BpfProgram> program = attacher.findFilter(device, slot(name, filterName));
        return ProgramAttacher.describeAndClose(program).filter(found -> found.name().equals(name));
    }

    /** Kind and name prove nothing, as an operator's port or uplink may have the same. */
    private static boolean isOwn(ProgramAttacher attacher, Link link, String filterName) {
        return (link.kind().equals(VXLAN) || isStandIn(link))
                && Stream.of(INBOUND, DELIVERY, STAND_IN)
                        .anyMatch(name -> programOf(attacher, link, name, filterName).isPresent());
    }

    /** Looks up the plain device, which gets the packets that are steered. */
    public Optional<Link> plain() {
        return links.byName(plainName(udpPort)).filter(link -> link.kind().equals(VXLAN));
    }

    /**
     * Makes the plain device.
     *
     * @param port a UDP port on which nobody else receives
     */
    public void makePlain(int port, long mac) {
        Link device =
                links.createPlainVxlan(
                        plainName(udpPort), mac, VXLAN_MTU, DatapathPrograms.PLAIN_ID, port);
        try {
            attachPlain(device);
            links.setUp(device);
        } catch (LinuxException refused) {
            links.delete(device);
            throw refused;
        }
    }

    /** Attaches the {@code DeliveryProgram} to the plain device. */
    public void attachPlain(Link device) {
        attach(device, DELIVERY, delivery);
    }

    /** Attaches the {@code SteeringProgram} to a link by which VXLAN arrives. */
    public void attachUplink(Link uplink) {
        // Several daemons of a host may have the same uplink: the UDP port tells their filters
        // apart.
        guests.attach(uplink, udpPort, steering);
    }

    /** Whether the {@code SteeringProgram} is kept on a link. */
    public boolean isUplink(Link link) {
        return guests.isKept(link, udpPort);
    }

    /** The name of the device for VXLAN on a UDP port. */
    static String name(int udpPort) {
        return VXLAN_PREFIX + udpPort;
    }

    /** The UDP port of the VXLAN device with an interface index; our own if that is gone. */
    public int portOf(int device) {
        Matcher name = DEVICE_NAME.matcher(links.byIndex(device).map(Link::name).orElse(""));
        return name.matches() ? Integer.parseInt(name.group(1)) : udpPort;
    }

    /** The name of the plain device that packets for that port are steered to. */
    public static String plainName(int udpPort) {
        return name(udpPort) + PLAIN_SUFFIX;
    }

    /** The name of the port of the {@link StandIn}. */
    static String standInName(int udpPort) {
        return name(udpPort) + STAND_IN_SUFFIX;
    }

    /** The name of that port's other end. */
    static String standInEnd(int udpPort) {
        return name(udpPort) + STAND_IN_END_SUFFIX;
    }

    /** The containers' ports, which get the {@code OutboundProgram}. */
    public PortHooks ports() {
        return new PortHooks(links, attacher, guests, endpoints, fromPort);
    }

    /** The bypass for the frames that are left to user space; idle until {@link #attachTap}. */
    public TapBypass tap() {
        return tap;
    }

    /**
     * Starts the {@link TapBypass} where the kernel has TCX.
     *
     * @throws LinuxException if the kernel refuses; everything else works without it
     */
    public void attachTap(Link bridgeTap) {
        if (Bpf.hasTcx()) {
            tap.attach(bridgeTap, guests, guard());
        }
    }

    /** The name of the tc filters of a bridge's daemon. */
    static String filterName(String bridge) {
        return NAME_PREFIX + bridge;
    }

    /**
     * Attaches the {@code OutboundProgram} to the bridge's TAP, by which frames leave the bridge,
     * so that it sees them before user space does.
     */
    public void attachBridgePort(Link port) {
        attach(port, FROM_BRIDGE, fromBridge);
    }

    /** Attaches it to the {@link StandIn}, behind the endpoint program that the bridge has. */
    void attachStandIn(Link port, Link bridge) {
        endpoints.copyHostProgram(bridge, port);
        try (BpfProgram program = load(STAND_IN, programs.standIn())) {
            attach(port, STAND_IN, program);
        }
    }

    /** The tail call that frames for containers with the endpoint programs take. */
    public GuardCall guard() {
        return programs.guard();
    }

    /** Has the programs know from now on that a daemon runs. */
    public void begin() {
        programs.begin();
    }

    public Links links() {
        return links;
    }

    public Link require(String name) {
        return links.byName(name)
                .orElseThrow(() -> new LinuxException("look up " + name, Errno.ENODEV));
    }

    /** Returns the ids of the maps of the program that a predecessor has left on a VXLAN device. */
    public static Optional<List<Integer>> mapsLeft(String bridge) {
        try (Links links = new Links();
                ProgramAttacher attacher = new ProgramAttacher()) {
            return links.all().stream()
                    .filter(link -> link.kind().equals(VXLAN))
                    .flatMap(link -> mapsOf(attacher, link, filterName(bridge)).stream())
                    .findFirst();
        }
    }

    /**
     * Removes everything that any process has left for a bridge: programs, its own VXLAN devices
     * and the stand-in. The idle programs of a {@link SleeveBypass} stay. Returns how many links
     * had a program.
     */
    public static int removeAll(String bridge) {
        try (Links links = new Links();
                ProgramAttacher attacher = new ProgramAttacher()) {
            GuestPrograms guests = new GuestPrograms(attacher, filterName(bridge));
            List<Link> all = links.all();
            List<Link> own =
                    all.stream().filter(link -> isOwn(attacher, link, filterName(bridge))).toList();
            List<Link> had = detachAll(guests, all);
            // A TAP that is handed over may have its program at TCX.
            had.forEach(link -> attacher.detach(link, slot(FROM_BRIDGE, filterName(bridge))));
            // All programs go first: as soon as a device is deleted, somebody else may get its
            // port.
            own.forEach(links::delete);
            return had.size();
        }
    }

    /** Returns the links that had a program. */
    private static List<Link> detachAll(GuestPrograms guests, List<Link> links) {
        try {
            return links.stream()
                    .filter(link -> !guests.hasTapCallOnly(link))
                    .filter(link -> guests.detach(link, HANDLE))
                    .toList();
        } catch (LinuxException refused) {
            // A kernel without BPF has never run the datapath. If its devices exist, only this
            // process lacks the system call, and the programs may still forward.
            if (refused.errno() == Errno.ENOSYS
                    && links.stream().noneMatch(link -> link.name().startsWith(VXLAN_PREFIX))) {
                return List.of();
            }
            throw refused;
        }
    }

    static boolean isStandIn(Link link) {
        return link.name().startsWith(VXLAN_PREFIX) && link.name().endsWith(STAND_IN_SUFFIX);
    }

    /** Removes the filters with our name from a link. Returns whether there were any. */
    static boolean removeFilters(TrafficControl control, Link link, String name) {
        if (!control.hasClsact(link)) {
            return false;
        }
        boolean had = false;
        for (Hook hook : Hook.values()) {
            for (Filter filter : control.filters(link, hook)) {
                had |=
                        filter.name().equals(name)
                                && control.removeFilter(
                                        link, hook, filter.priority(), filter.handle(), name);
            }
        }
        if (had) {
            control.removeUnusedClsact(link);
        }
        return had;
    }

    private void attach(Link link, String name, BpfProgram program) {
        attacher.attach(link, slot(name, filterName), program);
    }

    private static ProgramSlot slot(String name, String filterName) {
        Role role = name.equals(FROM_BRIDGE) ? Role.TAP : Role.DEVICE;
        Hook hook = name.equals(FROM_BRIDGE) || name.equals(STAND_IN) ? Hook.EGRESS : Hook.INGRESS;
        return new ProgramSlot(role, hook, name, filterName, PRIORITY, HANDLE);
    }

    private static BpfProgram load(String name, BpfCode code) {
        return BpfProgram.load(name, BpfConstants.BPF_PROG_TYPE_SCHED_CLS, code);
    }

    /** Closes the handles. Devices and attached programs stay in the kernel. */
    @Override
    public void close() {
        inbound.values().forEach(BpfProgram::close);
        fromPort.close();
        delivery.close();
        if (steering != null) {
            steering.close();
        }
        fromBridge.close();
        programs.close();
        tap.close();
        endpoints.close();
        attacher.close();
        links.close();
    }
}
