package weave.tools.firewalls;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Routes;
import weave.kernel.netfilter.BridgeNetfilter;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.firewalls.verdict.Ruleset;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.firewall.ContainerBridges;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.firewall.UfwDnsRules;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.FileTrouble;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Reports what firewalld or ufw blocks, and with {@code --configure-firewall} makes them allow the
 * containers' traffic. It reads the kernel's rules only after they or the host have changed, and
 * calls firewalld only if they lack our zone.
 */
public final class FirewallService implements Service {
    public static final String NAME = "host firewall";

    /** The port that the ufw profile of the package opens. */
    static final int MESH_PORT = 6783;

    private static final Logger LOG = System.getLogger("weaved.host");

    /** For iptables-legacy, sysctls and the installation of firewalld, which nothing announces. */
    static final Duration POLL = Duration.ofSeconds(5);

    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final int PAUSE_FACTOR = 5;
    private static final Duration COSTLY = Duration.ofMillis(250);
    private static final int COSTLY_PAUSE_FACTOR = 20;
    private static final Duration READY_MAX = Duration.ofSeconds(15);

    private final Settings settings;
    private final HostMonitor host;
    private final Firewall ownRules;
    private final FirewalldZone zone;
    private final UfwDnsRules ufwRules;
    private final Task task =
            new Task(NAME, this::run).every(POLL).pause(PAUSE_MIN, PAUSE_FACTOR, POLL).quiet();
    private volatile List<Finding> findings = List.of();

    /** The host at the last complete run; null before it. */
    private Inputs seen;

    /** The bridge's binding when firewalld was last left as it is; null if it must be asked. */
    private Binding settled;

    private long resumeNanos = System.nanoTime();
    private boolean hasNewFiles;
    private boolean hasFirewall;
    private Optional<String> reloadObstacle = Optional.empty();
    private Optional<String> failure = Optional.empty();

    /**
     * @param configures the flag
     * @param dnsPort 0 without DNS
     * @param range the containers' IPv4 addresses, with IPAM
     * @param ipv6Block their IPv6 addresses, if they have any
     */
    public record Settings(
            NodeConfig node,
            boolean configures,
            int dnsPort,
            Optional<Cidr> range,
            Optional<Cidr> ipv6Block) {}

    /**
     * @param isElsewhere whether the permanent configuration has the bridge in another zone
     */
    private record Binding(String zone, boolean isElsewhere) {}

    private record Inputs(
            long nftables,
            List<Long> legacy,
            boolean isInstalled,
            Optional<NeededTraffic> traffic) {}

    /**
     * @param ownRules are repaired at once when a firewall has changed the rules
     */
    public FirewallService(Settings settings, HostMonitor host, Firewall ownRules) {
        this.settings = settings;
        this.host = host;
        this.ownRules = ownRules;
        this.zone = new FirewalldZone(settings.node());
        this.ufwRules = ufwRules(host, settings.node());
    }

    private static UfwDnsRules ufwRules(HostState host, NodeConfig node) {
        return new UfwDnsRules(host, new ContainerBridges(node.bridge(), node.dockerBridge()));
    }

    /** Undoes {@code --configure-firewall}; returns what is left, a line each. */
    public static List<String> remove(NodeConfig node) {
        List<String> left = new ArrayList<>();
        try (ActiveFirewalls active = new ActiveFirewalls()) {
            FirewalldZone zone = new FirewalldZone(node);
            left.addAll(zone.remove(zone.isOwned() ? active.firewalld() : Optional.empty()));
            UfwDnsRules ufw = ufwRules(HostState.KERNEL, node);
            active.filter().filter(ufw::areIn).ifPresent(_ -> left.addAll(ufw.remove()));
        } catch (IOException e) {
            left.add("cannot remove firewalld's zone: " + FileTrouble.reason(e));
        } catch (FirewallException | LinuxException refused) {
            left.add(refused.getMessage());
        }
        return left.stream().map(line -> NAME + ": " + line).toList();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        host.onRulesChange(task::trigger);
        host.onChange(task::trigger);
        scheduler.start(task);
    }

    @Override
    public void awaitReady() {
        task.awaitFirstRun(READY_MAX);
    }

    private void run() throws IOException {
        long start = System.nanoTime();
        Inputs now = inputs();
        if (now.equals(seen) || start - resumeNanos < 0 || ActiveFirewalls.isReloading()) {
            return;
        }
        boolean hadFirewall = hasFirewall;
        if (settings.configures || seen == null) {
            tryConfigure();
        }
        findings = evaluate();
        if (hadFirewall || hasFirewall) {
            ownRules.repairSoon();
        }
        seen = failure.isEmpty() ? now : null;
        task.failIf(failure);
        // With iptables-legacy, even finding no firewall means reading all rules.
        long end = System.nanoTime();
        boolean isCostly = !hasFirewall && end - start > COSTLY.toNanos() && !now.legacy.isEmpty();
        resumeNanos = end + (isCostly ? (end - start) * COSTLY_PAUSE_FACTOR : 0);
    }

    private List<Finding> evaluate() throws IOException {
        List<Finding> found = new ArrayList<>();
        failure.map(FirewallService::notConfigured).ifPresent(found::add);
        try (ActiveFirewalls active = new ActiveFirewalls()) {
            Optional<Ruleset> firewalld = active.firewalld();
            Optional<Ruleset> ufw = active.ufw();
            hasFirewall = firewalld.isPresent() || ufw.isPresent();
            if (firewalld.isPresent()) {
                found.addAll(firewalld(firewalld.get()).of(traffic(), reloadObstacle));
            }
            if (ufw.isPresent()) {
                found.addAll(new UfwFindings(settings.node(), ufw.get()).of(traffic()));
            }
        }
        return List.copyOf(found);
    }

