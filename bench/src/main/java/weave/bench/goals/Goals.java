package weave.bench.goals;

import static weave.bench.goals.Wanted.BOXES;
import static weave.bench.goals.Wanted.FAST;
import static weave.bench.goals.Wanted.FAST_IPV6;
import static weave.bench.goals.Wanted.FAST_NODE;
import static weave.bench.goals.Wanted.KUBE_PROXY;
import static weave.bench.goals.Wanted.LIMITED;
import static weave.bench.goals.Wanted.LIMITED_ONE_LANE;
import static weave.bench.goals.Wanted.LINK_NODE;
import static weave.bench.goals.Wanted.MANY_SERVICES;
import static weave.bench.goals.Wanted.ONE_LANE;
import static weave.bench.goals.Wanted.ONE_SERVICE;
import static weave.bench.goals.Wanted.OVS;
import static weave.bench.goals.Wanted.PLAIN;
import static weave.bench.goals.Wanted.PLAIN_IPV6;
import static weave.bench.goals.Wanted.ROUTED;
import static weave.bench.goals.Wanted.ROUTED_NODE;
import static weave.bench.goals.Wanted.SEALED;
import static weave.bench.goals.Wanted.VXLAN_NODE;
import static weave.bench.goals.Wanted.WITHOUT_FLOWS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import weave.bench.carrier.BigTcp;
import weave.bench.carrier.CPump;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Fastd;
import weave.bench.carrier.KernelVxlan;
import weave.bench.carrier.OpenVswitch;
import weave.bench.carrier.RawVeth;
import weave.bench.carrier.References;
import weave.bench.carrier.TunedLink;
import weave.bench.carrier.Weaved;
import weave.bench.carrier.WireguardGo;
import weave.bench.compare.Comparison;
import weave.bench.compare.Figure;
import weave.bench.compare.Outcome;
import weave.bench.compare.Plan;
import weave.bench.compare.Schedule;
import weave.bench.failover.Failover;
import weave.bench.kubernetes.BypassingWeaved;
import weave.bench.kubernetes.ClusterWeaved;
import weave.bench.kubernetes.KubeProxyVxlan;
import weave.bench.kubernetes.NodeProfile;
import weave.bench.kubernetes.Services;
import weave.bench.lab.BenchException;
import weave.bench.macs.MacRace;
import weave.bench.policy.TieredWeaved;
import weave.bench.traffic.HeapProbe;
import weave.bench.traffic.Probe;
import weave.bench.traffic.ServiceProbe;
import weave.bench.traffic.TcpProbe;
import weave.bench.xdp.XdpRace;
import weave.core.udp.SocketFamily;
import weave.linux.LinuxException;

/**
 * Measures goals in shuffled rounds between set-ups that all stay up. Each carrier is measured only
 * as far as a selected goal needs it.
 */
public final class Goals {
    private static final String KERNEL = "--datapath=vxlan";
    private static final String SLEEVE = "--datapath=sleeve";
    private static final List<Integer> UDP_LENGTHS = List.of(64);
    private static final int LANE_STREAMS = 16;
    private static final int SERVICES = 5000;
    private static final int MACS = 10_000;
    private static final int MAC_WARMUP_ROUNDS = 3;
    private static final double XDP_SECONDS = 1;
    private static final int UNDERLAY_MTU = 1500;

    /**
     * The results.
     *
     * @param goals the goals in the order of the table
     * @param outcome everything that was measured for them
     */
    public record Report(List<GoalResult> goals, Outcome outcome) {}

