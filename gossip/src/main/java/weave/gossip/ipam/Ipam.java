package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipSender;
import weave.gossip.gob.GobException;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;

/**
 * Connects address management to a mesh: reads what was saved, registers the channels, and calls
 * the allocator from time to time.
 */
public final class Ipam {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ControlLoop loop;
    private final Allocator allocator;
    private final Safeguards safeguards;
    private final RingJoin join;
    private final Estate estate;
    private Cancellable nextTick = () -> {};

    private Ipam(ControlLoop loop, Estate estate, Allocator allocator, Safeguards safeguards) {
        this.estate = estate;
        this.safeguards = safeguards;
        this.loop = loop;
        this.allocator = allocator;
        this.join = allocator.ringJoin(loop);
    }

    /**
     * Starts with what was saved under the same name, and takes every saved address to be in use.
     * Called on the control loop.
     *
     * @param channels registers a channel under a name
     * @param random draws the number under which we vote, and whom to ask for space
     */
    public static Ipam start(
            IpamConfig config,
            ControlLoop loop,
            IpamMesh mesh,
            IpamStore store,
            BiFunction<String, GossipChannel, GossipSender> channels,
            RandomGenerator random,
            Clock clock) {
        return start(config, loop, mesh, store, channels, random, clock, _ -> {});
    }

    /**
     * The same on a host whose interfaces have been read. As the allocator does not exist before
     * that, no start order lets it allocate an address that is on one of them.
     */
    public static Ipam start(
            IpamConfig config,
            HostInventory inventory,
            ControlLoop loop,
            IpamMesh mesh,
            IpamStore store,
            BiFunction<String, GossipChannel, GossipSender> channels,
            RandomGenerator random,
            Clock clock) {
        return startWithInventory(
                config, _ -> inventory, loop, mesh, store, channels, random, clock);
    }

    /**
     * Like {@code start}, with an inventory that depends on the range in use: that of the saved
     * ring, which may not be the configured one.
     */
    public static Ipam startWithInventory(
            IpamConfig config,
            Function<Cidr, HostInventory> inventory,
            ControlLoop loop,
            IpamMesh mesh,
            IpamStore store,
            BiFunction<String, GossipChannel, GossipSender> channels,
            RandomGenerator random,
            Clock clock) {
        Consumer<Estate> prepare =
                estate -> estate.begin(inventory.apply(estate.config().universe()));
        return start(config, loop, mesh, store, channels, random, clock, prepare);
    }

    private static Ipam start(
            IpamConfig config,
            ControlLoop loop,
            IpamMesh mesh,
            IpamStore store,
            BiFunction<String, GossipChannel, GossipSender> channels,
            RandomGenerator random,
            Clock clock,
            Consumer<Estate> prepare) {
        SavedIpam saved = saved(config, store, random);
        Estate estate = new Estate(RangeChange.initial(config, saved), mesh, store, saved);
        prepare.accept(estate);
        Allocator allocator =
                new Allocator(
                        estate,
                        random,
                        loop::nanoTime,
                        () -> TimeUnit.MILLISECONDS.toSeconds(clock.millis()));
        Safeguards safeguards = allocator.safeguards(config, loop, clock.millis());
        // First, so that a new neighbour gets our record before our ring.
        safeguards.register(channels);
        Ipam ipam = new Ipam(loop, estate, allocator, safeguards);
        Repair repair = new Repair(allocator, estate, loop, random);
        repair.sender(channels.apply(Repair.NAME, repair));
        allocator.repair(repair);
        IpamChannel channel = allocator.channel();
        IpamDeltas deltas = allocator.deltas(channel);
        deltas.sender(channels.apply(IpamDeltas.NAME, deltas));
        allocator.start(channels.apply(IpamChannel.NAME, channel));
        ipam.schedule();
        safeguards.start();
        return ipam;
    }