    private Inputs inputs() throws IOException {
        return new Inputs(
                nftablesMark(host),
                ActiveFirewalls.legacyMarks(),
                settings.configures && FirewalldZone.isSupported(),
                hasFirewall ? Optional.of(traffic()) : Optional.empty());
    }

    static long nftablesMark(HostState host) {
        try {
            return host.nftablesMark();
        } catch (LinuxException withoutNftables) {
            return 0;
        }
    }

    private NeededTraffic traffic() throws IOException {
        BridgeNetfilter netfilter = BridgeNetfilter.of(settings.node().bridge());
        return NeededTraffic.of(settings, host, netfilter, hasIpv6Route(settings, host.snapshot()));
    }

    private FirewalldFindings firewalld(Ruleset rules) {
        return new FirewalldFindings(settings, zone, rules);
    }

    private void tryConfigure() {
        Optional<String> before = failure;
        try (ActiveFirewalls active = new ActiveFirewalls()) {
            configureUfw(active);
            configureFirewalld(active);
            failure = Optional.empty();
        } catch (IOException e) {
            failure = Optional.of("cannot write firewalld's zone: " + FileTrouble.reason(e));
        } catch (FirewallException | LinuxException refused) {
            failure = Optional.of(refused.getMessage());
        }
        // Without the flag, only a zone that is left behind matters.
        failure = failure.filter(_ -> settings.configures || zone.isOwned());
        if (failure.isPresent() && !failure.equals(before)) {
            LOG.log(Level.WARNING, NAME + ": " + failure.get() + "; retrying");
        }
    }

    private void configureUfw(ActiveFirewalls active) {
        if (settings.configures && settings.dnsPort != 0) {
            if (active.ufw().isPresent() && ufwRules.install(settings.dnsPort)) {
                LOG.log(Level.INFO, "ufw: allowed the DNS queries of containers");
            }
        } else if (active.filter().filter(ufwRules::areIn).isPresent()) {
            ufwRules.remove().forEach(line -> LOG.log(Level.WARNING, "ufw: " + line));
        }
    }

    private void configureFirewalld(ActiveFirewalls active) throws IOException {
        Optional<FirewalldFindings> running = active.firewalld().map(this::firewalld);
        if (!settings.configures) {
            zone.remove(active.firewalld()).forEach(line -> LOG.log(Level.WARNING, line));
            return;
        }
        if (FirewalldZone.isSupported()) {
            hasNewFiles |= zone.create(settings.dnsPort, running.isPresent());
            if (running.isPresent()) {
                activateZone(running.get());
            }
            hasNewFiles = false;
        }
        if (running.isEmpty()) {
            settled = null;
        } else if (settings.ipv6Block.isPresent() && !hasIpv6Route(settings, host.snapshot())) {
            addIpv6Route(settings.ipv6Block.get());
        }
    }

    private void activateZone(FirewalldFindings running) throws IOException {
        if (running.isZoneInEffect() && !hasNewFiles) {
            settled = null;
            reloadObstacle = Optional.empty();
            return;
        }
        Binding current = binding(running);
        if (hasNewFiles || !current.equals(settled)) {
            reloadObstacle =
                    zone.activate(hasNewFiles, running.rules(), current.zone, settings.dnsPort);
            try (ActiveFirewalls after = new ActiveFirewalls()) {
                Optional<Ruleset> rules = after.firewalld();
                settled = rules.isPresent() ? binding(firewalld(rules.get())) : null;
            }
        }
    }

    private Binding binding(FirewalldFindings running) throws IOException {
        return new Binding(running.zoneOf(settings.node().bridge()), zone.isBoundElsewhere());
    }

    static boolean hasIpv6Route(Settings settings, HostSnapshot now) {
        Optional<Link> bridge = now.link(settings.node().bridge());
        if (settings.ipv6Block.isEmpty() || bridge.isEmpty()) {
            return false;
        }
        try (Routes routes = new Routes()) {
            // The first address of an exposed subnet is a local anycast address.
            return routes.to(settings.ipv6Block.get().address())
                    .filter(route -> route.linkIndex() == bridge.get().index() || !route.isPlain())
                    .isPresent();
        } catch (LinuxException blackholeOrProhibit) {
            return false;
        }
    }

    /**
     * With br_netfilter, firewalld's reverse path filter drops bridged IPv6 packets unless the host
     * has a route to their source, and no zone can exempt them.
     */
    private void addIpv6Route(Cidr block) {
        Optional<Link> bridge = host.snapshot().link(settings.node().bridge()).filter(Link::isUp);
        if (bridge.isPresent()) {
            InterfaceSettings.withIpv6(bridge.get().name());
            try (Routes routes = new Routes()) {
                routes.addOnLink(bridge.get(), block.address(), block.prefixLength());
            }
        }
    }

    private static Finding notConfigured(String why) {
        return Finding.warn(
                Reasons.FIREWALL_NOT_CONFIGURED,
                FirewallOptions.FLAG,
                "cannot configure the host's firewall: " + why,
                "correct that error; the daemon retries every 5 s");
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
