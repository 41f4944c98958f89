package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;

/** Keeps the operations that are not over, and tries them again. */
final class Operations {
    private final Estate estate;
    private final Runnable wantRing;
    private final List<ClaimOperation> claims = new ArrayList<>();
    private final List<AllocateOperation> allocations = new ArrayList<>();
    private final List<AllocateOperation> unsaved = new ArrayList<>();
    private final List<CompletableFuture<Void>> primings = new ArrayList<>();

    /**
     * @param wantRing starts an election, unless one is going on
     */
    Operations(Estate estate, Runnable wantRing) {
        this.wantRing = wantRing;
        this.estate = estate;
    }

    /** Tries an operation, and keeps it if it has to wait. */
    void begin(AllocateOperation operation) {
        if (operation.attempt()) {
            saving(operation);
        } else {
            allocations.add(operation);
        }
    }

    /** Tries an operation, and keeps it if it has to wait. */
    void begin(ClaimOperation operation) {
        if (!operation.attempt()) {
            claims.add(operation);
        }
    }

    /** Completes {@code priming} when there is a ring. */
    void begin(CompletableFuture<Void> priming) {
        primings.add(priming);
        primeIfRing();
    }

    /** Makes sure that an operation is given up when its answer is cancelled. */
    void follow(CompletableFuture<?> answer, PendingOperation operation) {
        answer.whenComplete((_, failure) -> {
            if (failure instanceof CancellationException) {
                forget(operation);
            }
        });
    }

    /**
     * Tries all operations again, because something has changed. Claims come first, as they want
     * one address and no other.
     */
    void retry() {
        if (estate.ring().isEmpty() && !(claims.isEmpty() && allocations.isEmpty())) {
            // Not from within an attempt: a ring that results at once retries every operation.
            wantRing.run();
        }
        claims.removeAll(attempted(claims));
        List<AllocateOperation> done = attempted(allocations);
        allocations.removeAll(done);
        done.forEach(this::saving);
        primeIfRing();
    }

    /** Ends the claims of addresses that their owner does not give away. */
    void denied(PeerName owner, AddressRange range) {
        for (ClaimOperation claim : List.copyOf(claims)) {
            if (range.contains(claim.cidr().number())) {
                claim.denied(owner);
                claims.remove(claim);
            }
        }
    }

    /** Fails the operations that are not answered. */
    void refuseAll(IpamException reason) {
        all().stream().filter(operation -> operation.refuse(reason)).forEach(this::forget);
        List<CompletableFuture<Void>> refused = List.copyOf(primings);
        primings.clear();
        refused.forEach(answer -> answer.completeExceptionally(reason));
    }

    /** The addresses that pending claims ask for. */
    Set<Long> claimed() {
        return claims.stream().map(claim -> claim.cidr().number()).collect(Collectors.toSet());
    }

    /** Gives up the claims of an ident that were answered before they were granted. */
    void withdraw(String ident, LongPredicate addresses) {
        claims.removeIf(claim ->
                claim.isConfigured()
                        && claim.holder().equals(ident)
                        && addresses.test(claim.cidr().number()));
    }

    void cancelFor(String ident) {
        all().stream().filter(o -> o.ident().equals(ident)).forEach(this::cancel);
    }

    void cancelAll() {
        all().forEach(this::cancel);
    }

    List<IpamStatus.Waiting> waitingClaims() {
        return claims.stream()
                .map(c -> new IpamStatus.Waiting(c.ident(), c.cidr().toString(), c.waitingFor()))
                .toList();
    }

    /** The allocations that wait for an address, and those that only wait for the disk. */
    List<IpamStatus.Waiting> waitingAllocations() {
        List<AllocateOperation> waiting = new ArrayList<>(allocations);
        waiting.addAll(unsaved);
        return waiting.stream()
                .map(a -> new IpamStatus.Waiting(a.ident(), a.subnet().toString(), a.waitingFor()))
                .toList();
    }

    private void cancel(PendingOperation operation) {
        operation.cancel();
        forget(operation);
    }

    private void forget(PendingOperation operation) {
        claims.remove(operation);
        allocations.remove(operation);
    }

    private List<PendingOperation> all() {
        List<PendingOperation> all = new ArrayList<>(claims);
        all.addAll(allocations);
        return all;
    }

    private static <T extends PendingOperation> List<T> attempted(List<T> operations) {
        return List.copyOf(operations).stream().filter(PendingOperation::attempt).toList();
    }

    private void saving(AllocateOperation operation) {
        unsaved.add(operation);
        estate.journal().thenAnyway(() -> unsaved.remove(operation));
    }

    private void primeIfRing() {
        if (!estate.ring().isEmpty() && !primings.isEmpty()) {
            List<CompletableFuture<Void>> primed = List.copyOf(primings);
            primings.clear();
            estate.journal().thenAnyway(() -> primed.forEach(answer -> answer.complete(null)));
        }
    }
}
