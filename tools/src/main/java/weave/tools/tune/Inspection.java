package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.tools.support.HostException;

/**
 * A host's facts and the advice that follows from them; the JSON of {@code weave tune}.
 *
 * @param routes each next hop to the peers; without any, the default routes
 * @param pathMtus what the paths to the peers were measured to carry
 * @param nics the NICs below the routes' interfaces
 * @param devices the software devices from those interfaces down to the NICs, lowest first
 */
public record Inspection(
        Machine machine,
        List<Route> routes,
        List<PathMtu> pathMtus,
        List<Nic> nics,
        List<SoftwareDevice> devices,
        DaemonFacts daemon,
        List<Advice> advice,
        List<String> notes) {
    /** Peers of a large mesh beyond these rarely have other routes. */
    private static final int PEERS_MAX = 32;

    /**
     * Inspects a host.
     *
     * @param peers IP addresses; if empty, the daemon's neighbours
     * @param device the interface; if empty, those that route to the peers
     * @throws HostException if there is no such interface
     */
    public static Inspection of(
            HostAccess host, DaemonFacts daemon, List<String> peers, Optional<String> device) {
        Machine machine = Machine.read(host);
        List<Route> routes = routes(host, peers.isEmpty() ? daemon.peers() : peers, device);
        UplinkStack stack = UplinkStack.of(host, routes);
        List<Nic> nics = stack.nics();
        List<Advice> advice = new ArrayList<>(BalanceAdvisor.advise(host, routes, stack.devices()));
        advice.addAll(OffloadAdvisor.advise(host, stack));
        advice.addAll(hardwareAdvice(host, machine, stack, daemon));
        advice.addAll(MachineAdvisor.advise(host, machine, nics, daemon));
        List<PathMtu> pathMtus = PathMtu.of(host, routes, daemon);
        advice.addAll(MtuAdvisor.advise(host, routes, pathMtus, stack, daemon));
        advice.addAll(FlagAdvisor.advise(host, machine, routes, nics, daemon));
        Managers managers = Managers.read(host);
        advice.replaceAll(one -> obstacle(one, managers, daemon).map(one::blockedBy).orElse(one));
        List<String> notes = notes(host, managers);
        notes.addAll(PathMtu.notes(pathMtus));
        return new Inspection(
                machine, routes, pathMtus, nics, stack.devices(), daemon, advice, notes);
    }

    private static List<Advice> hardwareAdvice(
            HostAccess host, Machine machine, UplinkStack stack, DaemonFacts daemon) {
        List<Integer> dataplane = CpuPlan.of(machine, stack.nics().getFirst(), daemon).dataplane();
        InterruptAdvisor interrupts = new InterruptAdvisor(host, machine, stack);
        List<Advice> advice = new ArrayList<>();
        for (Nic nic : stack.nics()) {
            // The queues of a paravirtual NIC are idle while it has a virtual function.
            if (nic.hardware() && nic.lower().isEmpty()) {
                CpuPlan plan = CpuPlan.around(machine, nic, dataplane);
                List<Advice> own = NicAdvisor.advise(host, nic, plan, daemon);
                boolean getsNewQueues =
                        own.stream()
                                .anyMatch(one -> one.topic() == Topic.QUEUES && one.resetsLink());
                advice.addAll(own);
                advice.addAll(interrupts.advise(nic, plan, getsNewQueues));
                advice.addAll(Allowance.advise(nic));
            }
        }
        return advice;
    }

    private static List<Route> routes(
            HostAccess host, List<String> peers, Optional<String> device) {
        List<Route> routes =
                peers.stream()
                        .distinct()
                        .limit(PEERS_MAX)
                        .flatMap(peer -> Route.to(host, peer).stream())
                        .filter(route -> device.map(route.device()::equals).orElse(true))
                        .toList();
        if (!routes.isEmpty()) {
            return routes;
        }
        if (device.isEmpty() && !Route.defaults(host).isEmpty()) {
            return Route.defaults(host);
        }
        List<String> all = host.list("/sys/class/net", "(?!lo$|bonding_masters$).*");
        String name = device.orElseGet(() -> onlyInterface(host, all));
        if (!all.contains(name)) {
            throw new HostException(
                    "there is no interface " + name + "; this host has " + String.join(", ", all));
        }
        return List.of(new Route("", name, "", (int) host.number(Nic.folder(name) + "mtu")));
    }

    private static String onlyInterface(HostAccess host, List<String> all) {
        List<String> up =
                all.stream()
                        .filter(name -> !name.matches("weave.*|vethwe.*|vxlan-.*"))
                        .filter(name -> host.read(Nic.folder(name) + "operstate").equals("up"))
                        .toList();
        if (up.size() != 1) {
            throw new HostException(
                    "no route leads to a peer or a gateway: name a peer's address, or the NIC"
                            + " with --interface");
        }
        return up.getFirst();
    }

    private static Optional<String> obstacle(Advice advice, Managers managers, DaemonFacts daemon) {
        if (advice.resetsLink() && daemon.datapath().equals("xdp")) {
            return Optional.of("weaved has AF_XDP sockets on this NIC: stop it first");
        }
        return advice.changes().stream()
                .flatMap(change -> managers.conflict(change.setting()).stream())
                .findFirst();
    }

    private static List<String> notes(HostAccess host, Managers managers) {
        List<String> notes = new ArrayList<>();
        if (host.query("ethtool", "--version").isEmpty()) {
            notes.add("install ethtool: without it, offloads, queues, RSS and rings are unknown");
        }
        if (managers.irqbalance()) {
            notes.add("irqbalance runs, so interrupts are left to it");
        }
        if (!managers.tunedProfile().isEmpty()) {
            notes.add(
                    "tuned runs, so the settings of %s are left to it"
                            .formatted(managers.tunedProfile()));
        }
        return notes;
    }

    /** This inspection with the advice on some topics only. */
    public Inspection only(Set<Topic> topics) {
        List<Advice> chosen = advice.stream().filter(one -> topics.contains(one.topic())).toList();
        return new Inspection(machine, routes, pathMtus, nics, devices, daemon, chosen, notes);
    }

    /** The changes that {@code --apply} makes. */
    public List<Change> changes() {
        return advice.stream().flatMap(one -> one.changes().stream()).toList();
    }
}
