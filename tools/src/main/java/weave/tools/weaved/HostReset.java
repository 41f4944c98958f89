package weave.tools.weaved;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import weave.gossip.membership.Membership;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.bigtcp.BigTcpService;
import weave.tools.daemon.NodeState;
import weave.tools.daemon.StartRefusal;
import weave.tools.daemon.StateLock;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.datapath.ConfinementService;
import weave.tools.datapath.NodeBridge;
import weave.tools.datapath.NodeDatapath;
import weave.tools.datapath.NodeEncryption;
import weave.tools.docker.plugin.DiscoveryFile;
import weave.tools.firewalls.FirewallService;
import weave.tools.host.FallbackFile;
import weave.tools.host.OwnLinks;
import weave.tools.host.WeaveBridge;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.monitor.HostState;
import weave.tools.kubernetes.setup.ClusterSafeguardsCache;
import weave.tools.membership.Departure;
import weave.tools.membership.MemberFiles;
import weave.tools.policy.network.EnforcedFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;
import weave.tools.support.http.HttpAddress;

/**
 * Removes everything that a daemon, which has ended, left on its host: containers are unplugged,
 * bridge and rules go, and so does the state. What cannot be removed is logged, and the rest goes
 * all the same.
 */
public final class HostReset {
    private static final Logger LOG = System.getLogger("weaved");

    /** The prefix of Weave Net's ports, and of ours except those of Docker networks. */
    private static final String PORT_PREFIX = "vethwe";

    /** What a reset could not remove, a line each; only there if there is anything. */
    private static final String LEFT = "reset.left";

    private static final List<String> FILES =
            List.of(
                    "state.db",
                    "state.db.new",
                    "counters",
                    "workloads",
                    "workloads.new",
                    ClusterSafeguardsCache.FILE,
                    EnforcedFile.NAME,
                    EnforcedFile.NAME + ".new",
                    LEFT,
                    StartRefusal.FILE,
                    RootSocket.FILE,
                    StateLock.FILE);

    private HostReset() {}

    /** Where {@link #runAndNote} writes down what is left. */
    public static Path leftFile(NodeConfig config) {
        return Path.of(config.databasePrefix() + LEFT).toAbsolutePath();
    }

    /** A new start: what a reset before it could not remove is of no interest any more. */
    public static void forget(NodeConfig config) {
        try {
            Files.deleteIfExists(leftFile(config));
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot delete " + leftFile(config) + ": " + FileTrouble.reason(e));
        }
    }

    /**
     * Removes what can be, unless a daemon is at work.
     *
     * @return what is left, a line each
     * @throws HostException if one is
     */
    public static List<String> runAlone(DaemonConfig config) throws IOException {
        String prefix = config.node().databasePrefix();
        String advice = "stop it first: run weave stop with its --http-addr";
        if (WeaveBridge.isAtWork(config.node().bridge())) {
            throw new HostException(
                    "weaved is running on bridge " + config.node().bridge() + "; " + advice);
        }
        if (!Files.isDirectory(leftFile(config.node()).getParent())) {
            return run(config);
        }
        try (StateLock _ = StateLock.take(prefix, advice)) {
            return run(config);
        }
    }

