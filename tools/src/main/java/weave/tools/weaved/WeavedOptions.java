package weave.tools.weaved;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.bigtcp.BigTcpOptions;
import weave.tools.cni.CniOptions;
import weave.tools.cni.CniSetupOptions;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.ControlOptions;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.IdentityOptions;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.PasswordOptions;
import weave.tools.daemon.config.UsageException;
import weave.tools.datapath.DatapathOptions;
import weave.tools.datapath.TuningOptions;
import weave.tools.discovery.DiscoveryOptions;
import weave.tools.dns.DnsOptions;
import weave.tools.docker.autoattach.AutoAttachOptions;
import weave.tools.docker.plugin.PluginOptions;
import weave.tools.docker.proxy.ProxyOptions;
import weave.tools.firewalls.FirewallOptions;
import weave.tools.flows.FlowOptions;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.RangesOptions;
import weave.tools.kubernetes.setup.KubernetesOptions;
import weave.tools.mesh.traversal.TraversalOptions;
import weave.tools.policy.NodeEgressOptions;
import weave.tools.policy.PolicyOptions;

/**
 * The flags as they were given: text, not yet looked at. {@link NodeConfig} gives them their
 * meaning. A flag that was not given is {@code null}.
 */
@Command(
        name = "weaved",
        sortOptions = false,
        usageHelpWidth = 80,
        header =
                "Connects this host to a weave overlay network: a virtual Ethernet switch across"
                        + " hosts.%n",
        customSynopsis = "weaved [<flag>...] [<peer>...]",
        descriptionHeading = "%n",
        description =
                "Containers attached to the bridge reach containers on the other hosts at layer 2."
                        + " A peer is host[:port], with port 6783 by default. One reachable peer is"
                        + " enough; the others are discovered through it. Defaults are shown in"
                        + " brackets.",
        parameterListHeading = "%n",
        optionListHeading = "%nFlags:%n",
        footer = {
            "",
            "Environment variables: WEAVE_PASSWORD, CONN_LIMIT, WEAVE_PORT, WEAVE_MTU,"
                + " WEAVE_KEY_LOG, WEAVE_NO_FASTDP and WEAVE_NO_BRIDGED_FASTDP set --password,"
                + " --conn-limit, --port, --mtu, --key-log, --no-fastdp and --no-bridged-fastdp. A"
                + " flag overrides its variable.",
            "",
            "These Weave Net flags are accepted for compatibility and have no effect; the log lists"
                    + " any that were given, with the reason: --bufsz,"
                    + " --host-root, --peer-discovery-url, --pkt-debug, --proc-path, --profile,"
                    + " --token.",
            "",
            "Examples:",
            "  weaved                                  the first host",
            "  weaved --peers=host1,host2              join an existing network",
            "  WEAVE_PASSWORD=... weaved host1         encrypt all traffic",
            "  weaved --host=10.0.0.5 --trusted-subnets=10.0.0.0/24 host1",
            "  weaved --datapath=xdp --uplink=eth0     kernel bypass with AF_XDP"
        })
final class WeavedOptions {
    @Parameters(paramLabel = "<peer>", description = "Peers to connect to, like --peers.")
    List<String> positionalPeers = new ArrayList<>();

    @Option(
            names = "--peers",
            paramLabel = "<peer>,...",
            description = "Peers to connect to, as host[:port]; lost connections are retried.")
    List<String> peers = new ArrayList<>();

    @Option(
            names = {"--interface", "--weave-bridge"},
            paramLabel = "<name>",
            description =
                    "Linux bridge that containers are attached to; created if missing. [weave]")
    String bridge;

    @Option(
            names = {"--port", "-port"},
            paramLabel = "<port>",
            description =
                    "TCP and UDP port of the mesh; the fast datapath (VXLAN) uses the next UDP"
                            + " port. [6783]")
    String port;

    @Option(
            names = "--host",
            paramLabel = "<address>",
            description = "Local IP address to listen on and connect from. [all addresses]")
    String host;

    @Option(
            names = "--name",
            paramLabel = "<mac>",
            description =
                    "Peer name in MAC address form, such as 7a:2f:9e:01:02:03; must be unique in"
                            + " the mesh. [the bridge's MAC, or derived from the machine ID]")
    String name;