    /**
     * Has an administrator end the membership of its absent ephemeral hosts, and reclaim their
     * ranges. Called once on every host, on the control loop.
     *
     * @param ipam empty on a host without IPAM
     * @return stops it
     */
    public static Cancellable expireHosts(MeshRouter mesh, ControlLoop loop, Optional<Ipam> ipam) {
        HostExpiry expiry =
                new HostExpiry(
                        mesh, loop, ipam.map(it -> new HostExpiry.Ranges(it.allocator, it.estate)));
        expiry.start();
        return expiry::stop;
    }

    public Allocator allocator() {
        return allocator;
    }

    /** Describes the ring to a host that has a token. Called on the control loop, as all below. */
    public byte[] describeRing() {
        return join.describe();
    }

    /**
     * Checks this host against another's {@link #describeRing}. Unless it is on that ring, it
     * allocates nothing until the join is completed or cancelled, or a minute has passed.
     *
     * @return why it cannot join, with the remedy
     */
    public Optional<String> prepareJoin(byte[] ring) {
        return join.prepare(ring);
    }

    /** What this host sends with its request for a certificate, after {@link #prepareJoin}. */
    public byte[] offerRing(PeerName issuer) {
        return join.offer(issuer);
    }

    /** The offer of a host without IPAM, which neither brings a ring nor needs one. */
    public static byte[] offerWithoutIpam() {
        return new byte[1];
    }

    /** Whether the issuer may admit a host with this {@link #offerRing}. Changes nothing. */
    public boolean acceptsOffer(byte[] offer) {
        return join.offers().fits(offer);
    }

    /**
     * Gives an issuer without a ring one. Called in the same step as {@link #acceptsOffer}, when
     * the certificate has been issued.
     *
     * @param offer empty if the host has sent none
     */
    public void joinAdmitted(byte[] offer) {
        join.offers().admitted(offer);
    }

    public void cancelJoin() {
        join.cancel();
    }

    /**
     * To be called before this host connects to the network.
     *
     * @return fails with {@link IpamException} if {@link #prepareJoin} would refuse now
     */
    public CompletableFuture<Void> completeJoin(byte[] ring) {
        return join.complete(ring);
    }

    /** Whether this host has joined, and still waits for the ring or for a part of it. */
    public boolean isJoinPending() {
        return join.isPending();
    }

    /**
     * The peer whose current nickname this is; empty if there is none.
     *
     * @throws IpamException if it is also another peer's current or certified nickname
     */
    public Optional<PeerName> findPeer(String nickname) throws IpamException {
        return new PeerLookup(estate).find(nickname);
    }

    /** Ends: nothing is tried again any more. Called on the control loop. */
    public void stop() {
        nextTick.cancel();
        safeguards.stop();
        join.stop();
    }

    private void schedule() {
        nextTick =
                loop.schedule(
                        TICK_NANOS,
                        () -> {
                            schedule();
                            allocator.tick();
                        });
    }

    private static SavedIpam saved(IpamConfig config, IpamStore store, RandomGenerator random) {
        AddressRange universe = config.universe().range();
        SavedIpam fresh =
                new SavedIpam(
                        Ring.empty(universe, config.name()),
                        Map.of(),
                        new PaxosNode(config.name(), random.nextLong()),
                        Map.of());
        SavedIpam saved;
        try {
            saved = SavedIpam.decode(store.load(), fresh);
        } catch (GobException e) {
            LOG.log(Level.WARNING, "the saved addresses cannot be read: " + e.getMessage());
            return fresh;
        }
        if (!saved.ring().self().equals(config.name())) {
            LOG.log(Level.INFO, "Deleting persisted data for peername " + saved.ring().self());
            return fresh;
        }
        if (!saved.ring().isConsistent() || saved.ring().universe().cidrs().size() != 1) {
            return fresh;
        }
        boolean isForOtherRange = !saved.ring().universe().equals(universe);
        return isForOtherRange && saved.ring().isEmpty()
                ? new SavedIpam(
                        fresh.ring(),
                        saved.holdings(),
                        fresh.voter(),
                        Map.of(),
                        saved.recovery(),
                        Optional.empty())
                : saved;
    }
}
