package weave.tools.weaved;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cni.CniOptions;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.ControlOptions;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.PasswordOptions;
import weave.tools.daemon.config.UsageException;
import weave.tools.datapath.DatapathOptions;
import weave.tools.datapath.TuningOptions;
import weave.tools.dns.DnsOptions;
import weave.tools.docker.autoattach.AutoAttachOptions;
import weave.tools.docker.plugin.PluginOptions;
import weave.tools.docker.proxy.ProxyOptions;
import weave.tools.ipam.IpamOptions;
import weave.tools.kubernetes.KubernetesOptions;
import weave.tools.policy.PolicyOptions;

/**
 * The flags as they were given: text, not yet looked at. {@link NodeConfig} gives them their
 * meaning. A flag that was not given is {@code null}.
 */
@Command(
        name = "weaved",
        sortOptions = false,
        usageHelpWidth = 80,
        header = "Joins this host to a weave network: one Ethernet switch across all its hosts.%n",
        customSynopsis = "weaved [<flag>...] [<peer>...]",
        descriptionHeading = "%n",
        description =
                "Containers attached to the bridge talk to those on the other hosts as if plugged"
                        + " into one switch. A peer is host[:port], with port 6783 by default; one"
                        + " that is up is enough, the others are found through it.",
        parameterListHeading = "%n",
        optionListHeading = "%nFlags:%n",
        footer = {
            "",
            "In the environment, WEAVE_PASSWORD, CONN_LIMIT, WEAVE_PORT, WEAVE_MTU and"
                    + " WEAVE_KEY_LOG stand in for --password, --conn-limit, --port, --mtu and"
                    + " --key-log, WEAVE_NO_FASTDP and WEAVE_NO_BRIDGED_FASTDP for --no-fastdp and"
                    + " --no-bridged-fastdp.",
            "",
            "For the sake of start scripts made for Weave Net these are accepted, without effect;"
                    + " the log names those that were given and why: --advertise-address, --bufsz,"
                    + " --expect-npc, --host-root, --peer-discovery-url, --pkt-debug, --proc-path,"
                    + " --profile, --token.",
            "",
            "Examples:",
            "  weaved                                  the first host",
            "  weaved --peers=host1,host2              another one",
            "  WEAVE_PASSWORD=... weaved host1         with everything encrypted",
            "  weaved --host=10.0.0.5 --trusted-subnets=10.0.0.0/24 host1",
            "  weaved --datapath=xdp --uplink=eth0     past the kernel, on a network card"
        })
final class WeavedOptions {
    @Parameters(paramLabel = "<peer>", description = "Peers to connect to, like --peers.")
    List<String> positionalPeers = new ArrayList<>();

    @Option(
            names = "--peers",
            paramLabel = "<peer>,...",
            description = "Peers to connect to, and to reconnect to.")
    List<String> peers = new ArrayList<>();

    @Option(
            names = {"--interface", "--weave-bridge"},
            paramLabel = "<name>",
            description = "The bridge containers are attached to; made if missing. [weave]")
    String bridge;

    @Option(
            names = {"--port", "-port"},
            paramLabel = "<port>",
            description = "The port of TCP and UDP. [6783]")
    String port;

    @Option(
            names = "--host",
            paramLabel = "<address>",
            description = "The address of this host to listen on; all if not given.")
    String host;

    @Option(
            names = "--name",
            paramLabel = "<mac>",
            description =
                    "This peer's name, unique in the network, like 7a:2f:9e:01:02:03. [the"
                            + " bridge's MAC, or one made of the machine's id]")
    String name;

    @Option(
            names = "--nickname",
            paramLabel = "<text>",
            description = "What people call this peer. [the host name]")
    String nickname;

    @Option(
            names = {"--password", "-password"},
            paramLabel = "<text>",
            description = "Encrypts everything; the same on every host.")
    String password;

    @Mixin PasswordOptions passwords = new PasswordOptions();

    @Option(
            names = "--frame-cipher",
            paramLabel = "<cipher>",
            description =
                    "Cipher for sleeve between weaved peers: auto (AEGIS-128L where both ends"
                            + " have it), aes-256-gcm, or secretbox, which Weave Net's peers"
                            + " always get. [auto]")
    String frameCipher;

