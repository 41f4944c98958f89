package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipSender;
import weave.gossip.mesh.ControlLoop;

/**
 * Hands out addresses from this peer's part of the ring, and asks for such a part if there is none.
 * Used on the control loop only. Whatever it answers has been saved before, so that a crash at any
 * moment loses no address that somebody was told, and hands none out twice.
 *
 * <p>An answer comes when the operation has nothing to wait for any more; {@link #status()} tells
 * what it waits for. Cancelling the answer gives the operation up.
 */
public final class Allocator {
    static final String LOGGER = "weaved.ipam";

    private static final Logger LOG = System.getLogger(LOGGER);

    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;
    private final Departure departure;
    private final RandomGenerator random;
    private final LongSupplier clockNanos;
    private final UnownedUses unowned;
    private final SpaceRequests requests;
    private Repair repair;
    private Safeguards safeguards;
    private final Containers containers = new Containers();
    private final Operations operations;

    Allocator(
            Estate estate,
            RandomGenerator random,
            LongSupplier clockNanos,
            LongSupplier clockSeconds) {
        this.estate = estate;
        this.random = random;
        this.clockNanos = clockNanos;
        this.messenger = new IpamMessenger(estate, clockSeconds);
        this.election = new Election(estate, messenger, this::ringUpdated);
        this.departure = new Departure(estate, messenger);
        this.unowned = new UnownedUses(estate, messenger, election, clockNanos);
        this.requests = new SpaceRequests(estate, messenger, random, clockNanos);
        this.operations = new Operations(estate, election::begin);
        estate.journal().onFailure(cause -> operations.refuseAll(IpamException.unsaved(cause)));
    }

    /** Begins, now that something can be sent. With seeds, this makes the first ring. */
    void start(GossipSender sender) {
        messenger.sender(sender);
        IpamInit init = estate.config().init();
        event(() -> {
            if (init.mode() == IpamInit.Mode.SEED && estate.ring().isEmpty()) {
                election.begin();
            }
            retry();
        });
    }

    /** Makes the usage channel and the start-up check; to be called before {@link #start}. */
    Safeguards safeguards(IpamConfig configured, ControlLoop loop, long firstVersion) {
        safeguards =
                new Safeguards(
                        this,
                        estate,
                        messenger,
                        unowned,
                        configured,
                        loop,
                        firstVersion,
                        random.nextLong());
        return safeguards;
    }

    RingJoin ringJoin(ControlLoop loop) {
        return new RingJoin(this, estate, messenger, election, requests, loop, random);
    }

    IpamChannel channel() {
        return new IpamChannel(this, estate, messenger, election);
    }

    /** The channel for weaved neighbours, which are told the changes instead of everything. */
    IpamDeltas deltas(IpamChannel channel) {
        return new IpamDeltas(this, estate, messenger, channel, clockNanos);
    }

    /**
     * Gives an address to a container, or to whatever the ident stands for: the one that it has in
     * the subnet, or else the lowest free one.
     *
     * @return completed on the loop; fails with {@link IpamException}
     */
    public CompletableFuture<Cidr> allocate(String ident, Cidr subnet, boolean isContainer) {
        AllocateOperation operation =
                new AllocateOperation(
                        estate, requests, election, unowned, ident, subnet, isContainer);
        return begin(ident, operation, () -> operations.begin(operation), operation.answer());
    }

    /**
     * Notes that an ident has an address.
     *
     * @param patient whether to answer at once and go on trying if the owner of the address cannot
     *     be asked yet
     * @return completed on the loop; fails with {@link IpamException}
     */
    public CompletableFuture<Void> claim(
            String ident, Cidr cidr, boolean isContainer, boolean patient) {
        ClaimOperation operation =
                new ClaimOperation(
                        estate,
                        messenger,
                        election,
                        containers::isEnded,
                        ident,
                        cidr,
                        isContainer,
                        patient);
        return begin(ident, operation, () -> operations.begin(operation), operation.answer());
    }

    /**
     * Files an address that is configured on an interface under an ident. That never fails: if
     * another holder or peer has the address, {@link #problems} reports it.
     */
    public void adopt(String ident, Cidr cidr, boolean isContainer) {
        containers.forget(ident);
        event(() -> {
            estate.adopt(ident, cidr, isContainer);
            unowned.claimAll(operations.claimed());
        });
    }

    /** The holders, of the inventory or of pending claims, whose addresses are not filed yet. */
    public Set<String> unfiledHolders() {
        return Set.copyOf(estate.uses().unfiled().keySet());
    }

    /** The range in use, which is the saved one until a change is accepted. Any thread may ask. */
    public Cidr range() {
        return estate.config().universe();
    }

    /** The default subnet that goes with {@link #range}. Any thread may ask. */
    public Cidr defaultSubnet() {
        return estate.config().defaultSubnet();
    }

