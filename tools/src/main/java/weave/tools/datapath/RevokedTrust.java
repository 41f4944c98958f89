package weave.tools.datapath;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import weave.gossip.store.StateStore;
import weave.tools.host.WeaveBridge;
import weave.tools.support.HostException;

/**
 * Removes the last run's kernel datapath when {@code --trusted-subnets} has lost an entry, or
 * {@code --encryption-transition} has ended. Its entries would go on sending unencrypted to those
 * hosts until they expire.
 */
public final class RevokedTrust {
    private static final String KEY = "trusted-subnets";

    /** Stands for the transition mode among the subnets. */
    private static final String TRANSITION = "transition";

    private RevokedTrust() {}

    /**
     * Call it before the datapath is opened.
     *
     * @param isTapInherited whether the TAP exists because a predecessor has passed it
     * @throws HostException if the kernel refuses
     */
    public static void enforce(DatapathConfig config, StateStore store, boolean isTapInherited) {
        List<String> now = new ArrayList<>(config.node().trustedSubnets().texts());
        if (config.node().passwords().isTransition()) {
            now.add(TRANSITION);
        }
        List<String> before =
                store.get(KEY)
                        .map(value -> new String(value, UTF_8).lines().toList())
                        .orElse(List.of());
        // If another daemon has the bridge, this start fails and must leave it alone.
        if (now.equals(before) || (!isTapInherited && WeaveBridge.isAtWork(config.bridge()))) {
            return;
        }
        if (config.node().isEncrypted() && !now.containsAll(before)) {
            NodeDatapath.silence(config);
        }
        store.putOrDefer(KEY, String.join("\n", now).getBytes(UTF_8));
    }
}
