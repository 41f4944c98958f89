package weave.core.conductor;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import weave.core.udp.UdpAddress;

/**
 * The paths on which lanes have exhausted a firewall's states. They keep one lane while this daemon
 * runs, also in later connections: the limit covers the host's other flows too, so no larger number
 * is known to be safe. Used on the conductor's thread.
 */
final class LaneLimits {
    private static final int PATHS_MAX = 4096;

    /** What has shown the limit. */
    enum Cause {
        MAIN_FLOW("the main flow failed while lanes worked"),
        CONTROL("the control connection stalled while lanes were in use"),
        REFUSED_PORTS("only the first source ports got through");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        String text() {
            return text + "; does a firewall limit this host's states?";
        }
    }

    private record Path(UdpAddress local, UdpAddress remote) {
        Path {
            local = local.withPort(0);
            remote = remote.withPort(0);
        }
    }

    private final SequencedMap<Path, Cause> causes = new LinkedHashMap<>();

    Optional<Cause> of(UdpAddress local, UdpAddress remote) {
        return Optional.ofNullable(causes.get(new Path(local, remote)));
    }

    /** Returns false if the path is limited already. */
    boolean add(UdpAddress local, UdpAddress remote, Cause cause) {
        boolean isNew = causes.putIfAbsent(new Path(local, remote), cause) == null;
        if (causes.size() > PATHS_MAX) {
            causes.pollFirstEntry();
        }
        return isNew;
    }
}