    /**
     * Removes what can be.
     *
     * @return what is left, a line each
     */
    static List<String> run(DaemonConfig config) {
        List<String> left = new ArrayList<>();
        left.addAll(removePolicies(config.node().bridge()));
        left.addAll(removeFastDatapath(config));
        left.addAll(NodeEncryption.remove(config.node().bridge()));
        left.addAll(removeLinks(config.node().bridge()));
        left.addAll(removeRules(config.node()));
        left.addAll(FirewallService.remove(config.node()));
        left.addAll(ConfinementService.remove(config.node().bridge()));
        left.addAll(restoreUplinks(config.node().databasePrefix()));
        left.addAll(removeIdentity(config.node()));
        left.addAll(removeFiles(config.node().databasePrefix()));
        // A second daemon without Docker must leave the first one's file.
        if (!(config.node().docker() instanceof HttpAddress.Off)) {
            DiscoveryFile.removeDefault();
        }
        if (left.isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "Reset: bridge, interfaces, rules and state of this host are removed");
        }
        left.forEach(line -> LOG.log(Level.WARNING, "reset: " + line));
        return left;
    }

    /** The same for whoever asks for it and cannot see the log: what is left is in a file. */
    public static void runAndNote(DaemonConfig config) {
        List<String> left = run(config);
        if (!left.isEmpty()) {
            try {
                Files.write(leftFile(config.node()), left);
            } catch (IOException e) {
                LOG.log(Level.WARNING, leftFile(config.node()) + ": " + FileTrouble.reason(e));
            }
        }
    }

    /** Ports that somebody else has plugged in stay, and are to be open again. */
    private static List<String> removePolicies(String bridge) {
        try {
            PolicyEnforcer.removeAll(bridge);
            return List.of();
        } catch (LinuxException refused) {
            return List.of("network policy: " + refused.getMessage());
        }
    }

    private static List<String> restoreUplinks(String prefix) {
        try {
            BigTcpService.restoreUplinks(NodeState.look(prefix), HostState.KERNEL.snapshot());
            return List.of();
        } catch (IOException _) {
            // A state file that cannot be read must not prevent the reset that removes it.
            return List.of();
        } catch (LinuxException refused) {
            return List.of("BIG TCP: " + refused.getMessage());
        }
    }

    private static List<String> removeFastDatapath(DaemonConfig config) {
        try {
            NodeDatapath.remove(config.datapath());
            NodeBridge.removeDatapath(config.datapath(), HostReset::isContainerPort);
            return List.of();
        } catch (LinuxException | HostException refused) {
            return List.of("fast datapath: " + refused.getMessage());
        }
    }

    private static boolean isContainerPort(Link link) {
        return link.kind().equals("veth")
                && (link.name().startsWith(PORT_PREFIX) || OwnLinks.isPort(link));
    }

    /** Ports of other bridges are another daemon's. */
    private static List<String> removeLinks(String bridge) {
        try (Links links = new Links()) {
            int index = links.byName(bridge).map(Link::index).orElse(-1);
            for (Link link : links.all()) {
                boolean isPort = link.masterIndex() == index && isContainerPort(link);
                boolean isTap = link.name().equals(WeaveBridge.tapName(bridge));
                boolean isBridge = link.name().equals(bridge) && link.kind().equals("bridge");
                // The other end of a pair may have gone with the first.
                if ((isPort || isTap || isBridge) && links.byIndex(link.index()).isPresent()) {
                    links.delete(link);
                }
            }
            return List.of();
        } catch (LinuxException refused) {
            return List.of(refused.getMessage());
        }
    }

    private static List<String> removeRules(NodeConfig config) {
        try {
            return config.firewall(HostState.KERNEL).remove().stream()
                    .map(line -> "iptables: " + line)
                    .toList();
        } catch (FirewallException | LinuxException refused) {
            return List.of("iptables: " + refused.getMessage());
        }
    }

    private static List<String> removeIdentity(NodeConfig config) {
        List<String> left = new ArrayList<>();
        MemberFiles files = MemberFiles.of(config);
        files.stored().ifPresent(own -> depart(files, own));
        for (Path file : files.all()) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                left.add("cannot delete " + file + ": " + FileTrouble.reason(e));
            }
        }
        return left;
    }

    private static void depart(MemberFiles files, Membership own) {
        Departure.warning(own).ifPresent(line -> LOG.log(Level.WARNING, "reset: " + line));
        if (!Departure.isDue(own)) {
            return;
        }
        LOG.log(Level.WARNING, "reset: " + Departure.unannounced(own));
        try {
            files.saveDeparture(own);
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "reset: cannot save this host's departure: " + FileTrouble.reason(e));
        }
    }

    private static List<String> removeFiles(String prefix) {
        List<String> left = new ArrayList<>();
        for (String file : FILES) {
            try {
                Files.deleteIfExists(FallbackFile.of(Path.of(prefix + file)));
                Files.deleteIfExists(Path.of(prefix + file));
            } catch (IOException e) {
                left.add("cannot delete " + prefix + file + ": " + FileTrouble.reason(e));
            }
        }
        return left;
    }
}
