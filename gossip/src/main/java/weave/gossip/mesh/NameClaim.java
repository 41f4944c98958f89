package weave.gossip.mesh;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.gossip.topology.Peer;
import weave.gossip.wire.IdentityMessage;
import weave.gossip.wire.Incarnation;
import weave.gossip.wire.Incarnation.Standing;

/**
 * This peer's claim to its name, and the clones that it has seen.
 *
 * <pre>
 *   alone --- first neighbour ---> joined
 *      |                           |
 *      +-------> yielded <---------+      another running host has the better claim
 * </pre>
 *
 * Yielding is final for this run: the other host's containers keep their addresses while its daemon
 * is down, and it must find its name free when it returns.
 */
final class NameClaim {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);
    private static final int CLONES_MAX = 16;

    private final MeshTimes times;
    private final ControlLoop loop;
    private final Peer self;
    private final Neighbours neighbours;
    private final Set<Admission> verifiers = new HashSet<>();

    /** When each clone was last seen. */
    private final LinkedHashMap<IdentityStatus.Host, Long> clones = new LinkedHashMap<>();

    private Standing standing = Standing.ALONE;
    private Runnable verifiedListener = () -> {};
    private long sinceNanos;
    private IdentityStatus.Host yieldedTo;

    NameClaim(MeshTimes times, ControlLoop loop, Peer self, Neighbours neighbours) {
        this.times = times;
        this.loop = loop;
        this.self = self;
        this.neighbours = neighbours;
        this.sinceNanos = loop.nanoTime();
    }

    Incarnation incarnation() {
        long age = NANOSECONDS.toMillis(loop.nanoTime() - sinceNanos);
        return new Incarnation(self.uid(), standing, age);
    }

    /** Notes that a connection has been added. */
    void joined(MeshConnection connection) {
        enter(Standing.JOINED);
        clones.keySet().removeIf(clone -> clone.address().equals(connection.remoteHost()));
    }

    /**
     * Takes an incumbent's response to a challenge on our behalf. The incumbent's age is outdated
     * by the message's delay, so the comparison favours us, as the incumbent's favoured it. If both
     * find themselves older, the UIDs decide.
     */
    void answered(IdentityMessage.Alive alive) {
        Incarnation own = incarnation();
        Incarnation rival = alive.incumbent();
        boolean tie = alive.candidate().standing() == standing && rival.standing() == standing;
        if (rival.outranks(own) || (tie && rival.winsTieWith(own))) {
            yieldTo(alive.address());
        }
    }

    /** Leaves the mesh, because the running host at {@code address} keeps our name. */
    void yieldTo(String address) {
        IdentityStatus.Host rival = new IdentityStatus.Host(self.name(), address);
        if (standing != Standing.YIELDED) {
            LOG.log(Level.WARNING, collision(rival) + "; this host stays out of the mesh");
        }
        enter(Standing.YIELDED);
        yieldedTo = rival;
        neighbours.all().forEach(each -> each.close(collision(rival), CloseCause.CLONE));
    }

    /**
     * Why this host must not join a neighbour even if admitted; empty if it may. A neighbour may
     * admit a clone only because it does not know the incumbent, or while the incumbent is down.
     */
    Optional<String> exclusion() {
        return Optional.ofNullable(yieldedTo).map(NameClaim::collision);
    }

    /** Notes whether the peer at the other end of a connection is verifying us. */
    void verifiedBy(Admission admission, boolean inProgress) {
        if (inProgress) {
            verifiers.add(admission);
        } else if (verifiers.remove(admission) && verifiers.isEmpty()) {
            // The admission is still changing its state.
            loop.execute(() -> verifiedListener.run());
        }
    }

    void onVerified(Runnable listener) {
        verifiedListener = listener;
    }

    /** Notes a host that has the name of a running peer, and the weaker claim. */
    void sawClone(IdentityStatus.Host clone) {
        forgetOldClones();
        if (clones.remove(clone) == null) {
            LOG.log(Level.WARNING, refusal(clone));
        }
        clones.put(clone, loop.nanoTime());
        if (clones.size() > CLONES_MAX) {
            clones.pollFirstEntry();
        }
    }

    IdentityStatus status() {
        forgetOldClones();
        return new IdentityStatus(
                Optional.ofNullable(yieldedTo),
                !verifiers.isEmpty(),
                standing == Standing.JOINED,
                List.copyOf(clones.keySet()));
    }

    /** The reason for which a clone closes its connections. */
    static String collision(IdentityStatus.Host incumbent) {
        return "peer names collision: %s is already running as %s"
                .formatted(incumbent.describe(), incumbent.name());
    }

    /** The reason for which other peers close a clone's connections. */
    static String refusal(IdentityStatus.Host clone) {
        return "peer names collision: %s has the name of the running peer %s"
                .formatted(clone.describe(), clone.name());
    }

    private void enter(Standing next) {
        if (standing == next || standing == Standing.YIELDED) {
            return;
        }
        standing = next;
        sinceNanos = loop.nanoTime();
    }

    private void forgetOldClones() {
        long now = loop.nanoTime();
        clones.values().removeIf(seen -> now - seen > times.cloneMemory());
    }
}
