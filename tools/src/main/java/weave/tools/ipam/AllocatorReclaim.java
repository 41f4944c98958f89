package weave.tools.ipam;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.PeerStanding;

/** Reclaims addresses through the allocator: runs on the control loop while the caller waits. */
public final class AllocatorReclaim implements AddressReclaim {
    private static final long TIMEOUT_SECONDS = 20;

    /** Long enough to learn of all peers after a start or a link outage. */
    private static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Executor loop;
    private final LongSupplier clockNanos;
    private final Allocator allocator;
    private final BooleanSupplier isAlone;
    private final Predicate<String> isUnattended;

    /** When each peer was first seen absent. Used on the control loop only. */
    private final Map<String, Long> absentSinceNanos = new HashMap<>();

    /**
     * @param loop the thread on which the other arguments are used
     * @param isAlone whether the local peer has no connections although other peers should exist
     * @param isUnattended whether a peer's workloads still run, although its daemon does not
     */
    public AllocatorReclaim(
            Executor loop,
            LongSupplier clockNanos,
            Allocator allocator,
            BooleanSupplier isAlone,
            Predicate<String> isUnattended) {
        this.loop = loop;
        this.clockNanos = clockNanos;
        this.allocator = allocator;
        this.isAlone = isAlone;
        this.isUnattended = isUnattended;
    }

    /** A host without connections may itself be the partitioned one, so it never returns true. */
    @Override
    public boolean isGone(String peer) throws IOException {
        return await(() -> CompletableFuture.completedFuture(isLongAbsent(peer)));
    }

    private boolean isLongAbsent(String peer) {
        PeerStanding standing = allocator.standing(peer);
        boolean isAbsent = standing == PeerStanding.ABSENT || standing == PeerStanding.UNKNOWN;
        if (!isAbsent || isAlone.getAsBoolean() || isUnattended.test(peer)) {
            absentSinceNanos.remove(peer);
            return false;
        }
        long now = clockNanos.getAsLong();
        return now - absentSinceNanos.computeIfAbsent(peer, _ -> now) >= ABSENCE_NANOS;
    }

    @Override
    public OptionalLong takeOver(String peer) throws IOException {
        return await(() ->
                isLongAbsent(peer)
                        ? allocator.takeOver(peer).thenApply(OptionalLong::of)
                        : CompletableFuture.completedFuture(OptionalLong.empty()));
    }

    private <T> T await(Supplier<CompletableFuture<T>> operation) throws IOException {
        try {
            return CompletableFuture.supplyAsync(operation, loop)
                    .thenCompose(result -> result)
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reclaiming addresses", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("cannot reclaim the addresses of a departed node: " + e, e);
        }
    }
}