    @Option(
            names = "--nickname",
            paramLabel = "<text>",
            description = "Human-readable peer name, shown in status and logs. [the hostname]")
    String nickname;

    @Option(
            names = {"--password", "-password"},
            paramLabel = "<text>",
            description = "Encrypt the mesh with this password; must be the same on every host.")
    String password;

    @Mixin PasswordOptions passwords = new PasswordOptions();

    @Mixin IdentityOptions identity = new IdentityOptions();

    @Option(
            names = "--frame-cipher",
            paramLabel = "<cipher>",
            description =
                    "Encryption cipher for sleeve between weaved peers: auto (AEGIS-128L if both"
                        + " ends support it), aes-256-gcm or secretbox. Weave Net peers always use"
                        + " secretbox. [auto]")
    String frameCipher;

    @Option(
            names = "--key-log",
            paramLabel = "<file>",
            description =
                    "Write the session keys of all encrypted connections to this file, for"
                            + " Wireshark. Anyone who can read it can decrypt the traffic. [off]")
    String keyLog;

    @Option(
            names = "--trusted-subnets",
            paramLabel = "<cidr>,...",
            description =
                    "Subnets (CIDR) whose hosts exchange container traffic without encryption.")
    List<String> trustedSubnets = new ArrayList<>();

    @Option(
            names = "--conn-limit",
            paramLabel = "<count>",
            description = "Maximum number of peer connections; 0 for no limit. [200]")
    String connectionLimit;

    @Option(
            names = "--no-discovery",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Disable peer discovery: connect only to the given peers. Inbound connections"
                            + " are still accepted.")
    boolean noDiscovery;

    @Option(
            names = "--no-topology-deltas",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Disable incremental gossip: send weaved peers full topology and IPAM updates,"
                            + " as for Weave Net peers.")
    boolean noTopologyDeltas;

    @Option(
            names = "--min-protocol-version",
            paramLabel = "1|2",
            description = "Minimum mesh protocol version to accept. [1]")
    String minProtocolVersion;

    @Option(
            names = "--mtu",
            paramLabel = "<bytes>",
            description = "MTU of the bridge and the containers' interfaces, 68 to 65521. [1376]")
    String mtu;

    @Option(
            names = "--http-addr",
            paramLabel = "<address>",
            description =
                    "Listen address of the HTTP API that the weave command uses: host:port or the"
                            + " path of a unix socket; empty disables it. [127.0.0.1:6784]")
    String httpAddress;

    @Option(
            names = "--status-addr",
            paramLabel = "<address>",
            description =
                    "Listen address for read-only HTTP status and metrics; empty disables it."
                            + " [127.0.0.1:6782]")
    String statusAddress;

    @Option(
            names = "--page",
            paramLabel = "loopback|everywhere|off",
            description =
                    "Access to the live web page (dashboard) on --http-addr and --status-addr: from"
                            + " this host only, from any client, or off. [loopback]")
    String page;

    @Option(
            names = "--metrics-addr",
            paramLabel = "<address>",
            description = "Listen address that serves only Prometheus metrics. [off]")
    String metricsAddress;

    @Option(
            names = "--db-prefix",
            paramLabel = "<path>",
            description = "Path prefix of the state files. [/var/lib/weave/weave]")
    String databasePrefix;

    @Option(
            names = "--log-level",
            paramLabel = "debug|info|warning|error",
            description = "Minimum severity of log messages. [info]")
    String logLevel;

    @Option(
            names = "--time-scale",
            paramLabel = "<factor>",
            description =
                    "For test networks: divide the protocol's heartbeat intervals and timeouts by"
                            + " this factor; must be the same on every peer. [1]")
    String timeScale;

    @Mixin ControlOptions control = new ControlOptions();

