package weave.tools.daemon.config;

import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.core.tuning.Tuning;
import weave.gossip.crypto.SessionListener;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.mesh.TrustedSubnets;
import weave.gossip.text.PlainText;
import weave.tools.datapath.DatapathArguments;
import weave.tools.datapath.DatapathSettings;
import weave.tools.datapath.TuningArguments;
import weave.tools.dns.DnsArguments;
import weave.tools.dns.DnsConfig;
import weave.tools.docker.plugin.PluginArguments;
import weave.tools.docker.plugin.PluginSettings;
import weave.tools.docker.proxy.ProxyArguments;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.ipam.IpamArguments;
import weave.tools.ipam.IpamSettings;
import weave.tools.kubernetes.KubernetesArguments;
import weave.tools.kubernetes.KubernetesSettings;
import weave.tools.policy.PolicyArguments;
import weave.tools.policy.PolicySettings;
import weave.tools.support.http.HttpAddress;
import weave.tools.weaved.WeavedOptions;

/**
 * Everything an operator can decide, checked.
 *
 * @param bridge the name of the bridge
 * @param mtu of the bridge, the TAP and the containers, in bytes
 * @param host the address to listen on; {@code null} for all
 * @param port of TCP and UDP
 * @param name this peer's name; {@code null} to find one
 * @param password {@code null} without one; never shown
 * @param passwords the password file and the transition mode
 * @param frameCipher restricts the ciphers that sleeve offers
 * @param keyLog the file for the keys of encrypted connections; empty if they are secret
 * @param connectionLimit 0 for no limit
 * @param topologyDeltas whether weaved neighbours are told what changed in the topology instead of
 *     whole records
 * @param minProtocolVersion 1 or 2
 * @param timeScale divides the timers of the protocol
 * @param control who may use the control API
 * @param confinement the limits on containers and pods
 * @param page who may look at it
 * @param databasePrefix what the paths of the state's files begin with
 * @param resume whether to go on with the last run's peers
 * @param docker where Docker listens
 * @param dockerBridge the name of Docker's bridge
 * @param ipam how addresses are handed out; empty if they are not
 * @param dns how names are served
 * @param datapath what carries frames
 * @param tuning how the dataplane uses the machine
 * @param kubernetes how a cluster is served; empty if none is
 * @param policy whose network policies are enforced
 * @param plugin how Docker is served as a network driver; empty if it is not
 * @param proxy how the proxy in front of Docker works; empty if there is none
 * @param attachesByLabel whether Docker's containers with WEAVE_CIDR are attached by themselves
 * @param peers to connect to, as given
 */