    private final Selection selection;
    private final Plan plan;
    private final String program;
    private final List<String> flags;
    private final double memorySeconds;
    private final List<Carrier> ours = new ArrayList<>();
    private final List<Carrier> references = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /**
     * @param program the path of weaved
     * @param flags flags for all its daemons, beyond the necessary ones
     * @param rounds the number of rounds, at least 6 for an interval that means something
     * @param warmsUp whether the JIT compilers get time before anything counts
     * @param seconds how long one measurement of traffic takes
     * @param memorySeconds how long one measurement in memory takes
     */
    public Goals(
            Selection selection,
            String program,
            List<String> flags,
            int rounds,
            boolean warmsUp,
            int seconds,
            double memorySeconds) {
        plan =
                new Plan(
                        rounds,
                        warmsUp ? 1 : 0,
                        warmsUp && selection.needsWarmUp() ? Plan.WARMUP_SECONDS : 0,
                        seconds,
                        Plan.MEASURES,
                        UDP_LENGTHS,
                        UNDERLAY_MTU,
                        0);
        this.selection = selection;
        this.memorySeconds = memorySeconds;
        this.program = program;
        this.flags = flags;
        String password = "--password=wh4tever";
        // SEALED has whichever cipher two daemons negotiate by default.
        List<String> oneLane = with(flags, SLEEVE, password, "--lanes=off");
        List<String> kernelFlags = with(flags, KERNEL, "--mtu=1450");
        Stream.of(
                        new Weaved(PLAIN, program, with(flags, SLEEVE)),
                        new Weaved(SEALED, program, with(flags, SLEEVE, password)),
                        new Weaved(
                                BOXES,
                                program,
                                with(flags, SLEEVE, password, "--frame-cipher=secretbox")),
                        new Weaved(ONE_LANE, program, oneLane),
                        Weaved.fast(FAST, program, kernelFlags),
                        Weaved.fast(WITHOUT_FLOWS, program, with(kernelFlags, "--flows=false")),
                        Weaved.direct(ROUTED, program, with(flags, KERNEL)))
                .filter(this::isNeeded)
                .forEach(ours::add);
        Stream.of(
                        new KernelVxlan(),
                        new RawVeth(),
                        new CPump(),
                        new OpenVswitch(true),
                        new WireguardGo(),
                        Fastd.encrypted())
                .filter(this::isNeeded)
                .forEach(reference -> addIfInstalled(reference, references));
        Stream.of(
                        new Weaved(LIMITED, program, with(flags, SLEEVE, password)),
                        new Weaved(LIMITED_ONE_LANE, program, oneLane))
                .filter(this::isNeeded)
                .forEach(weaved -> addIfInstalled(TunedLink.limited(weaved), ours));
        addNodes(kernelFlags);
        addIpv6();
        addNeeded(DefaultsGoals.ours(program, flags), ours);
        addNeeded(DefaultsGoals.references(), references);
        addNode(DefaultsGoals.ourNode(program, flags), ours);
        addNode(DefaultsGoals.referenceNode(), references);
        addNeeded(TieredWeaved.ours(program, kernelFlags), ours);
        addNeeded(TieredWeaved.references(program, kernelFlags), references);
    }

    private void addBigTcp() {
        if (Collections.disjoint(selection.goals(), BigTcpGoals.GOALS)) {
            return;
        }
        if (!BigTcp.isSupported()) {
            notes.add("BIG TCP: this kernel's VXLAN lacks it (Linux 7.3)");
            return;
        }
        List<String> routed = with(flags, KERNEL, BigTcp.FLAG);
        List<String> tunnelled = with(routed, "--mtu=1450");
        addNeeded(BigTcpGoals.VXLAN.ours(name -> Weaved.fast(name, program, tunnelled)), ours);
        addNeeded(BigTcpGoals.VXLAN.references(), references);
        addNeeded(BigTcpGoals.DIRECT.ours(name -> Weaved.direct(name, program, routed)), ours);
        addNeeded(BigTcpGoals.DIRECT.references(), references);
        for (Carrier own : BigTcpGoals.NODE.ours(name -> Weaved.fast(name, program, tunnelled))) {
            addNode(new BypassingWeaved(new NodeProfile(own)), ours);
        }
        BigTcpGoals.NODE.references().forEach(one -> addNode(new NodeProfile(one), references));
    }

    private void addNeeded(List<Carrier> carriers, List<Carrier> into) {
        carriers.stream().filter(this::isNeeded).forEach(one -> addIfInstalled(one, into));
    }

    private void addIpv6() {
        boolean isSupported = SocketFamily.of(null).hasIpv6();
        // As with IPv4, the kernel datapath has the largest MTU that the underlay carries.
        for (Weaved weaved :
                List.of(
                        Weaved.fast(FAST_IPV6, program, with(flags, KERNEL, "--mtu=1430")),
                        new Weaved(PLAIN_IPV6, program, with(flags, SLEEVE)))) {
            if (isNeeded(weaved) && isSupported) {
                ours.add(weaved.overIpv6());
            } else if (isNeeded(weaved)) {
                notes.add(weaved.name() + ": the kernel has no IPv6");
            }
        }
    }

