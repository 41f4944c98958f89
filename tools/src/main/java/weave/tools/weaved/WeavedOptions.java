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
        header = "Connects this host's containers to a weave overlay network.",
        customSynopsis = "weaved [<flag>...] [<peer>...] [@<file>]",
        description =
                "One reachable peer is enough; the others are discovered. A file holds more flags"
                        + " and peers; the service reads /etc/weave/weaved.conf. Defaults are in"
                        + " brackets; every switch also accepts =false.",
        footer = {
            "",
            "Environment variables: WEAVE_PASSWORD, WEAVE_PORT, WEAVE_MTU, WEAVE_KEY_LOG,"
                    + " CONN_LIMIT, DOCKER_BRIDGE and, with any value, WEAVE_NO_FASTDP and"
                    + " WEAVE_NO_BRIDGED_FASTDP set the corresponding flag unless it is given.",
            "",
            "Older spellings: -password, -port, -version; --weave-bridge for --interface;"
                    + " --iprange and -iprange for --ipalloc-range; --init-peer-count and"
                    + " --observer for --ipalloc-init.",
            "",
            "Weave Net's flags that are accepted and ignored: --bufsz, --host-root,"
                    + " --peer-discovery-url, --pkt-debug, --proc-path, --profile, --token.",
            "",
            FlagHelp.EXAMPLES,
            "  weaved                                  start the first host",
            "  weaved --peers=host1,host2              join a network, unencrypted",
            "  weaved --password-file=secret host1     join with a shared password",
            "  weave invite                            admit a host by token instead"
        })
final class WeavedOptions {
    @Parameters(paramLabel = "<peer>", description = "Peers to connect to, like --peers.")
    List<String> positionalPeers = new ArrayList<>();

    @Option(
            names = "--peers",
            paramLabel = "<peer>,...",
            description = "Peers to connect to, as host[:port].")
    List<String> peers = new ArrayList<>();

    @Option(
            names = {"--interface", "--weave-bridge"},
            paramLabel = "<name>",
            description = "Name of the containers' bridge. [weave]")
    String bridge;

    @Option(
            names = {"--port", "-port"},
            paramLabel = "<port>",
            description = "TCP and UDP port of the mesh; VXLAN uses the next UDP port. [6783]")
    String port;

    @Option(
            names = "--host",
            paramLabel = "<address>",
            description =
                    "Local IP address to listen on and connect from; limits the mesh to its"
                            + " family. [all]")
    String host;

    @Option(
            names = "--name",
            paramLabel = "<mac>",
            description = "Peer name, a MAC address that is unique in the mesh. [derived]")
    String name;

    @Option(
            names = "--nickname",
            paramLabel = "<text>",
            description = "Human-readable peer name. [the hostname]")
    String nickname;

    @Option(
            names = {"--password", "-password"},
            paramLabel = "<text>",
            description = "Encrypt the mesh with this password, the same on every host.")
    String password;

    @Mixin PasswordOptions passwords = new PasswordOptions();

    @Mixin IdentityOptions identity = new IdentityOptions();

    @Option(
            names = "--frame-cipher",
            paramLabel = "<cipher>",
            description =
                    "Sleeve's cipher between weaved peers: auto (prefers AEGIS-128L), aes-256-gcm"
                            + " or secretbox. [auto]")
    String frameCipher;

    @Option(
            names = "--key-log",
            paramLabel = "<file>",
            description =
                    "Write session keys to this file, for Wireshark. Any reader can decrypt the"
                            + " traffic.")
    String keyLog;

    @Option(
            names = "--trusted-subnets",
            paramLabel = "<cidr>,...",
            description = "Hosts in these subnets exchange container traffic unencrypted.")
    List<String> trustedSubnets = new ArrayList<>();

    @Option(
            names = "--conn-limit",
            paramLabel = "<count>",
            description = "Maximum number of peer connections; 0 is unlimited. [200]")
    String connectionLimit;

    @Option(
            names = "--no-discovery",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Connect only to the given peers, not to others learned by gossip;"
                            + " still accept inbound connections. Implies --no-nat-traversal.")
    boolean noDiscovery;

    @Option(
            names = "--no-topology-deltas",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Disable incremental gossip: send whole records, and the full state every 30"
                            + " s.")
    boolean noTopologyDeltas;

    @Option(
            names = "--min-protocol-version",
            paramLabel = "1|2",
            description = "Lowest mesh protocol version; 1 permits offline password guessing. [1]")
    String minProtocolVersion;

    @Option(
            names = "--mtu",
            paramLabel = "<bytes>",
            description =
                    "MTU of the containers, 68 to 65521, or auto to derive it from the uplink."
                            + " [1376]")
    String mtu;

    @Option(
            names = "--http-addr",
            paramLabel = "<address>",
            description =
                    "Address of the full API: host:port or a socket path; empty disables it."
                            + " [127.0.0.1:6784]")
    String httpAddress;

    @Option(
            names = "--status-addr",
            paramLabel = "<address>",
            description =
                    "Address of the read-only pages; may equal --http-addr. Empty disables it."
                            + " [127.0.0.1:6782]")
    String statusAddress;

    @Option(
            names = "--page",
            paramLabel = "loopback|everywhere|off",
            description = "Where --http-addr and --status-addr serve the live page. [loopback]")
    String page;

    @Option(
            names = "--metrics-addr",
            paramLabel = "<address>",
            description = "Address that serves only metrics.")
    String metricsAddress;

    @Option(
            names = "--db-prefix",
            paramLabel = "<path>",
            description = "Path prefix of the state files. [/var/lib/weave/weave]")
    String databasePrefix;

    @Option(
            names = "--log-level",
            paramLabel = "debug|info|warning|error",
            description = "Minimum severity to log. [info]")
    String logLevel;

    @Option(
            names = "--time-scale",
            paramLabel = "<factor>",
            description =
                    "For tests: divide heartbeat intervals and timeouts by up to 10; the same on"
                            + " every host. [1]")
    String timeScale;

    @Mixin ControlOptions control = new ControlOptions();

    @Option(
            names = "--refuse-container-peers",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Refuse mesh connections and tunnel packets from containers.")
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
            description =
                    "Connect to the previous run's peers, including changes by weave"
                            + " connect and weave forget. No peers may be given with this flag.")
    boolean resume;

    @Option(
            names = "--handover",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Take over from a running daemon that also has this flag, and let a"
                            + " later daemon take over from this one.")
    boolean handover;

    @Option(
            names = "--health-file",
            paramLabel = "<file>",
            description =
                    "Every 5 s while the daemon is healthy, write its state (running or"
                            + " standby), the system's uptime and the daemon's PID to this file.")
    String healthFile;

    @Option(
            names = "--docker-api",
            paramLabel = "<address>",
            description =
                    "Docker's API, as unix://<path> or tcp://<host>:<port>; empty disables its"
                            + " use. [unix:///var/run/docker.sock]")
    String dockerApi;

    @Option(
            names = "--docker-bridge",
            paramLabel = "<name>",
            description = "Docker's bridge, which is isolated from the overlay. [docker0]")
    String dockerBridge;

    /** For {@code weave reset}, where no daemon runs. */
    @Option(names = "--reset", hidden = true)
    boolean reset;

    @Option(
            names = "--print-peer-name",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Print the peer name and exit, writing no file.")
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
            description = "Print the help and exit.")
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
                arguments.isMtuAutomatic(mtu),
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
