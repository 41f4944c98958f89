package weave.tools.workload;

import java.util.function.IntSupplier;
import weave.tools.host.BridgeType;
import weave.tools.host.SwitchPorts;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.monitor.HostState;

/**
 * The switch that this host's containers are attached to.
 *
 * @param bridge the name of the bridge, or of the datapath in its place
 * @param mtu gives that of new containers' interfaces
 * @param ports adds ports; with network policy, each gets the policy programs first
 */
public record LocalSwitch(
        String bridge,
        BridgeType type,
        IntSupplier mtu,
        SwitchPorts ports,
        HostState host,
        Firewall firewall) {}
