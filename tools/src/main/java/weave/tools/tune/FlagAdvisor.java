package weave.tools.tune;

import static weave.core.tuning.Tuning.SOCKET_BUFFER_LENGTH_DEFAULT;

import java.util.ArrayList;
import java.util.List;
import weave.core.tuning.Tuning;
import weave.kernel.uplink.OffloadLimits;

/** Derives advice on weaved's flags, which only the operator changes. */
final class FlagAdvisor {
    private final HostAccess host;
    private final Machine machine;
    private final List<Route> routes;
    private final List<Nic> nics;
    private final DaemonFacts daemon;
    private final List<Advice> advice = new ArrayList<>();

    private FlagAdvisor(
            HostAccess host,
            Machine machine,
            List<Route> routes,
            List<Nic> nics,
            DaemonFacts daemon) {
        this.host = host;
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
            List<Nic> nics,
            DaemonFacts daemon) {
        FlagAdvisor advisor = new FlagAdvisor(host, machine, routes, nics, daemon);
        advisor.directRouting();
        advisor.bigTcp();
        if (daemon.userSpace()) {
            advisor.userSpace();
            advisor.threads();
        }
        return advisor.advice;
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
        if (daemon.userSpace()
                || daemon.encrypted()
                || nics.stream().anyMatch(nic -> nic.tsoMax() <= OffloadLimits.LEGACY)
                || nics.stream().allMatch(nic -> nic.gsoMax() > OffloadLimits.LEGACY)) {
            return;
        }
        BigTcpScope scope = host.bigTcp().get();
        String limit =
                switch (scope) {
                    case ROUTED -> "; on this kernel only with direct routing";
                    case AT_LEAST_ROUTED -> "; possibly only with direct routing";
                    case NONE, ROUTED_AND_VXLAN -> "";
                };
        if (scope != BigTcpScope.NONE) {
            advice.add(
                    Advice.flags(
                            Topic.FLAGS,
                            nics.getFirst().name() + " supports BIG TCP, which is off",
                            "GSO packets above 64 KB cost less CPU per byte, without encryption"
                                    + limit,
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
                && nics.stream().allMatch(nic -> nic.mtu() <= ZeroCopyLimit.mtu(host, nic))) {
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
