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
import java.util.function.Supplier;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.PeerStanding;

/** The addresses of peers that are gone, asked for on the control loop and waited for aside. */
public final class AllocatorReclaim implements AddressReclaim {
    private static final long ANSWER_SECONDS = 20;

    /** Long enough to hear of everybody after a start, or after a cable was out. */
    private static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Executor loop;
    private final LongSupplier clockNanos;
    private final Allocator allocator;
    private final BooleanSupplier isAlone;

    /** Since when peers are away. On the control loop. */
    private final Map<String, Long> absences = new HashMap<>();

    /**
     * @param loop the thread on which the others are used
     * @param isAlone whether we see nobody, though there should be others
     */
    public AllocatorReclaim(
            Executor loop, LongSupplier clockNanos, Allocator allocator, BooleanSupplier isAlone) {
        this.loop = loop;
        this.clockNanos = clockNanos;
        this.allocator = allocator;
        this.isAlone = isAlone;
    }

    /** A host that sees nobody may itself be the one that is cut off. */
    @Override
    public boolean isGone(String peer) throws IOException {
        return await(() -> CompletableFuture.completedFuture(hasBeenAway(peer)));
    }

    private boolean hasBeenAway(String peer) {
        PeerStanding standing = allocator.standing(peer);
        boolean isAway = standing == PeerStanding.ABSENT || standing == PeerStanding.UNKNOWN;
        if (!isAway || isAlone.getAsBoolean()) {
            absences.remove(peer);
            return false;
        }
        long now = clockNanos.getAsLong();
        return now - absences.computeIfAbsent(peer, _ -> now) >= ABSENCE_NANOS;
    }

    @Override
    public OptionalLong takeOver(String peer) throws IOException {
        return await(() ->
                hasBeenAway(peer)
                        ? allocator.takeOver(peer).thenApply(OptionalLong::of)
                        : CompletableFuture.completedFuture(OptionalLong.empty()));
    }

    private <T> T await(Supplier<CompletableFuture<T>> question) throws IOException {
        try {
            return CompletableFuture.supplyAsync(question, loop)
                    .thenCompose(answer -> answer)
                    .get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("given up", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the addresses of a node that is gone cannot be had: " + e, e);
        }
    }
}