    /** Adds the carriers whose hosts are Kubernetes nodes. */
    private void addNodes(List<String> kernelFlags) {
        Services many = Services.of(SERVICES);
        Stream.of(
                        new NodeProfile(Weaved.fast(FAST_NODE, program, kernelFlags)),
                        new NodeProfile(Weaved.direct(ROUTED_NODE, program, with(flags, KERNEL))),
                        new ClusterWeaved(MANY_SERVICES, program, kernelFlags, many),
                        new ClusterWeaved(ONE_SERVICE, program, kernelFlags, Services.single()))
                .forEach(weaved -> addNode(new BypassingWeaved(weaved), ours));
        addNode(new NodeProfile(VXLAN_NODE, new KernelVxlan()), references);
        addNode(new NodeProfile(LINK_NODE, new RawVeth()), references);
        addNode(new KubeProxyVxlan(KUBE_PROXY, many), references);
    }

    private void addNode(Carrier carrier, List<Carrier> into) {
        if (!isNeeded(carrier)) {
            return;
        }
        if (NodeProfile.isSupported()) {
            addIfInstalled(carrier, into);
        } else {
            notes.add(carrier.name() + ": the kernel module br_netfilter is not loaded");
        }
    }

    private boolean isNeeded(Carrier carrier) {
        return selection.needsCarrier(carrier.name());
    }

    private static List<String> with(List<String> flags, String... further) {
        List<String> all = new ArrayList<>(flags);
        all.addAll(List.of(further));
        return all;
    }

    private void addIfInstalled(Carrier carrier, List<Carrier> into) {
        List<String> missing = References.missing(carrier);
        if (missing.isEmpty()) {
            into.add(carrier);
        } else {
            notes.add(carrier.name() + ": not installed: " + String.join(" ", missing));
        }
    }

    public Plan plan() {
        return plan;
    }

    /** Measures the selected goals. */
    public Report run(Consumer<String> progress) {
        // Not in the constructor: the kernel's probe needs root.
        addBigTcp();
        notes.forEach(progress);
        Outcome measured = new Comparison(plan, ours, references, new Takers(), progress).run();
        notes.addAll(measured.notes());
        List<Figure> further = new ArrayList<>();
        consider(Selection.FAILOVER, () -> further.addAll(failover(progress)), progress);
        consider(Selection.MACS, () -> further.addAll(macs(progress)), progress);
        consider(Selection.XDP, () -> further.addAll(xdp(progress)), progress);
        Outcome outcome = measured.withFigures(further).withNotes(List.copyOf(notes));
        return new Report(results(selection, outcome), outcome);
    }

    /** Makes a measurement that a goal needs. If it fails, the others still count. */
    private void consider(String what, Runnable measurement, Consumer<String> progress) {
        if (!selection.needs(what)) {
            return;
        }
        try {
            measurement.run();
        } catch (BenchException | LinuxException e) {
            String note = "not measured: " + what + ": " + e.getMessage();
            notes.add(note);
            progress.accept(note);
        }
    }

    private List<Figure> failover(Consumer<String> progress) {
        return Failover.run(FAST, program, with(flags, KERNEL), plan.rounds(), progress).figures();
    }

    private List<Figure> macs(Consumer<String> progress) {
        return MacRace.run(MACS, MAC_WARMUP_ROUNDS, plan.rounds(), progress).figures();
    }

    private List<Figure> xdp(Consumer<String> progress) {
        int warmup = plan.warmupRounds() == 0 ? 0 : XdpRace.Plan.WARMUP_ROUNDS;
        double seconds = Math.min(XDP_SECONDS, memorySeconds);
        return XdpRace.run(XdpRace.Plan.onVeth(seconds, warmup, plan.rounds()), progress).figures();
    }

    /** Returns a result for each goal, in their order. */
    static List<GoalResult> results(Selection selection, Outcome outcome) {
        return selection.goals().stream()
                .map(goal -> GoalResult.of(goal, goal.formula().values(outcome)))
                .toList();
    }

    private final class Takers implements Schedule {
        @Override
        public boolean includes(String carrier, String probe) {
            return selection.needs(probe, carrier);
        }

        @Override
        public boolean mayPollWhenIdle(String carrier) {
            // Further flags, such as --idle=spin, may keep our daemons polling.
            return carrier.equals(OVS) || !flags.isEmpty();
        }

        @Override
        public List<Probe> furtherProbes() {
            return List.of(
                    new TcpProbe(LANE_STREAMS, plan.seconds()),
                    new ServiceProbe(Duration.ofSeconds(plan.seconds())),
                    new HeapProbe(plan.seconds()),
                    new EngineProbe(memorySeconds),
                    new CipherProbe(UNDERLAY_MTU, memorySeconds));
        }
    }
}