    @Option(
            names = "--refuse-container-peers",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Refuse mesh connections and tunnel packets that come from containers.")
    boolean refusesPeers;

    @Mixin FirewallOptions firewall = new FirewallOptions();

    @Mixin CniOptions cni = new CniOptions();

    @Mixin CniSetupOptions cniSetup = new CniSetupOptions();

    @Mixin IpamOptions ipam = new IpamOptions();

    @Mixin RangesOptions ranges = new RangesOptions(ipam);
    @Mixin FlowOptions flows = new FlowOptions();

    @Mixin DiscoveryOptions discovery = new DiscoveryOptions(ipam);

    @Mixin BigTcpOptions bigTcp = new BigTcpOptions();

    @Mixin TraversalOptions traversal = new TraversalOptions();

    @Mixin DnsOptions dns = new DnsOptions();

    @Mixin DatapathOptions datapath = new DatapathOptions();

    @Mixin TuningOptions tuning = new TuningOptions();

    @Mixin KubernetesOptions kubernetes = new KubernetesOptions();

    @Mixin PolicyOptions policy = new PolicyOptions();

    @Mixin NodeEgressOptions nodeEgress = new NodeEgressOptions();

    @Mixin PluginOptions plugin = new PluginOptions();

    @Mixin AutoAttachOptions attach = new AutoAttachOptions();

    @Mixin ProxyOptions proxy = new ProxyOptions();

    @Option(
            names = "--resume",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Connect to the peer list saved by the previous run.")
    boolean resume;

    @Option(
            names = "--handover",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Take over from a running daemon that has this flag, and hand over to the"
                            + " next.")
    boolean handover;

    @Option(
            names = "--health-file",
            paramLabel = "<file>",
            description = "Rewrite this file every 5 s while the daemon is healthy, for probes.")
    String healthFile;

    @Option(
            names = "--docker-api",
            paramLabel = "<address>",
            description =
                    "Address of the Docker API, used to look up containers; empty disables it."
                            + " [unix:///var/run/docker.sock]")
    String dockerApi;

    @Option(
            names = "--docker-bridge",
            paramLabel = "<name>",
            description =
                    "Docker's bridge, which iptables rules isolate from the overlay. [docker0]")
    String dockerBridge;

    /** For {@code weave reset}, where no daemon runs. */
    @Option(names = "--reset", hidden = true)
    boolean reset;

    @Option(
            names = "--print-peer-name",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Print this peer's name and exit.")
    boolean printPeerName;

    @Option(
            names = {"--version", "-version"},
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Print the version and exit.")
    boolean version;

    @Option(
            names = {"--help", "-h"},
            usageHelp = true,
            description = "Print this help and exit.")
    boolean help;

    /** What libexec/train runs, instead of a daemon: see the package {@code weaved}. */
    @Option(names = "--rehearse", hidden = true)
    String rehearsalFolder;

    @Mixin AbsentOptions absent = new AbsentOptions();

    /**
     * Validates the flags that features share.
     *
     * @throws UsageException if one of them is wrong
     */
    NodeConfig node(Environment environment) {
        Arguments arguments = new Arguments(environment);
        absent.check();
        if (resume && !(peers.isEmpty() && positionalPeers.isEmpty())) {
            throw new UsageException(
                    "--resume: you must not specify an initial peer list in conjunction with it");
        }
        byte[] secret = arguments.password(password);
        return new NodeConfig(
                arguments.bridge(bridge),
                arguments.mtu(mtu),
                arguments.host(host),
                arguments.port(port),
                arguments.name(name),
                arguments.nickname(nickname),
                secret,
                passwords.settings(secret != null, kubernetes.isOn),
                identity.settings(arguments.databasePrefix(databasePrefix), kubernetes.isOn),
                arguments.frameCipher(frameCipher),
                arguments.keyLog(keyLog),
                arguments.trustedSubnets(trustedSubnets),
                arguments.connectionLimit(connectionLimit),
                !noDiscovery,
                !noTopologyDeltas,
                arguments.minProtocolVersion(minProtocolVersion),
                arguments.timeScale(timeScale),
                arguments.address("--http-addr", httpAddress, NodeConfig.HTTP_ADDRESS_DEFAULT),
                arguments.address(
                        "--status-addr", statusAddress, NodeConfig.STATUS_ADDRESS_DEFAULT),
                arguments.address("--metrics-addr", metricsAddress, ""),
                control.settings(arguments.isPasswordEmpty(password)),
                refusesPeers,
                arguments.page(page),
                arguments.databasePrefix(databasePrefix),
                arguments.logLevel(logLevel),
                resume,
                arguments.docker(dockerApi),
                arguments.dockerBridge(dockerBridge),
                kubernetes.isOn,
                arguments.peers(peers, positionalPeers));
    }
}
