package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * Decides on a configured range that differs from the saved ring's. The allocator runs with the
 * saved range, and changes over only if no workload in the mesh has an address of it.
 */
final class RangeChange {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    private final Estate estate;
    private final IpamConfig configured;
    private IpamProblem refusal;
    private Cidr former;

    RangeChange(Estate estate, IpamConfig configured) {
        this.estate = estate;
        this.configured = configured;
    }

    /** The settings to start with: the configured ones, but for the range of the saved ring. */
    static IpamConfig initial(IpamConfig configured, SavedIpam saved) {
        AddressRange range = saved.ring().universe();
        if (range.equals(configured.universe().range())) {
            return configured;
        }
        Cidr universe = range.cidrs().getFirst();
        Cidr subnet =
                saved.defaultSubnet()
                        .filter(stored -> stored.range().overlaps(range))
                        .orElse(universe);
        return new IpamConfig(
                configured.name(), configured.nickname(), universe, subnet, configured.init());
    }

    /** Called once the peers have answered. Returns whether the range has changed. */
    boolean decide() {
        Cidr saved = estate.config().universe();
        if (saved.equals(configured.universe())) {
            return false;
        }
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            refusal =
                    new IpamProblem(
                            IpamReasons.RANGE_CHANGE_REFUSED,
                            false,
                            configured.universe().toString(),
                            "--ipalloc-range=%s is refused and %s stays in use: %s"
                                    .formatted(configured.universe(), saved, obstacle.get()),
                            "set the range back, or remove the containers from all hosts and"
                                    + " restart weaved");
            LOG.log(Level.WARNING, refusal.message() + "; " + refusal.remedy());
            return false;
        }
        LOG.log(Level.INFO, "IPAM: range changed from " + saved + " to " + configured.universe());
        former = saved;
        estate.changeRange(configured);
        return true;
    }

    Optional<IpamProblem> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** The range before it was changed in this run. */
    Optional<Cidr> former() {
        return Optional.ofNullable(former);
    }

    private Optional<String> obstacle() {
        Optional<LocalUses.Use> local = estate.uses().workloadIn(estate.universe());
        if (local.isPresent()) {
            String holder = estate.describe(local.get().holder());
            return Optional.of(holder + " has " + local.get().cidr().addressText());
        }
        List<String> peers =
                estate.knownPeers().stream()
                        .filter(this::hasWorkloads)
                        .map(estate::display)
                        .toList();
        return peers.isEmpty()
                ? Optional.empty()
                : Optional.of("containers on " + Phrases.list(peers) + " have addresses in it");
    }

    /** Without a record, the ring's counts must do; one address may be the bridge's. */
    private boolean hasWorkloads(PeerName peer) {
        return estate.others()
                .of(peer)
                .map(record ->
                        record.universe().equals(estate.universe())
                                && record.has(UsageRecord.HAS_WORKLOADS))
                .orElseGet(() -> estate.ring().usedBy(peer) > 1);
    }
}