public record NodeConfig(
        String bridge,
        int mtu,
        Inet4Address host,
        int port,
        PeerName name,
        String nickname,
        byte[] password,
        PasswordSettings passwords,
        CipherChoice frameCipher,
        Optional<Path> keyLog,
        TrustedSubnets trustedSubnets,
        int connectionLimit,
        boolean discovery,
        boolean topologyDeltas,
        int minProtocolVersion,
        int timeScale,
        HttpAddress httpAddress,
        HttpAddress statusAddress,
        HttpAddress metricsAddress,
        ControlSettings control,
        ConfinementSettings confinement,
        PageAccess page,
        String databasePrefix,
        Level logLevel,
        boolean resume,
        HttpAddress docker,
        String dockerBridge,
        Optional<IpamSettings> ipam,
        DnsConfig dns,
        DatapathSettings datapath,
        Tuning tuning,
        Optional<KubernetesSettings> kubernetes,
        PolicySettings policy,
        Optional<PluginSettings> plugin,
        Optional<ProxySettings> proxy,
        boolean attachesByLabel,
        List<String> peers) {
    public static final String BRIDGE_DEFAULT = "weave";

    static final String HTTP_ADDRESS_DEFAULT = "127.0.0.1:6784";
    static final String STATUS_ADDRESS_DEFAULT = "127.0.0.1:6782";
    public static final String DOCKER_DEFAULT = "unix:///var/run/docker.sock";
    static final String DOCKER_BRIDGE_DEFAULT = "docker0";
    public static final String DATABASE_PREFIX_DEFAULT = "/var/lib/weave/weave";

    /** The mesh's parameters once the peer's name is known, and the short id to begin with. */
    public MeshConfig mesh(PeerName peerName, int shortId, SessionListener sessions) {
        return MeshConfig.builder(peerName, nickname)
                .shortId(shortId)
                .host(host)
                .port(port)
                .password(password)
                .trustedSubnets(trustedSubnets)
                .connectionLimit(connectionLimit)
                .discovery(discovery)
                .topologyDeltas(topologyDeltas)
                .protocolMin(minProtocolVersion)
                .timeScale(timeScale)
                .sessions(sessions)
                .build();
    }

    /** Whether a password is configured, directly or in a file. */
    public boolean isEncrypted() {
        return password != null || passwords.file().isPresent();
    }

    /** Whether the daemon runs unencrypted although an empty password was given explicitly. */
    public boolean isPasswordEmpty() {
        return control.hasEmptyPassword() && !isEncrypted();
    }

    /** Whether the password has blanks or quotes around it, which may have got there by mistake. */
    public boolean isPasswordDoubtful() {
        String text = password == null ? "" : new String(password, StandardCharsets.UTF_8);
        return !PlainText.value(text).equals(text);
    }

    /** Leaves the password out: it never reaches a log. */
    @Override
    public String toString() {
        return "NodeConfig[" + bridge + " port " + port + " peers " + peers + "]";
    }

    /**
     * Reads options and environment.
     *
     * @throws UsageException if one of them is wrong
     */
    public static NodeConfig of(WeavedOptions options, Environment environment) {
        Arguments arguments = new Arguments(environment);
        options.absent.check();
        if (options.resume && !(options.peers.isEmpty() && options.positionalPeers.isEmpty())) {
            throw new UsageException(
                    "--resume: you must not specify an initial peer list in conjunction with it");
        }
        String bridge = arguments.bridge(options.bridge);
        byte[] password = arguments.password(options.password);
        return new NodeConfig(
                bridge,
                arguments.mtu(options.mtu),
                arguments.host(options.host),
                arguments.port(options.port),
                arguments.name(options.name),
                arguments.nickname(options.nickname),
                password,
                options.passwords.settings(password != null),
                arguments.frameCipher(options.frameCipher),
                arguments.keyLog(options.keyLog),
                arguments.trustedSubnets(options.trustedSubnets),
                arguments.connectionLimit(options.connectionLimit),
                !options.noDiscovery,
                !options.noTopologyDeltas,
                arguments.minProtocolVersion(options.minProtocolVersion),
                arguments.timeScale(options.timeScale),
                arguments.address("--http-addr", options.httpAddress, HTTP_ADDRESS_DEFAULT),
                arguments.address("--status-addr", options.statusAddress, STATUS_ADDRESS_DEFAULT),
                arguments.address("--metrics-addr", options.metricsAddress, ""),
                options.control.settings(arguments.isPasswordEmpty(options.password)),
                options.confinement.settings(),
                arguments.page(options.page),
                arguments.databasePrefix(options.databasePrefix),
                arguments.logLevel(options.logLevel),
                options.resume,
                arguments.docker(options.dockerApi),
                arguments.dockerBridge(options.dockerBridge),
                IpamArguments.ipam(options.ipam),
                DnsArguments.dns(options.dns),
                DatapathArguments.datapath(options.datapath, bridge, environment),
                TuningArguments.tuning(options.tuning),
                KubernetesArguments.kubernetes(options.kubernetes, environment),
                PolicyArguments.policy(options.policy, options.kubernetes.isOn),
                PluginArguments.plugin(options.plugin),
                ProxyArguments.proxy(options.proxy, environment),
                PluginArguments.attachesByLabel(options.plugin),
                arguments.peers(options.peers, options.positionalPeers));
    }
}
