package weave.tools.weaved;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;
import weave.tools.docker.plugin.PluginSettings;
import weave.tools.policy.PolicySettings;
import weave.tools.policy.SourceRules;
import weave.tools.support.http.HttpAddress;

/**
 * Reports the security settings that the configuration leaves open, each with the line that closes
 * it. A finding's subject is the flag, so that all nodes of a cluster share one event.
 */
final class HardeningService implements Service {
    private static final Logger LOG = System.getLogger("weaved");

    private final NodeConfig config;
    private final Deployment deployment;
    private final PolicySettings policy;
    private final Secrets secrets;

    /** What protects the mesh at present, which changes with membership and the password file. */
    record Secrets(BooleanSupplier isEncrypted, BooleanSupplier hasPassword) {}

    /** Where the operator sets the daemon's flags and password. */
    private enum Deployment {
        HOST(
                "add the line %s to /etc/weave/weaved.conf and restart weaved",
                "run weave invite on one host, and the command that it prints on the next",
                "members"),
        KUBERNETES(
                "add %s to EXTRA_ARGS of the DaemonSet weave-net",
                "store the output of weave password generate in the Secret weave-passwd, key"
                        + " weave-passwd, and restart the DaemonSet weave-net",
                "passwords"),
        DOCKER_PLUGIN(
                "add %s to the plugin's EXTRA_ARGS with docker plugin set",
                "run weave password generate once, and set the plugin's WEAVE_PASSWORD to that"
                        + " password on every host",
                "passwords");

        private final String flagRemedy;
        private final String encryptionRemedy;

        Deployment(String flagRemedy, String encryptionRemedy, String page) {
            this.flagRemedy = flagRemedy;
            this.encryptionRemedy =
                    encryptionRemedy + "; for a running mesh see docs/operating/" + page + ".md";
        }

        static Deployment of(NodeConfig config, Optional<PluginSettings> plugin) {
            if (config.isKubernetesNode()) {
                return KUBERNETES;
            }
            return plugin.filter(PluginSettings::isManaged).isPresent() ? DOCKER_PLUGIN : HOST;
        }
    }

    HardeningService(
            NodeConfig config,
            Optional<PluginSettings> plugin,
            PolicySettings policy,
            Secrets secrets) {
        this.secrets = secrets;
        this.config = config;
        this.policy = policy;
        this.deployment = Deployment.of(config, plugin);
    }

    /** Also logs a missing password. The other settings are less urgent and stay out of the log. */
    static HardeningService of(
            NodeConfig config,
            Optional<PluginSettings> plugin,
            PolicySettings policy,
            Secrets secrets) {
        HardeningService hardening = new HardeningService(config, plugin, policy, secrets);
        if (!config.isEncrypted()) {
            Finding finding = hardening.noPassword();
            LOG.log(Level.WARNING, finding.message() + ": " + finding.remedy());
        }
        return hardening;
    }

    @Override
    public String name() {
        return FindingReport.HARDENING;
    }

    @Override
    public List<Finding> findings() {
        List<Finding> open = new ArrayList<>();
        boolean isEncrypted = secrets.isEncrypted().getAsBoolean();
        if (config.isPasswordEmpty() && !isEncrypted) {
            open.add(
                    Finding.warn(
                            Reasons.PASSWORD_EMPTY,
                            "--password",
                            "--password or WEAVE_PASSWORD is given but empty, so it protects"
                                    + " nothing",
                            "set the password, or remove the empty setting"));
        }
        if (!isEncrypted) {
            open.add(noPassword());
        } else if (config.minProtocolVersion() == 1 && secrets.hasPassword().getAsBoolean()) {
            open.add(
                    missingFlag(
                            Reasons.PROTOCOL_VERSION_1_ALLOWED,
                            "--min-protocol-version=2",
                            "protocol version 1 is accepted, which allows offline password"
                                    + " guessing and downgrades"));
        }
        if (config.httpAddress() instanceof HttpAddress.Tcp tcp
                && !config.control().isHttpReadOnly()) {
            open.add(controlApiOpen(tcp));
        }
        if (!config.refusesContainerPeers()) {
            open.add(
                    missingFlag(
                            Reasons.CONTAINER_PEERS_ALLOWED,
                            "--refuse-container-peers",
                            isEncrypted
                                    ? "containers can reach this host's mesh and tunnel ports"
                                    : "containers can join the mesh through this host"));
        }
        if (policy.isOn() && !policy.sources().isStrict()) {
            open.add(
                    missingFlag(
                            Reasons.FOREIGN_SOURCES_ALLOWED,
                            SourceRules.STRICT_FLAG,
                            "containers can send from addresses without a known owner, such as"
                                    + " those that an ipBlock allows"));
        }
        return open;
    }

    private Finding noPassword() {
        return Finding.warn(
                Reasons.NO_PASSWORD,
                "--password-file",
                "no password is set, so traffic is unencrypted and any host can join the mesh",
                deployment.encryptionRemedy);
    }

    private Finding controlApiOpen(HttpAddress.Tcp tcp) {
        String clients;
        if (!tcp.address().getAddress().isLoopbackAddress()) {
            clients = "any client on the network";
        } else if (deployment == Deployment.KUBERNETES) {
            clients = "any local user or hostNetwork pod";
        } else {
            clients = "any local user";
        }
        return missingFlag(
                Reasons.CONTROL_API_OPEN,
                "--http-read-only",
                clients + " can control this daemon through " + tcp);
    }

    private Finding missingFlag(String reason, String flag, String message) {
        return Finding.warn(reason, flag, message, deployment.flagRemedy.replace("%s", flag));
    }
}
