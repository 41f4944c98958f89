package weave.tools.tune;

import static weave.core.tuning.Tuning.SOCKET_BUFFER_LENGTH_DEFAULT;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import weave.core.fastdp.FastMtu;
import weave.core.sleeve.SleeveLayout;
import weave.core.tuning.Tuning;
import weave.kernel.uplink.OffloadLimits;
import weave.tools.support.ShellWord;

/** Derives advice on MTUs and weaved's flags, which only the operator changes. */
final class FlagAdvisor {
    private static final int JUMBO_MTU = 9000;

    /** A smaller gain is not worth reattaching all containers. */
    private static final double MTU_GAIN_MIN = 1.04;

    private final Machine machine;
    private final List<Route> routes;
    private final List<Nic> nics;
    private final DaemonFacts daemon;
    private final List<Advice> advice = new ArrayList<>();

    private FlagAdvisor(Machine machine, List<Route> routes, List<Nic> nics, DaemonFacts daemon) {
        this.machine = machine;
        this.routes = routes;
        this.nics = nics;
        this.daemon = daemon;
    }

    /** There is at least one route and one NIC. */
    static List<Advice> advise(
            HostAccess host,
            Machine machine,
            List<Route> routes,
            List<PathMtu> pathMtus,
            List<Nic> nics,
            DaemonFacts daemon) {
        FlagAdvisor advisor = new FlagAdvisor(machine, routes, nics, daemon);
        advisor.overlayMtu();
        advisor.jumboFrames();
        advisor.directRouting();
        advisor.bigTcp();
        if (daemon.userSpace()) {
            advisor.userSpace();
            advisor.threads();
        }
        return advisor.advice;
    }

    private int largestMtu(Route route) {
        boolean isIpv6 = route.usesIpv6();
        if (daemon.datapath().equals("sleeve") || daemon.datapath().equals("xdp")) {
            return SleeveLayout.largestMtu(route.mtu(), daemon.encrypted(), isIpv6);
        }
        // Without a daemon it is unknown whether there will be a password.
        return FastMtu.largest(route.mtu(), daemon.encrypted() || !daemon.runs(), isIpv6);
    }

    private void overlayMtu() {
        Route narrowest =
                routes.stream().min(Comparator.comparingInt(this::largestMtu)).orElseThrow();
        int largest = largestMtu(narrowest);
        String finding =
                "the path MTU %s is %d, and the overlay's MTU is %d"
                        .formatted(
                                narrowest.peer().isEmpty()
                                        ? "of " + narrowest.device()
                                        : "to " + narrowest.peer(),
                                narrowest.mtu(),
                                daemon.mtu());
        String steps = ". Set it on every host, then reattach the containers";
        if (largest < daemon.mtu()) {
            String reason = "full packets do not fit, so they need sleeve or fragments";
            advice.add(Advice.flags(Topic.MTU, finding, reason + steps, "--mtu=" + largest));
        } else if (largest >= daemon.mtu() * MTU_GAIN_MIN) {
            String reason = "fewer, longer packets cost less, if all paths in the mesh carry them";
            advice.add(Advice.flags(Topic.MTU, finding, reason + steps, "--mtu=" + largest));
        }
    }

    private void jumboFrames() {
        if (nics.stream().allMatch(nic -> nic.hardware() && nic.mtuMax() >= JUMBO_MTU)
                && nics.stream().anyMatch(nic -> nic.mtu() < JUMBO_MTU - 100)) {
            List<String> devices = new ArrayList<>(nics.stream().map(Nic::name).toList());
            routes.forEach(route -> devices.add(route.device()));
            advice.add(
                    new Advice(
                            Topic.MTU,
                            nics.getFirst().name() + " supports jumbo frames",
                            "they need a sixth of the packets, but only if every switch and host"
                                    + " on the path carries them. Then raise --mtu too",
                            devices.stream()
                                    .distinct()
                                    .map(name ->
                                            "ip link set dev %s mtu %d"
                                                    .formatted(ShellWord.of(name), JUMBO_MTU))
                                    .toList(),
                            List.of(),
                            List.of(),
                            false,
                            ""));
        }
    }

