package weave.tools.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.RangeCheck;
import weave.tools.support.HostException;

/** Whoever hands out addresses that others have cuts these off from the host. */
public final class FreeRange {
    private static final Logger LOG = System.getLogger("weaved");

    private FreeRange() {}

    /**
     * Looks whether the addresses to be handed out are free on this host.
     *
     * @throws HostException if they are not, and nobody has chosen them
     */
    public static void require(Optional<IpamSettings> settings, NodeConfig config) {
        settings.flatMap(ipam ->
                        RangeCheck.of(
                                ipam.range(),
                                config.bridge(),
                                ipam.chosen(),
                                config.databasePrefix()))
                .ifPresent(overlap -> {
                    String what =
                            "--ipalloc-range "
                                    + overlap.range()
                                    + " overlaps with existing "
                                    + overlap.other()
                                    + " on host: unless this is deliberate, pick another range and"
                                    + " set it on all hosts";
                    if (!overlap.allowed()) {
                        throw new HostException("default " + what);
                    }
                    LOG.log(Level.WARNING, what);
                });
    }
}
