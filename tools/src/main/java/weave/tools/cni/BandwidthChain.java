package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import weave.kernel.link.Link;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.Bpf;

/**
 * Lets the chained plugin {@code bandwidth} limit a container's egress on kernels without TCX
 * (before Linux 6.6). That plugin adds an {@code ingress} qdisc to the port, which fails if our
 * programs' {@code clsact} is there. So the port stays down and off the bridge until the plugin has
 * run; attaching the programs then {@linkplain TrafficControl#addClsactKeepingRedirect converts}
 * the qdisc. A container cannot bring the host's end up, so no frame passes without policy.
 */
final class BandwidthChain {
    /** For a limit in the plugin's own configuration, which runtimes do not pass to ours. */
    static final String KEY = "awaitBandwidth";

    private static final String ANNOTATION = "kubernetes.io/egress-bandwidth";

    /** Plugins earlier in the chain can wait long for the iptables lock. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** An annotation does not imply that the plugin is chained, and the wait costs connectivity. */
    private static final Duration ANNOTATION_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Logger LOG = System.getLogger("weaved.cni");

    private BandwidthChain() {}

    /**
     * How long to wait for the egress limit that the configuration of an ADD announces.
     *
     * @return zero if it announces none
     * @throws CniException if {@link #KEY} is not a boolean
     */
    static Duration timeout(JsonNode configuration) {
        JsonNode explicit = configuration.path(KEY);
        ConfigValues.require(
                explicit.isMissingNode() || explicit.isBoolean(),
                KEY,
                explicit.asText(),
                "true or false, without quotes");
        JsonNode runtime = configuration.path("runtimeConfig");
        // The specification spells it egressRate, containerd EgressRate.
        JsonNode limits = runtime.path("bandwidth");
        if (explicit.asBoolean()
                || limits.path("egressRate").asDouble() > 0
                || limits.path("EgressRate").asDouble() > 0) {
            return TIMEOUT;
        }
        boolean isAnnotated = runtime.path("io.kubernetes.cri.pod-annotations").has(ANNOTATION);
        return isAnnotated ? ANNOTATION_TIMEOUT : Duration.ZERO;
    }

    /** Whether the port must not join the bridge before {@link #awaitPlugin} has returned. */
    static boolean delaysPort(InterfaceSpec spec) {
        return spec.bandwidthTimeout().isPositive() && !Bpf.hasTcx();
    }

    /** Returns when the plugin has added its filter, after the timeout, or on an interrupt. */
    static void awaitPlugin(Link port, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (TrafficControl control = new TrafficControl()) {
            while (!control.hasIngressRedirect(port)) {
                if (System.nanoTime() - deadline > 0) {
                    LOG.log(
                            Level.WARNING,
                            "no egress limit was set on {0} within {1} s: check that the CNI"
                                    + " configuration chains the plugin bandwidth",
                            port.name(),
                            timeout.toSeconds());
                    return;
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
