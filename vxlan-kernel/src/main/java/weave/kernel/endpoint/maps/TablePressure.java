package weave.kernel.endpoint.maps;

/**
 * What a lack of room in the connection table has caused since the programs were loaded.
 *
 * @param evictedFinished entries of exchanges that were over
 * @param evictedPending other entries that were not established
 * @param untracked packets that were left to netfilter, because their connection got no entry
 * @param refused packets that were dropped, because their connection needs an entry
 * @param collided packets that were dropped, because another connection has their addresses and
 *     ports after translation
 * @param blocked all packets that policy has dropped, also those whose {@link Drop} was evicted
 */
public record TablePressure(
        long evictedFinished,
        long evictedPending,
        long untracked,
        long refused,
        long collided,
        long blocked) {
    public static final TablePressure NONE = new TablePressure(0, 0, 0, 0, 0, 0);
}