    /** The range that was replaced in this run. */
    public Optional<Cidr> formerRange() {
        return safeguards.formerRange();
    }

    /** Whether the saved state is still being compared with the peers', for 10 s at most. */
    public boolean isChecking() {
        return estate.gate().isChecking();
    }

    /** What is wrong with addresses on this host. */
    public List<IpamProblem> problems() {
        return safeguards.problems();
    }

    /** Whether the ring gives a peer any range. */
    public boolean isOwner(PeerName peer) {
        return estate.owners().contains(peer);
    }

    /** Sets the function that turns an ident into the name by which people know its container. */
    public void nameHolders(UnaryOperator<String> names) {
        estate.names(names);
    }

    private <T> CompletableFuture<T> begin(
            String ident,
            PendingOperation operation,
            Runnable firstTry,
            CompletableFuture<T> answer) {
        containers.forget(ident);
        if (estate.gate().hasLeft()) {
            return CompletableFuture.failedFuture(left());
        }
        event(firstTry);
        refuseIfExcluded();
        operations.follow(answer, operation);
        return answer;
    }

    /** The addresses that an ident has in a range, in the order in which it got them. */
    public List<Cidr> lookup(String ident, AddressRange range) {
        return estate.claims().of(ident, range);
    }

    /** All addresses in use here, by ident. */
    public Map<String, List<Cidr>> all() {
        Map<String, List<Cidr>> all = new LinkedHashMap<>();
        estate.claims().all().forEach((ident, holding) -> all.put(ident, holding.cidrs()));
        return all;
    }

    /** The idents of containers that have addresses. */
    public Set<String> containers() {
        return estate.claims().all().entrySet().stream()
                .filter(holding -> holding.getValue().isContainer())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Takes all addresses of an ident back.
     *
     * @return completed on the loop when that is saved; fails with {@link IpamException} if it has
     *     none
     */
    public CompletableFuture<Void> releaseAll(String ident) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        containers.forget(ident);
        event(() -> {
            operations.withdraw(ident, _ -> true);
            boolean had = !estate.releaseAll(ident).isEmpty();
            answer(answer, had, "Delete: no addresses for " + ident);
        });
        return answer;
    }

