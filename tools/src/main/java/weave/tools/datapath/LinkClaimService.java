package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.host.BridgeWatch;
import weave.tools.host.OwnLinks;
import weave.tools.host.managers.Claim;
import weave.tools.host.managers.ClaimRepair;
import weave.tools.host.managers.Claims;
import weave.tools.host.managers.Manager;
import weave.tools.host.managers.TapFilter;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Keeps the datapath working while a network manager configures the daemon's links, and reports how
 * to exempt them. A manager applies its settings once per start, reload or new link, so a repair
 * need not wait for it to finish.
 */
public final class LinkClaimService implements Service {
    public static final String NAME = "interfaces";

    private static final Logger LOG = System.getLogger("weaved.host");

    /** Bounds the work if another program undoes each repair. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final int PAUSE_FACTOR = 20;

    /** The kernel does not announce a manager's state, which may follow its changes. */
    private static final Duration RECHECK = Duration.ofSeconds(3);

    private static final int LINKS_SHOWN = 8;

    private final String bridge;
    private final String odpName;
    private final HostSide host;
    private final Ports ports;
    private final OwnLinks own;
    private final ClaimRepair repair;
    private final Task task =
            new Task("network managers", this::check)
                    .pause(PAUSE, PAUSE_FACTOR, RECHECK)
                    .backoff(PAUSE, RECHECK)
                    .failsWith("cannot undo a network manager's changes");
    private volatile List<Finding> findings = List.of();

    // Used by the task only.
    private final Set<String> logged = new HashSet<>();
    private HostSnapshot checked;
    private Set<Integer> claimed = Set.of();
    private List<LinkAddress> bridgeAddresses = List.of();
    private long filteredMac;

    /**
     * The containers' ports.
     *
     * @param registered gives their indexes
     * @param keepsMtu whether a link is meant to differ from the containers' MTU
     * @param repair has loose ports attached, and the bridge's addresses restored; does not block
     */
    public record Ports(
            Supplier<List<Integer>> registered, Predicate<Link> keepsMtu, Runnable repair) {}

    /**
     * @param odpName the name of the Open vSwitch datapath behind the bridge
     */
    public LinkClaimService(
            NodeConfig node, String odpName, HostSide host, IntSupplier mtu, Ports ports) {
        this.bridge = node.bridge();
        this.odpName = odpName;
        this.host = host;
        this.ports = ports;
        own = new OwnLinks(bridge, node.port() + VxlanLayout.PORT_OFFSET);
        repair = new ClaimRepair(bridge, mtu, ports.keepsMtu);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        var _ = host.state().onChange(task::trigger);
        scheduler.start(task);
    }

    private void check() {
        HostSnapshot now = host.state().snapshot();
        now.link(host.tapName()).ifPresent(tap -> filter(now, tap));
        List<Link> links = own.on(now, odpName, Set.copyOf(ports.registered.get()));
        List<Claim> claims = Claims.among(links, bridge);
        report(claims.stream().map(claim -> finding(claim, links)).toList());
        if (!claims.isEmpty() || !now.equals(checked)) {
            task.triggerAfter(RECHECK);
        }
        checked = now;

        // A manager also changes a link when it releases it.
        Set<Integer> affected = new HashSet<>(claimed);
        // An unknown manager may have more links than those with a DHCP client.
        claimed =
                claims.stream()
                        .flatMap(one -> (one.manager().isPresent() ? one.links() : links).stream())
                        .map(Link::index)
                        .collect(Collectors.toSet());
        affected.addAll(claimed);
        List<LinkAddress> before = bridgeAddresses;
        bridgeAddresses = now.link(bridge).map(now::addressesOf).orElse(List.of());
        if (!affected.isEmpty()) {
            repair(
                    now,
                    links.stream().filter(link -> affected.contains(link.index())).toList(),
                    !bridgeAddresses.containsAll(before));
        }
    }

    private void repair(HostSnapshot now, List<Link> links, boolean hasLostAddress) {
        // First, or it could detach a link again that the others have just attached.
        repair.repair(now, links, link -> !claimed.contains(link.index()));
        // A manager that wants the port on its own bridge takes it back after each repair.
        if (host.datapath()
                .flatMap(datapath -> now.link(datapath.bridgePort()))
                .filter(port -> port.masterIndex() == 0)
                .isPresent()) {
            host.watch().ifPresent(BridgeWatch::repairNow);
        }
        if (hasLostAddress || links.stream().anyMatch(LinkClaimService::isLoosePort)) {
            ports.repair.run();
            // A new port is attached again only once it is registered.
            task.retryLater();
        }
    }

    private static boolean isLoosePort(Link link) {
        return OwnLinks.isPort(link) && link.masterIndex() == 0;
    }

    /** udev or a manager may change the TAP's address at any time, even to the bridge's. */
    private void filter(HostSnapshot now, Link tap) {
        boolean isShared = now.link(bridge).filter(link -> link.mac() == tap.mac()).isPresent();
        if (tap.mac() != filteredMac && !isShared) {
            filteredMac = tap.mac();
            try {
                TapFilter.attach(host.tap().getFirst().fd(), tap.mac());
            } catch (LinuxException refused) {
                // The repair still removes a lease.
                LOG.log(Level.DEBUG, "cannot filter " + tap.name() + ": " + refused.getMessage());
            }
        }
    }

    private Finding finding(Claim claim, List<Link> links) {
        String names =
                claim.links().stream()
                        .sorted(Comparator.comparing(OwnLinks::isPort))
                        .limit(LINKS_SHOWN)
                        .map(Link::name)
                        .collect(Collectors.joining(", "));
        String program = claim.manager().map(Manager::program).orElse("a network manager");
        String message =
                program
                        + (claim.manager().isPresent() ? " manages " : " runs DHCP on ")
                        + names
                        + (claim.links().size() > LINKS_SHOWN ? " and others" : "")
                        + (claim.files().isEmpty() ? "" : " by " + String.join(", ", claim.files()))
                        + ", which interrupts traffic and may let containers configure this host";
        List<String> patterns = own.patterns(links);
        String remedy =
                claim.manager()
                        .map(Stream::of)
                        .orElseGet(() -> Stream.of(Manager.values()))
                        .map(manager ->
                                "for %s, run as root on the host: %s"
                                        .formatted(
                                                manager.program(),
                                                manager.exemption(bridge, patterns, claim.files())))
                        .collect(Collectors.joining("; "));
        return Finding.warn(Reasons.INTERFACES_CLAIMED, program, message, remedy);
    }

    /** Logs each manager once, however many links and restarts follow. */
    private void report(List<Finding> found) {
        for (Finding finding : found) {
            if (logged.add(finding.subject())) {
                LOG.log(Level.WARNING, finding.message() + "; " + finding.remedy());
            }
        }
        findings = found;
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }

    @Override
    public void close() {
        task.close();
    }
}
