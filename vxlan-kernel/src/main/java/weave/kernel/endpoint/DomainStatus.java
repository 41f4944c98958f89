package weave.kernel.endpoint;

import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;

/**
 * The state of learning addresses from DNS answers.
 *
 * @param unsupported why the kernel cannot learn, if rules need it; they then allow nothing
 * @param counts by the index of each port that has had such rules
 */
public record DomainStatus(Optional<String> unsupported, Map<Integer, Counts> counts) {
    public static final DomainStatus UNUSED = new DomainStatus(Optional.empty(), Map.of());

    /**
     * The totals of one port. They survive a restart of the daemon.
     *
     * @param learned address records that were stored or refreshed
     * @param untrustedQueries UDP queries and TCP connections to port 53 of other servers
     * @param lastUntrusted the latest of those servers
     * @param incompleteAnswers answers that were fragmented, masqueraded, on a TCP connection from
     *     before the rules, without a known query, or without room in the tables
     * @param evicted addresses that gave way to others before they had expired
     * @param evictedStandby the same for the names that are kept for audited and later policies
     */
    public record Counts(
            long learned,
            long untrustedQueries,
            Optional<AddressPrefix> lastUntrusted,
            long incompleteAnswers,
            long evicted,
            long evictedStandby) {}
}