    private void directRouting() {
        boolean isOnLink =
                routes.stream()
                        .anyMatch(route ->
                                !route.peer().isEmpty()
                                        && route.gateway().isEmpty()
                                        && !route.usesIpv6());
        if (daemon.runs() ? daemon.directPossible() : isOnLink) {
            advice.add(
                    Advice.flags(
                            Topic.FLAGS,
                            "a peer is on the same subnet",
                            "unencrypted traffic to it needs no encapsulation; read the limits in"
                                    + " docs/operating/datapaths.md",
                            "--direct-routing"));
        }
    }

    private void bigTcp() {
        if (machine.hasKernel(6, 3)
                && !daemon.userSpace()
                && !daemon.encrypted()
                && nics.stream().allMatch(nic -> nic.tsoMax() > OffloadLimits.LEGACY)
                && nics.stream().anyMatch(nic -> nic.gsoMax() <= OffloadLimits.LEGACY)) {
            advice.add(
                    Advice.flags(
                            Topic.FLAGS,
                            nics.getFirst().name() + " supports BIG TCP, which is off",
                            "GSO packets above 64 KB cost less CPU per byte, without encryption"
                                    + (machine.hasKernel(7, 3)
                                            ? ""
                                            : "; before Linux 7.3 only with direct routing"),
                            "--big-tcp=on"));
        }
    }

    private void userSpace() {
        if (daemon.setting("Offloads").equals("off")) {
            advice.add(
                    Advice.flags(
                            Topic.OFFLOADS,
                            "weaved runs with --offloads=off",
                            "it then handles every packet separately",
                            "--offloads=on"));
        }
        long buffers = daemon.number("SocketBuffers", SOCKET_BUFFER_LENGTH_DEFAULT);
        if (buffers < SOCKET_BUFFER_LENGTH_DEFAULT) {
            advice.add(
                    Advice.flags(
                            Topic.BUFFERS,
                            "weaved's socket buffers hold " + buffers + " bytes",
                            "TCP bursts overflow them, and are retransmitted",
                            "--socket-buffers=" + SOCKET_BUFFER_LENGTH_DEFAULT));
        }
        if (!daemon.datapath().equals("xdp")
                && nics.stream().allMatch(nic -> nic.zeroCopy().equals(Nic.YES))) {
            advice.add(
                    Advice.flags(
                            Topic.FLAGS,
                            "traffic passes through weaved, and the driver has AF_XDP zero copy",
                            "AF_XDP skips the kernel's network stack, but loses its segmentation"
                                    + " offloads: compare first with weave-bench hosts",
                            "--datapath=xdp",
                            "--uplink=" + routes.getFirst().device()));
        }
    }

    private void threads() {
        Nic nic = nics.getFirst();
        List<Integer> cores = CpuPlan.of(machine, nic, daemon).dataplane();
        int queues = Tuning.queuesSuited(machine.cpus().size());
        if (!cores.isEmpty() && daemon.setting("CPUs").contains("any")) {
            advice.add(
                    Advice.flags(
                            Topic.FLAGS,
                            "the dataplane threads may run on any CPU",
                            "these cores are near %s and free of its interrupts. Keep other work"
                                            .formatted(nic.name())
                                    + " off them, or pinning costs throughput",
                            "--queues=" + cores.size() / 2,
                            "--threads=dedicated",
                            "--cpus=" + CpuList.format(cores)));
        } else if (cores.isEmpty() && daemon.number("Queues", queues) < queues) {
            advice.add(
                    Advice.flags(
                            Topic.FLAGS,
                            "weaved has %s queues on %d CPUs"
                                    .formatted(daemon.setting("Queues"), machine.cpus().size()),
                            "more queues forward and encrypt more flows in parallel",
                            "--queues=" + queues));
        }
    }
}
