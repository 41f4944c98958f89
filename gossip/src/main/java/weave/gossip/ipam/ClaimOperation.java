package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import weave.core.peer.PeerName;

/** Notes that somebody has an address, or gives it to somebody who wants exactly this one. */
final class ClaimOperation implements PendingOperation {
    /** How often the owner is tried before giving up. */
    private static final int ATTEMPTS_MAX = 5;

    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;
    private final Predicate<String> isDead;
    private final String ident;
    private final Cidr cidr;
    private final boolean isContainer;
    private final boolean patient;
    private final CompletableFuture<Void> answer = new CompletableFuture<>();
    private String waitingFor = "earlier requests to complete";
    private int attempts;

    /** Whether the claim was answered before it was granted, so that the address is in use. */
    private boolean isConfigured;

    /** Whether this operation has filed an exclusion, which a denial undoes. */
    private boolean hasExcluded;

    /**
     * @param isDead whether an ident is that of a container known to have ended
     * @param patient whether to tell success at once and go on trying if the owner is unknown or
     *     cannot be reached
     */
    ClaimOperation(
            Estate estate,
            IpamMessenger messenger,
            Election election,
            Predicate<String> isDead,
            String ident,
            Cidr cidr,
            boolean isContainer,
            boolean patient) {
        this.estate = estate;
        this.messenger = messenger;
        this.election = election;
        this.isDead = isDead;
        this.ident = ident;
        this.cidr = cidr;
        this.isContainer = isContainer;
        this.patient = patient;
    }

    CompletableFuture<Void> answer() {
        return answer;
    }

    Cidr cidr() {
        return cidr;
    }

    /** The ident under which the address is filed. */
    String holder() {
        return Claims.fileUnder(ident, cidr);
    }

    boolean isConfigured() {
        return isConfigured;
    }

    /** What a claim of an address that is not ours waits for. */
    static String waitReason(Estate estate, Election election, long address) {
        PeerName owner = estate.ring().owner(address);
        if (owner.equals(PeerName.NONE)) {
            return "the first ring: " + election.progress();
        }
        return estate.mesh().isReachable(owner)
                ? "the address from " + estate.display(owner)
                : estate.display(owner) + ", which owns the address, to become reachable";
    }

    @Override
    public String ident() {
        return ident;
    }

    @Override
    public String waitingFor() {
        return estate.journal()
                .trouble()
                .map(t -> "the state file to be written: " + t)
                .orElse(waitingFor);
    }

    @Override
    public boolean attempt() {
        Optional<String> conflict = isConfigured ? Optional.empty() : exclusionConflict();
        if (conflict.isPresent()) {
            fail(conflict.get());
            return true;
        }
        if (isExclusion() && !isFiled() && !hasExcluded) {
            estate.own(ident, cidr, false);
            hasExcluded = true;
        }
        if (!estate.universe().contains(cidr.number())) {
            takeFromOutside();
            return true;
        }
        Optional<String> frozen = estate.gate().whyClosed();
        if (frozen.isPresent() && (hasExcluded || !isHeldAlready())) {
            waitingFor = frozen.get();
            return false;
        }
        election.begin();
        PeerName owner = estate.ring().owner(cidr.number());
        if (owner.equals(estate.self())) {
            takeOfOurs();
            return true;
        }
        waitingFor = waitReason(estate, election, cidr.number());
        if (!owner.equals(PeerName.NONE) && estate.mesh().isReachable(owner)) {
            messenger.requestSpace(owner, AddressRange.of(cidr.number()));
            return false;
        }
        if (patient) {
            return !answerEarly();
        }
        if (!owner.equals(PeerName.NONE) && ++attempts > ATTEMPTS_MAX) {
            denied(owner);
            return true;
        }
        return false;
    }

    @Override
    public boolean refuse(IpamException reason) {
        if (!isConfigured) {
            answer.completeExceptionally(reason);
        }
        return !isConfigured;
    }

    @Override
    public void cancel() {
        answer.cancel(false);
    }

