package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.gossip.mesh.AddressText;
import weave.gossip.mesh.Transport;
import weave.gossip.mesh.Wire;
import weave.linux.LinuxException;
import weave.tools.daemon.Closer;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.host.firewall.ContainerBridges;
import weave.tools.host.firewall.ContainerPeerFirewall;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.monitor.HostMonitor;

/**
 * {@code --refuse-container-peers}. Netfilter rules drop the containers' packets. The daemon also
 * checks each mesh connection itself, which covers the moment after a flush and containers that it
 * would dial, and makes no connection at all while the rules cannot be installed.
 */
public final class ConfinementService implements Service {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String FLAG = "--refuse-container-peers";

    private final ContainerBridges bridges;
    private final ContainerPeerFirewall firewall;
    private boolean hasLoggedRefusal;

    private ConfinementService(ContainerBridges bridges, ContainerPeerFirewall firewall) {
        this.bridges = bridges;
        this.firewall = firewall;
    }

    /**
     * Installs the rules, or without the flag removes those of an earlier run. Call it before any
     * mesh port is opened.
     *
     * @param closer stops the watch over the rules, which outlasts the services
     */
    static Optional<ConfinementService> open(HostMonitor host, NodeConfig config, Closer closer) {
        if (!config.refusesContainerPeers()) {
            remove(config.bridge()).forEach(line -> LOG.log(Level.WARNING, line));
            return Optional.empty();
        }
        ContainerBridges bridges = new ContainerBridges(config.bridge(), config.dockerBridge());
        ContainerPeerFirewall firewall = ContainerPeerFirewall.start(host, bridges, config.port());
        return Optional.of(new ConfinementService(bridges, closer.add(firewall)));
    }

    /** Removes the rules; returns what is left, a line each. */
    public static List<String> remove(String bridge) {
        List<String> left;
        try {
            left = ContainerPeerFirewall.remove(bridge);
        } catch (FirewallException | LinuxException refused) {
            left = List.of(refused.getMessage());
        }
        return left.stream().map(line -> "iptables: " + line).toList();
    }

    Transport screening(Transport transport) {
        return new ScreenedTransport(transport, this::refusal);
    }

    private Optional<String> refusal(Wire wire) {
        if (firewall.failure().isPresent()) {
            return Optional.of("the rules of " + FLAG + " are not installed");
        }
        try {
            InetAddress remote = wire.remoteAddress().getAddress();
            return bridges.leadingTo(remote, wire.localAddress().getAddress())
                    .map(bridge -> refuse(remote, bridge));
        } catch (RuntimeException unknown) {
            LOG.log(Level.DEBUG, "mesh connection refused", unknown);
            return Optional.of(FLAG + ": cannot check the address: " + unknown.getMessage());
        }
    }

    private String refuse(InetAddress remote, String bridge) {
        String reason =
                "%s is a container on %s, and %s is set"
                        .formatted(AddressText.of(remote), bridge, FLAG);
        // Only once: a container must not be able to fill the log.
        LOG.log(hasLoggedRefusal ? Level.DEBUG : Level.WARNING, "peer refused: " + reason);
        hasLoggedRefusal = true;
        return reason;
    }

    @Override
    public String name() {
        return "confinement";
    }

    @Override
    public List<Finding> findings() {
        return firewall.failure().map(ConfinementService::finding).stream().toList();
    }

    private static Finding finding(String failure) {
        return Finding.fail(
                Reasons.PEER_RULES_MISSING,
                FLAG,
                "no new mesh connections: cannot install the rules that refuse containers: "
                        + failure,
                "install iptables and ip6tables with their mangle tables, or nft alone, or set "
                        + FLAG
                        + "=false");
    }
}
