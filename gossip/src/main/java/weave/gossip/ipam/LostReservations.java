package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Warns that addresses which were reserved over HTTP, and are on no interface, were lost with the
 * previous router's state.
 */
final class LostReservations {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    /** An hour of the allocator's ticks: nothing shows when the operator is done. */
    private static final int TICKS = 720;

    private IpamProblem problem;
    private int ticksLeft;

    /** Warns at the start, before anything is allocated. */
    void suspect(Cidr universe) {
        warn(universe, "Addresses");
    }

    /**
     * Adds a number from the ring that a peer has sent. Its counts lag, so none is no proof.
     *
     * @param missing how many more addresses it counts as in use here than were found
     */
    void count(Cidr universe, long missing) {
        if (missing > 0 && problem != null) {
            warn(universe, "Addresses (the ring counts " + missing + ")");
        }
    }

    void tick() {
        if (problem != null && --ticksLeft == 0) {
            problem = null;
        }
    }

    Optional<IpamProblem> problem() {
        return Optional.ofNullable(problem);
    }

    private void warn(Cidr universe, String what) {
        ticksLeft = TICKS;
        problem =
                new IpamProblem(
                        IpamReasons.UNKNOWN_RESERVATIONS,
                        false,
                        universe.toString(),
                        "this host started without its saved state. "
                                + what
                                + " that were reserved with POST /ip and are on no attached"
                                + " interface may be allocated again",
                        "reserve those again with PUT /ip/<id>/<address>/<length>");
        LOG.log(Level.WARNING, "IPAM: " + problem.message() + "; " + problem.remedy());
    }
}