    /** Gives up, because another peer says that it does not give the address away. */
    void denied(PeerName owner) {
        if (isExclusion()
                && estate.excluded().remote(cidr.number()).isPresent()
                && exclusionConflict().isEmpty()) {
            succeed();
            return;
        }
        String nickname = estate.nicknames().get(owner);
        String name = nickname == null ? owner.toString() : owner + " (" + nickname + ")";
        fail("address " + cidr + " is owned by other peer " + name);
    }

    private boolean isExclusion() {
        return ident.equals(Claims.EXCLUDED);
    }

    /** No container may get an excluded address, and no container's address may be excluded. */
    private Optional<String> exclusionConflict() {
        if (isExclusion()) {
            return estate.excluded().objection(cidr);
        }
        if (ident.equals(HostInventory.HOST) || isHeldAlready()) {
            return Optional.empty();
        }
        return estate.excluded()
                .excluder(cidr.number())
                .map(peer -> "address " + cidr + " is reserved by a Docker network on " + peer);
    }

    /**
     * Notes an address outside the universe, which is not ours to manage: the user knows what is
     * right.
     */
    private void takeFromOutside() {
        Optional<String> holder = estate.claims().ownerOf(cidr.number());
        String under = Claims.fileUnder(ident, cidr);
        if (holder.isPresent() && !holder.get().equals(under) && !isExclusion()) {
            if (!isDead.test(holder.get())) {
                fail("address " + cidr + " already in use by " + holder.get());
                return;
            }
            estate.release(holder.get(), cidr.number());
        }
        estate.adopt(under, cidr, isContainer);
        succeed();
    }

    /** Whether the ident has the address and uses it. */
    private boolean isHeldAlready() {
        return isFiled() && !estate.uses().isDormant(holder(), cidr.number());
    }

    private boolean isFiled() {
        return !estate.claims().of(holder(), AddressRange.of(cidr.number())).isEmpty();
    }

    private void takeOfOurs() {
        if (isConfigured) {
            estate.adopt(holder(), cidr, isContainer);
            return;
        }
        boolean isAnybodys = ident.equals(Claims.NO_CONTAINER) && otherHolder().isPresent();
        Optional<String> refusal = isHeldAlready() || isAnybodys ? Optional.empty() : refusal();
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        if (!isAnybodys) {
            estate.adopt(holder(), cidr, isContainer);
        }
        succeed();
    }

    /** Why the ident may not begin to use the address. */
    private Optional<String> refusal() {
        Optional<String> holder = otherHolder();
        if (holder.isEmpty()) {
            return estate.restrictions().objection(cidr);
        }
        return Optional.of(
                holder.get().equals(cidr.addressText())
                        ? "address " + cidr + " already in use"
                        : "address " + cidr + " is already owned by " + holder.get());
    }

    /** Another holder on this host: one that uses the address, or else one with a claim to it. */
    private Optional<String> otherHolder() {
        return estate.uses().active().getOrDefault(cidr.number(), List.of()).stream()
                .map(LocalUses.Use::holder)
                .filter(other -> !other.equals(holder()))
                .findFirst()
                .or(() -> isFiled() ? Optional.empty() : estate.claims().ownerOf(cidr.number()));
    }

    /**
     * Lets the address be used while its owner cannot be asked, unless it is known to be in use.
     *
     * @return whether the claim stays pending
     */
    private boolean answerEarly() {
        if (isConfigured) {
            return true;
        }
        Optional<String> refusal = isHeldAlready() ? Optional.empty() : refusal();
        if (refusal.isPresent()) {
            fail(refusal.get());
            return false;
        }
        isConfigured = true;
        if (!isHeldAlready()) {
            estate.addUnfiled(holder(), cidr);
        }
        estate.journal().thenAnyway(() -> answer.complete(null));
        return true;
    }

    private void succeed() {
        estate.journal()
                .then(
                        () -> answer.complete(null),
                        cause -> {
                            if (!isFiled()
                                    || estate.journal().durable().holds(holder(), cidr.number())) {
                                answer.complete(null);
                            } else {
                                estate.release(holder(), cidr.number());
                                refuse(IpamException.unsaved(cause));
                            }
                        });
    }

    private void fail(String reason) {
        if (hasExcluded && !isConfigured) {
            estate.release(ident, cidr.number());
        }
        estate.journal().thenAnyway(() -> answer.completeExceptionally(new IpamException(reason)));
    }
}
