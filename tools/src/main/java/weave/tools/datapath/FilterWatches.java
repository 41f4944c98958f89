package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import weave.kernel.vxlan.VxlanDatapath;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.linux.LinuxException;
import weave.tools.host.firewall.BridgeFilters;
import weave.tools.host.firewall.FilterMonitor;
import weave.tools.host.firewall.FilterVerdict;
import weave.tools.host.firewall.FilterWatch;
import weave.tools.host.firewall.OutputFilters;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.host.monitor.HostState;

/**
 * Watches for netfilter rules that a bypass would skip, and turns the bypass off while there are
 * any.
 *
 * @param bridge watches the rules for bridged frames
 * @param output watches the rules that VXLAN meets in the host's IP stack; empty without VXLAN
 * @param monitor runs both
 */
record FilterWatches(FilterWatch bridge, Optional<FilterWatch> output, FilterMonitor monitor)
        implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");

    private static final String ON_BRIDGE = "bridge bypass is off: ";
    private static final String THROUGH_IP = "VXLAN is sent through the host's IP stack: ";

    static FilterWatches ofVxlan(
            HostMonitor host, DatapathConfig config, VxlanDatapath vxlan, BypassState state) {
        FilterWatch bridge = watchBridge(host, config, vxlan, state);
        FilterWatch output =
                new FilterWatch(
                        new OutputFilters(host), verdict -> heedOutput(vxlan, verdict.reason()));
        if (!output.reason().isEmpty()) {
            LOG.log(Level.INFO, THROUGH_IP + output.reason());
        }
        vxlan.direct(output.reason().isEmpty());
        return new FilterWatches(
                bridge,
                Optional.of(output),
                new FilterMonitor(host, vxlan::lookForGuests, bridge, output));
    }

    static FilterWatches ofBridge(
            HostMonitor host, DatapathConfig config, BridgeBypass bypass, BypassState state) {
        FilterWatch bridge = watchBridge(host, config, bypass, state);
        return new FilterWatches(
                bridge, Optional.empty(), new FilterMonitor(host, bypass::lookForGuests, bridge));
    }

    private static FilterWatch watchBridge(
            HostState host, DatapathConfig config, BridgeBypass bypass, BypassState state) {
        FilterWatch bridge =
                new FilterWatch(
                        new BridgeFilters(
                                host,
                                config.bridge(),
                                config.node().dockerBridge(),
                                config.range()),
                        verdict -> heedBridge(bypass, state, verdict));
        FilterVerdict first = bridge.verdict();
        if (!first.reason().isEmpty()) {
            log(first);
        }
        apply(bypass, state, first);
        return bridge;
    }

    private static void heedBridge(BridgeBypass bypass, BypassState state, FilterVerdict verdict) {
        if (!verdict.reason().equals(state.reason())) {
            log(verdict);
        }
        apply(bypass, state, verdict);
    }

    /** Nothing bypasses the bridge while the endpoint programs lack the verdict's addresses. */
    private static void apply(BridgeBypass bypass, BypassState state, FilterVerdict verdict) {
        try {
            state.set(verdict);
        } catch (LinuxException refused) {
            state.set(FilterVerdict.foreign(refused.getMessage()));
            throw refused;
        } finally {
            bypass.bypass(state.mode());
        }
    }

    private static void log(FilterVerdict verdict) {
        LOG.log(
                Level.INFO,
                switch (BypassState.modeFor(verdict)) {
                    case ALL -> "bridge bypass is on: " + BypassState.withoutRules(verdict);
                    case PER_CONNECTION, BY_ADDRESS ->
                            "bridge bypass is per connection: " + verdict.reason();
                    case OFF -> ON_BRIDGE + verdict.reason();
                });
    }

    private static void heedOutput(VxlanDatapath vxlan, String reason) {
        LOG.log(
                Level.INFO,
                reason.isEmpty()
                        ? "VXLAN bypasses the host's IP stack: no filter rules apply"
                        : THROUGH_IP + reason);
        vxlan.direct(reason.isEmpty());
    }

    @Override
    public void close() {
        monitor.close();
    }
}