    @Option(
            names = "--key-log",
            paramLabel = "<file>",
            description =
                    "Write the key of every encrypted connection to this file, for Wireshark. Who"
                            + " has the file can read the network. [nowhere]")
    String keyLog;

    @Option(
            names = "--trusted-subnets",
            paramLabel = "<cidr>,...",
            description = "Networks between whose hosts frames travel unencrypted.")
    List<String> trustedSubnets = new ArrayList<>();

    @Option(
            names = "--conn-limit",
            paramLabel = "<count>",
            description = "The most connections to other peers; 0 for no limit. [200]")
    String connectionLimit;

    @Option(
            names = "--no-discovery",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Connect to the given peers only. Others may still connect to this host.")
    boolean noDiscovery;

    @Option(
            names = "--no-topology-deltas",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Tell weaved peers of topology and addresses as Weave Net's: all of it.")
    boolean noTopologyDeltas;

    @Option(
            names = "--min-protocol-version",
            paramLabel = "1|2",
            description = "The oldest protocol spoken. [1]")
    String minProtocolVersion;

    @Option(
            names = "--mtu",
            paramLabel = "<bytes>",
            description = "Of the bridge and its containers, 68 to 65521. [1376]")
    String mtu;

    @Option(
            names = "--http-addr",
            paramLabel = "<address>",
            description =
                    "Where `weave` finds this daemon: host:port, the path of a unix socket, or"
                            + " nothing. [127.0.0.1:6784]")
    String httpAddress;

    @Option(
            names = "--status-addr",
            paramLabel = "<address>",
            description = "Where status alone is served. [127.0.0.1:6782]")
    String statusAddress;

    @Option(
            names = "--page",
            paramLabel = "loopback|everywhere|off",
            description =
                    "Who may see the live page, which --http-addr and --status-addr have:"
                            + " programs on this host, everybody, or nobody. [loopback]")
    String page;

    @Option(
            names = "--metrics-addr",
            paramLabel = "<address>",
            description = "Where metrics alone are served. [nowhere]")
    String metricsAddress;

    @Option(
            names = "--db-prefix",
            paramLabel = "<path>",
            description = "What the names of the state's files begin with. [/var/lib/weave/weave]")
    String databasePrefix;

    @Option(
            names = "--log-level",
            paramLabel = "debug|info|warning|error",
            description = "What the log has. [info]")
    String logLevel;

    @Option(
            names = "--time-scale",
            paramLabel = "<factor>",
            description =
                    "For test networks: divide the protocol's heartbeat intervals and timeouts by"
                            + " this, the same on every peer. [1]")
    String timeScale;

    @Mixin ControlOptions control = new ControlOptions();

    @Option(
            names = "--refuse-container-peers",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Refuse mesh connections and tunnel packets that come from containers.")
    boolean refusesPeers;

    @Mixin CniOptions cni = new CniOptions();

    @Mixin IpamOptions ipam = new IpamOptions();

    @Mixin DnsOptions dns = new DnsOptions();

    @Mixin DatapathOptions datapath = new DatapathOptions();

    @Mixin TuningOptions tuning = new TuningOptions();

    @Mixin KubernetesOptions kubernetes = new KubernetesOptions();

    @Mixin PolicyOptions policy = new PolicyOptions();

    @Mixin PluginOptions plugin = new PluginOptions();

    @Mixin AutoAttachOptions attach = new AutoAttachOptions();

    @Mixin ProxyOptions proxy = new ProxyOptions();

    @Option(
            names = "--resume",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Connect to the peers that the last run was connected to.")
    boolean resume;

    @Option(
            names = "--docker-api",
            paramLabel = "<address>",
            description =
                    "Where Docker listens, to be asked for containers; nothing if there is none."
                            + " [unix:///var/run/docker.sock]")
    String dockerApi;

    @Option(
            names = "--docker-bridge",
            paramLabel = "<name>",
            description = "Docker's bridge, kept apart from the switch. [docker0]")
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
            description = "Print this and exit.")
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
                passwords.settings(secret != null),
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
