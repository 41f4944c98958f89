package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.vxlan.VxlanDatapath;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.kernel.vxlan.device.SleeveBypass;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfProgram;
import weave.tools.host.firewall.FilterVerdict;
import weave.tools.host.firewall.FilterWatch;
import weave.tools.host.monitor.HostMonitor;

/**
 * A bridge bypass with the watches that turn it off while rules would be skipped.
 *
 * @param programs empty if this datapath has no bypass, or it is off
 * @param watches empty if the bypass is off
 * @param offReason why it is off; "" if it is not, or if the datapath has none
 * @param state follows the watch of the bridge
 */
record WatchedBypass(
        Optional<BridgeBypass> programs,
        Optional<FilterWatches> watches,
        String offReason,
        BypassState state)
        implements NodeBypass {
    private static final Logger LOG = System.getLogger("weaved");
    private static final String NO_BYPASS = "--no-bypass";

    /** For Open vSwitch, which has no bypass. */
    static WatchedBypass none(DatapathConfig config) {
        removeLeftovers(config);
        return new WatchedBypass(
                Optional.empty(), Optional.empty(), "", stateOff("the datapath is Open vSwitch"));
    }

    static WatchedBypass ofVxlan(HostMonitor host, DatapathConfig config, VxlanDatapath vxlan) {
        if (!config.datapath().bypass()) {
            return new WatchedBypass(
                    Optional.of(vxlan), Optional.empty(), NO_BYPASS, stateOff(NO_BYPASS));
        }
        BypassState state = new BypassState(BypassState.UNWATCHED);
        FilterWatches watches = FilterWatches.ofVxlan(host, config, vxlan, state);
        return new WatchedBypass(Optional.of(vxlan), Optional.of(watches), "", state);
    }

    private static BypassState stateOff(String reason) {
        return new BypassState(FilterVerdict.foreign(reason));
    }

    /**
     * For a host on which user space carries all frames. A kernel that refuses only costs speed.
     */
    static NodeBypass ofUserSpace(
            HostMonitor host, DatapathConfig config, String tap, ProgramKeeper keeper) {
        if (!config.datapath().bypass()) {
            removeLeftovers(config);
            return off(NO_BYPASS);
        }
        return new OnDemandBypass(
                state -> startSleeve(host, config, tap, keeper, state), config.node().timeScale());
    }

    private static WatchedBypass startSleeve(
            HostMonitor host,
            DatapathConfig config,
            String tap,
            ProgramKeeper keeper,
            BypassState state) {
        try {
            SleeveBypass bypass = SleeveBypass.start(config.bridge(), tap, keeper);
            try {
                FilterWatches watches = FilterWatches.ofBridge(host, config, bypass, state);
                return new WatchedBypass(Optional.of(bypass), Optional.of(watches), "", state);
            } catch (RuntimeException failure) {
                bypass.close();
                throw failure;
            }
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, "bridge bypass is off: " + refused.getMessage());
            state.set(FilterVerdict.foreign(refused.getMessage()));
            return off(refused.getMessage());
        }
    }

    static WatchedBypass off(String reason) {
        return new WatchedBypass(Optional.empty(), Optional.empty(), reason, stateOff(reason));
    }

    private static void removeLeftovers(DatapathConfig config) {
        try {
            SleeveBypass.remove(config.bridge());
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, "cannot remove idle BPF programs: " + refused.getMessage());
        }
    }

    @Override
    public void guardBy(BpfProgram guard) {
        programs.ifPresent(bypass -> bypass.guardBy(guard));
    }

    @Override
    public void removeGuard() {
        programs.ifPresent(BridgeBypass::removeGuard);
    }

    @Override
    public void guardsChanged() {
        programs.ifPresent(BridgeBypass::guardsChanged);
    }

    @Override
    public Map<String, String> paths() {
        Map<String, String> paths = new LinkedHashMap<>();
        if (programs.isEmpty() && offReason.isEmpty()) {
            return paths;
        }
        FilterVerdict verdict =
                watches.map(all -> all.bridge().verdict()).orElse(FilterVerdict.foreign(offReason));
        paths.put(
                CONTAINERS,
                switch (BypassState.modeFor(verdict)) {
                    case ALL -> "past the bridge: " + BypassState.withoutRules(verdict);
                    case PER_CONNECTION, BY_ADDRESS ->
                            "past the bridge per connection: " + verdict.reason();
                    case OFF -> "over the bridge: " + verdict.reason();
                });
        if (programs.filter(VxlanDatapath.class::isInstance).isPresent()) {
            String output =
                    watches.flatMap(FilterWatches::output)
                            .map(FilterWatch::reason)
                            .orElse(offReason);
            paths.put(
                    "Sending",
                    output.isEmpty()
                            ? "past this host's IP stack if unencrypted: no filter rules apply"
                            : "through this host's IP stack: " + output);
        }
        List<String> exceptions = sleeve().map(SleeveBypass::exceptions).orElse(List.of());
        if (!exceptions.isEmpty()) {
            paths.put("Ports", String.join(", ", exceptions));
        }
        return paths;
    }

    private Optional<SleeveBypass> sleeve() {
        return programs.filter(SleeveBypass.class::isInstance).map(SleeveBypass.class::cast);
    }

    /** The VXLAN datapath is closed by the dataplane. */
    @Override
    public void close() {
        watches.ifPresent(FilterWatches::close);
        sleeve().ifPresent(SleeveBypass::close);
    }
}
