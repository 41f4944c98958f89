package weave.kernel.vxlan;

import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import weave.core.fastdp.DirectStatus;
import weave.kernel.vxlan.maps.AddressPair;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.kernel.vxlan.program.RoutedProbe;

/**
 * Chooses the probes of one direct route, and decides from the responses whether it works. It
 * counts rounds instead of time, so a stall of this process is not taken for loss. Used by one
 * thread.
 *
 * <p>A network may filter only some addresses. Probes therefore alternate between a pair that is in
 * use and all addresses in turn, and a lost probe is repeated until it passes or its container is
 * gone.
 */
final class RouteHealth {
    /** The lease has expired by then, so this only decides status and the need for a new proof. */
    static final int MISSES_MAX = 4;

    /** The responses in a row that a route needs before packets move to it. */
    static final int RESPONSES_NEEDED = 3;

    /** Odd, so that full-size probes go to both kinds of pairs. */
    private static final int FULL_SIZE_PERIOD = 7;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private DirectStatus status = DirectStatus.pending("probing the path");
    private AddressPair rotation = new AddressPair(0, 0);
    private int token;
    private int misses;
    private int responses;
    private long sentNanos;
    private boolean isUsed;

    /** {@code null} once it has a response. */
    private RoutedProbe outstanding;

    RouteHealth(int firstToken) {
        token = firstToken;
    }

    /** Evaluates the last probe, and returns the next if one is due. Neither set may be empty. */
    Optional<RoutedProbe> round(
            RoutingMaps.Lease lease,
            NavigableSet<Integer> local,
            NavigableSet<Integer> remote,
            long nowNanos) {
        Predicate<AddressPair> exists =
                pair -> local.contains(pair.local()) && remote.contains(pair.remote());
        isUsed = lease.sample().isPresent();
        boolean isObsolete = outstanding != null && !exists.test(outstanding.addresses());
        if (isObsolete) {
            outstanding = null;
        } else if (outstanding != null) {
            evaluate(lease.token() == token);
        }
        if (!isObsolete
                && !isUrgent()
                && nowNanos - sentNanos < (isProven() ? IDLE_NANOS : BLOCKED_NANOS)) {
            return Optional.empty();
        }
        if (outstanding == null) {
            token++;
            AddressPair pair =
                    lease.sample()
                            .filter(exists)
                            .filter(_ -> token % 2 == 0)
                            .orElseGet(() -> rotate(local, remote));
            outstanding =
                    new RoutedProbe(pair, token, !isProven() || token % FULL_SIZE_PERIOD == 0);
        }
        sentNanos = nowNanos;
        return Optional.of(outstanding);
    }

    private void evaluate(boolean hasResponse) {
        responses = hasResponse ? Math.min(responses + 1, RESPONSES_NEEDED) : 0;
        misses = hasResponse ? 0 : Math.min(misses + 1, MISSES_MAX);
        if (responses == RESPONSES_NEEDED) {
            status = DirectStatus.ACTIVE;
        } else if (misses == MISSES_MAX) {
            String reason =
                    "probes between the container addresses "
                            + outstanding.addresses()
                            + " are lost";
            status = DirectStatus.blocked(reason);
        }
        if (hasResponse) {
            outstanding = null;
        }
    }

    private AddressPair rotate(NavigableSet<Integer> local, NavigableSet<Integer> remote) {
        rotation = new AddressPair(next(local, rotation.local()), next(remote, rotation.remote()));
        return rotation;
    }

    private static int next(NavigableSet<Integer> addresses, int last) {
        return Objects.requireNonNullElse(addresses.higher(last), addresses.first());
    }

    /** Whether the next round must follow quickly: packets are flowing, or a verdict is open. */
    boolean isUrgent() {
        return isProven() ? isUsed || misses > 0 : misses < MISSES_MAX;
    }

    /** Whether the last round missed a response on a route that is in use. */
    boolean isFailing() {
        return isProven() && misses > 0;
    }

    boolean isProven() {
        return status.equals(DirectStatus.ACTIVE);
    }

    DirectStatus status() {
        return status;
    }
}
