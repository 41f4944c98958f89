package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import weave.gossip.channel.TokenBucket;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Task;

/**
 * Installs the {@link ContainerPeerRules} and restores them when they are flushed. They stay when
 * the daemon exits: the kernel's VXLAN device and the other hosts still listen.
 */
public final class ContainerPeerFirewall implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.host");

    /** For iptables-legacy, whose changes the kernel does not announce, and for retries. */
    private static final Duration POLL = Duration.ofSeconds(5);

    /** On hosts whose rules change all the time, they are read once in this time. */
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000;

    /** So many checks follow each other without a pause, so that a flush is repaired at once. */
    private static final int BURST = 8;

    private final ContainerBridges bridges;
    private final int port;
    private final List<RuleKeeper> keepers;
    private final HostMonitor host;
    private final Task task = new Task("container peer rules", this::restore).every(POLL);
    private final TokenBucket checks =
            new TokenBucket(BURST, CHECK_INTERVAL_NANOS, System.nanoTime());

    private ContainerPeerFirewall(HostMonitor host, ContainerBridges bridges, int port) {
        this.host = host;
        this.bridges = bridges;
        this.port = port;
        this.keepers = keepers(host, bridges.bridge());
    }

    /** Returns after the first attempt to install the rules; see {@link #failure}. */
    public static ContainerPeerFirewall start(
            HostMonitor host, ContainerBridges bridges, int port) {
        ContainerPeerFirewall firewall = new ContainerPeerFirewall(host, bridges, port);
        host.onRulesChange(firewall.task::trigger);
        host.onChange(firewall.task::trigger);
        firewall.install();
        host.scheduler().add(firewall.task);
        return firewall;
    }

    /** Why the last attempt to install the rules failed; empty if it succeeded. Any thread. */
    public Optional<String> failure() {
        // An unexpected exception of the task counts too, so that the daemon fails closed.
        return refusal().or(task::trouble);
    }

    private Optional<String> refusal() {
        return keepers.stream().flatMap(keeper -> keeper.trouble().stream()).findFirst();
    }

    private void restore() throws InterruptedException {
        if (install()) {
            TimeUnit.NANOSECONDS.sleep(checks.take(System.nanoTime()));
        }
        task.failIf(refusal());
    }

    /** Returns whether the rules had to be read. */
    private boolean install() {
        AtomicBoolean hasRead = new AtomicBoolean();
        for (RuleKeeper keeper : keepers) {
            keeper.attempt(
                    Level.ERROR,
                    () -> "--refuse-container-peers",
                    () -> {
                        var rules =
                                new ContainerPeerRules(
                                        bridges.bridge(), bridges.names(host.snapshot()), port);
                        // The mark of ip6tables-legacy misses some changes.
                        if (keeper.isOutdated(rules) || !Iptables.legacyTablesOfIpv6().isEmpty()) {
                            hasRead.set(true);
                            write(keeper, rules);
                        }
                    });
        }
        return hasRead.get();
    }

    private void write(RuleKeeper keeper, RuleSet rules) {
        if (keeper.iptables().isEmpty() || keeper.trouble().isPresent()) {
            keeper.select();
        }
        if (!keeper.write(rules).isEmpty()) {
            LOG.log(Level.INFO, keeper.name() + ": containers are blocked from the mesh's ports");
        }
        // The nftables table serves both families, so it stays while either needs it.
        if (!keeper.isInIptables() || keepers.stream().allMatch(RuleKeeper::isInIptables)) {
            keeper.dropObsolete();
        }
    }

    /** One for each family that the kernel has. With nft they share a table. */
    private static List<RuleKeeper> keepers(HostState host, String bridge) {
        return Stream.of(IpFamily.values())
                .filter(IpFamily::isInKernel)
                .map(family ->
                        new RuleKeeper(host, NftTable.Kind.PEERS, family, bridge, Iptables::ofHost))
                .toList();
    }

    /**
     * Removes the rules of the daemon of this bridge.
     *
     * @return what is left nevertheless, and why, a line each
     * @throws FirewallException if the rules cannot be read or changed
     */
    public static List<String> remove(String bridge) {
        ContainerPeerRules rules = new ContainerPeerRules(bridge, List.of(), 0);
        // IPv4 is installed first and removed last, so without it ip6tables need not run.
        boolean isInIptables =
                new NftTable(NftTable.Kind.PEERS, bridge).exists()
                        || Iptables.ofHost()
                                .filter(ipv4 ->
                                        ipv4.save(ContainerPeerRules.TABLE).hasChain(rules.chain()))
                                .isPresent();
        return keepers(HostState.KERNEL, bridge).reversed().stream()
                .flatMap(keeper ->
                        keeper
                                .remove(iptables ->
                                        isInIptables
                                                ? iptables.tryRemove(rules.table())
                                                : List.of())
                                .stream())
                .toList();
    }

    /** Stops watching, and leaves the rules. */
    @Override
    public void close() {
        task.close();
    }
}