    /**
     * Takes one address back.
     *
     * @return completed on the loop when that is saved; fails with {@link IpamException} if the
     *     ident does not have it
     */
    public CompletableFuture<Void> release(String ident, long address) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        event(() -> {
            operations.withdraw(ident, claimed -> claimed == address);
            boolean had = estate.release(ident, address);
            answer(
                    answer,
                    had,
                    "Free: address " + Ipv4.format(address) + " not found for " + ident);
        });
        return answer;
    }

    /**
     * Files an address that goes on being used under another ident. At no moment is it free, nor in
     * what a crash leaves on the disk.
     *
     * @return completed on the loop when that is saved, also if the first one does not have it
     */
    public CompletableFuture<Void> handOver(String from, String to, long address) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        event(() -> {
            estate.handOver(from, to, address);
            estate.journal().thenAnyway(() -> answer.complete(null));
        });
        return answer;
    }

    /** Notes that a container has ended. It keeps its addresses for 30 s, as it may come back. */
    public void containerDied(String ident) {
        event(() -> {
            operations.cancelFor(ident);
            estate.suspend(ident);
            if (!estate.claims().of(ident).isEmpty()) {
                containers.ended(ident, clockNanos.getAsLong());
            }
        });
    }

    /** Notes that a container runs, perhaps again. */
    public void containerStarted(String ident) {
        containers.forget(ident);
    }

    /** Takes the addresses of a container back that will never run again. */
    public void containerDestroyed(String ident) {
        containers.forget(ident);
        event(() -> {
            operations.cancelFor(ident);
            estate.releaseAll(ident);
        });
    }

    /**
     * Starts an election if there is neither a ring nor an election. The answer comes when there is
     * a ring.
     */
    public CompletableFuture<Void> prime() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        event(() -> {
            election.begin();
            operations.begin(answer);
        });
        return answer;
    }

    /**
     * Takes over all addresses of a peer that is gone for good.
     *
     * @param peer its nickname or its name
     * @return completed on the loop when that is saved, with how many more addresses are free here
     */
    public CompletableFuture<Long> takeOver(String peer) {
        Optional<String> exclusion = estate.mesh().exclusion();
        if (exclusion.isPresent()) {
            return CompletableFuture.failedFuture(new IpamException(exclusion.get()));
        }
        CompletableFuture<Long> answer = new CompletableFuture<>();
        event(() -> {
            long before = estate.space().freeCount();
            Ring ring = estate.ring();
            if (departure.takeOver(peer)) {
                ringUpdated();
                messenger.broadcastChanges(ring);
            }
            long gained = estate.space().freeCount() - before;
            whenSaved(answer, gained);
        });
        return answer;
    }

    /**
     * Whether a peer's addresses may be taken over.
     *
     * @param peer its nickname, or its name
     */
    public PeerStanding standing(String peer) {
        return departure.standing(peer);
    }

    /**
     * Hands all addresses over to another peer, because we are about to leave for good.
     *
     * @return completed on the loop when that is saved
     */
    public CompletableFuture<Void> shutDown() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        event(() -> {
            operations.cancelAll();
            departure.handOver();
            whenSaved(answer, null);
        });
        return answer;
    }

    /** Sets what settles conflicts; to be called before {@link #repair(boolean)}. */
    void repair(Repair value) {
        repair = value;
    }

    /**
     * Compares the rings of all weaved peers, and gives all of them the same one if they differ.
     *
     * @param dryRun whether only to tell what would be done
     * @return completed on the loop, after some seconds; fails with {@link IpamException} if a
     *     repair is going on already
     */
    public CompletableFuture<RepairReport> repair(boolean dryRun) {
        return repair.begin(dryRun);
    }

    /** The addresses that we hand out, as the fewest networks. */
    public List<Cidr> own() {
        return estate.owned().stream().flatMap(range -> range.cidrs().stream()).toList();
    }

    public IpamStatus status() {
        List<IpamStatus.Waiting> claims = new ArrayList<>(operations.waitingClaims());
        claims.addAll(unowned.waiting(operations.claimed()));
        return new StatusBuilder(estate)
                .build(election.isWaiting(), claims, operations.waitingAllocations());
    }

    /** Called every few seconds: retries what waits, and frees ended containers' addresses. */
    void tick() {
        event(() -> {
            election.tick();
            containers.takeExpired(clockNanos.getAsLong()).forEach(estate::releaseAll);
            estate.conflicts().forgetGone(peer -> !estate.mesh().isReachable(peer));
            channel().reconsider();
            estate.pruneNicknames();
            withSafeguards(Safeguards::tick);
            refuseIfExcluded();
            retry();
        });
    }

    /**
     * Does some work. Afterwards the changes are saved, and then the answers and messages leave
     * that wait for it.
     */
    void event(Runnable work) {
        work.run();
        estate.reportFree();
        withSafeguards(Safeguards::publish);
        estate.journal().commit();
    }

    /** Called when there is a ring, or another one than before. */
    void ringUpdated() {
        if (election.isWaiting()) {
            LOG.log(Level.INFO, "IPAM: the ring is initialized");
        }
        election.over();
        retry();
    }

    /** Tries again whatever waits. The addresses that are in use already come first. */
    void retry() {
        election.resume();
        unowned.claimAll(operations.claimed());
        operations.retry();
    }

    /** Called when a peer has sent its whole ring, or a digest that equals ours. */
    void ringHeard(PeerName teller) {
        withSafeguards(present -> present.ringHeard(teller));
    }

    /** Called when a peer's ring has replaced our empty one. */
    void firstRingReceived() {
        withSafeguards(Safeguards::firstRingReceived);
    }

    /** Sends our usage record to a peer, ahead of a grant or a denial. */
    void sendUsage(PeerName recipient) {
        withSafeguards(present -> present.sendUsage(recipient));
    }

    /** Called when the owner of addresses does not give them away. */
    void denied(PeerName owner, AddressRange range) {
        boolean settles = unowned.denied(owner, range);
        settles |= requests.denied(owner, range);
        operations.denied(owner, range);
        if (settles) {
            retry();
        }
    }

    private void refuseIfExcluded() {
        estate.mesh().exclusion().map(IpamException::new).ifPresent(operations::refuseAll);
    }

    /** An allocator that is not joined to a mesh by {@link Ipam} has none. */
    private void withSafeguards(Consumer<Safeguards> work) {
        if (safeguards != null) {
            work.accept(safeguards);
        }
    }

    /** For a change that stays in memory if the save fails, and is saved with the next one. */
    private <T> void whenSaved(CompletableFuture<T> answer, T value) {
        estate.journal()
                .then(
                        () -> answer.complete(value),
                        cause -> answer.completeExceptionally(IpamException.unsaved(cause)));
    }

    private void answer(CompletableFuture<Void> answer, boolean isDone, String otherwise) {
        // A release that is not saved only keeps the address claimed after a restart.
        estate.journal()
                .thenAnyway(() -> {
                    if (isDone) {
                        answer.complete(null);
                    } else {
                        answer.completeExceptionally(new IpamException(otherwise));
                    }
                });
    }

    private static IpamException left() {
        return new IpamException(
                "this peer has left the mesh and transferred its address ranges: restart it");
    }
}
