package weave.tools.firewalls;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.kernel.link.Link;
import weave.kernel.netfilter.BridgeNetfilter;
import weave.kernel.netfilter.RulesetMark;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Finding.Severity;
import weave.tools.daemon.findings.Reasons;
import weave.tools.firewalls.Ipv6Need.Accept;
import weave.tools.firewalls.Ipv6Table.Drop;
import weave.tools.firewalls.verdict.Packet;
import weave.tools.host.ProcSettings;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Reports the tables of nftables and ip6tables that block containers' IPv6. Many hosts drop all of
 * it, which goes unnoticed while IPv4 works. {@link FirewallService} covers firewalld and ufw.
 */
public final class Ipv6FirewallService implements Service {
    public static final String NAME = "IPv6 firewall";

    /** The mark of a legacy table does not change with a chain's policy. */
    private static final Duration LEGACY_REREAD = Duration.ofSeconds(15);

    private static final Duration PAUSE_MIN = Duration.ofMillis(250);
    private static final int PAUSE_FACTOR = 10;
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    private static final String PREROUTING = "PREROUTING";

    private final FirewallService.Settings settings;
    private final String bridge;
    private final HostMonitor host;
    private final Firewall ownRules;
    private final Task task =
            new Task(NAME, this::run)
                    .every(FirewallService.POLL)
                    .pause(PAUSE_MIN, PAUSE_FACTOR, PAUSE_MAX)
                    .quiet();
    private volatile List<Finding> findings = List.of();

    /** Null before the first complete run. */
    private Inputs seen;

    private long readNanos;

    private record Inputs(long nftables, long legacy, String ownPrograms, List<Ipv6Need> needs) {}

    /**
     * @param settings with an IPv6 block
     */
    public Ipv6FirewallService(
            FirewallService.Settings settings, HostMonitor host, Firewall ownRules) {
        this.settings = settings;
        this.bridge = settings.node().bridge();
        this.host = host;
        this.ownRules = ownRules;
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

    private void run() throws IOException {
        HostSnapshot links = host.snapshot();
        List<String> legacy = Ipv6Tables.legacyTables();
        var now =
                new Inputs(
                        FirewallService.nftablesMark(host),
                        RulesetMark.ofLegacyIpv6(legacy),
                        ownRules.description(),
                        needs(links));
        boolean isStale =
                !legacy.isEmpty() && System.nanoTime() - readNanos > LEGACY_REREAD.toNanos();
        // Until the daemon has chosen its programs, its own accepting rules are missing.
        boolean isStarting = now.ownPrograms.isEmpty() && Firewall.isAvailable();
        if ((now.equals(seen) && !isStale) || isStarting) {
            return;
        }
        try (Ipv6Tables tables = new Ipv6Tables(links, now.ownPrograms)) {
            findings =
                    (now.needs.isEmpty() ? List.<Ipv6Table>of() : tables.read())
                            .stream().flatMap(table -> finding(table, now.needs).stream()).toList();
        }
        seen = now;
        readNanos = System.nanoTime();
    }

    private List<Ipv6Need> needs(HostSnapshot now) throws IOException {
        List<Ipv6Need> needs = new ArrayList<>();
        if (BridgeNetfilter.of(bridge).ip6tables()) {
            InetAddress container = settings.ipv6Block().orElseThrow().address();
            boolean hasRoute = FirewallService.hasIpv6Route(settings, now);
            needs.addAll(Ipv6Need.bridged(bridge, container, hasRoute));
        }
        for (InetAddress own : ipv6Addresses(now, bridge)) {
            needs.addAll(Ipv6Need.toGateway(bridge, own, settings.dnsPort()));
            List<String> uplinks =
                    now.links().stream()
                            .filter(link -> NeededTraffic.isUplink(settings.node(), link))
                            .map(Link::name)
                            .filter(name -> !ipv6Addresses(now, name).isEmpty())
                            .toList();
            if (!uplinks.isEmpty() && ProcSettings.has("net/ipv6/conf/all/forwarding", "1")) {
                needs.add(Ipv6Need.outbound(bridge, own, uplinks));
            }
        }
        return needs;
    }

    private static List<InetAddress> ipv6Addresses(HostSnapshot now, String link) {
        return now.routableAddresses(link).stream()
                .filter(address -> IpFamily.of(address) == IpFamily.IPV6)
                .toList();
    }

    private Optional<Finding> finding(Ipv6Table table, List<Ipv6Need> needs) {
        Set<String> kinds = new LinkedHashSet<>();
        Set<String> chains = new LinkedHashSet<>();
        Set<String> commands = new LinkedHashSet<>();
        boolean isBroken = false;
        for (Ipv6Need need : needs) {
            Packet any = need.packets().getFirst();
            for (String hook : hooks(any)) {
                if (need.packets().stream().anyMatch(one -> table.drops(hook, one).isEmpty())) {
                    continue;
                }
                kinds.add(need.text());
                isBroken |= need.severity() == Severity.FAIL;
                // Before routing, a packet's output interface is unknown.
                List<Accept> rules =
                        hook.equals(PREROUTING) ? List.of(Accept.from(bridge)) : need.rules();
                for (Drop drop : table.drops(hook, any)) {
                    chains.add(drop.chain());
                    rules.forEach(rule -> commands.add(table.insertion(drop.remedyChain(), rule)));
                }
            }
        }
        String message =
                "%s blocks IPv6 in %s %s: %s"
                        .formatted(
                                table.name(),
                                chains.size() == 1 ? "the chain" : "the chains",
                                String.join(", ", chains),
                                String.join(", ", kinds));
        return Optional.of(
                        new Finding(
                                Reasons.FIREWALL_BLOCKS_CONTAINERS,
                                isBroken ? Severity.FAIL : Severity.WARN,
                                table.name(),
                                message,
                                "run " + String.join(" && ", commands)))
                .filter(_ -> !kinds.isEmpty());
    }

    private static List<String> hooks(Packet packet) {
        return packet.input().isEmpty()
                ? List.of(packet.hook())
                : List.of(PREROUTING, packet.hook());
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
