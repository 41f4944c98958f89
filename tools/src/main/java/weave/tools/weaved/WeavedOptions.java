package weave.tools.weaved;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.daemon.config.ConfinementOptions;
import weave.tools.daemon.config.ControlOptions;
import weave.tools.daemon.config.PasswordOptions;
import weave.tools.datapath.DatapathOptions;
import weave.tools.datapath.TuningOptions;
import weave.tools.dns.DnsOptions;
import weave.tools.docker.plugin.PluginOptions;
import weave.tools.docker.proxy.ProxyOptions;
import weave.tools.ipam.IpamOptions;
import weave.tools.kubernetes.KubernetesOptions;
import weave.tools.policy.PolicyOptions;

/**
 * The flags as they were given: text, not yet looked at. {@link
 * weave.tools.daemon.config.NodeConfig} gives them their meaning. A flag that was not given is
 * {@code null}.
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
public final class WeavedOptions {
    @Parameters(paramLabel = "<peer>", description = "Peers to connect to, like --peers.")
    public List<String> positionalPeers = new ArrayList<>();

    @Option(
            names = "--peers",
            paramLabel = "<peer>,...",
            description = "Peers to connect to, and to reconnect to.")
    public List<String> peers = new ArrayList<>();

    @Option(
            names = {"--interface", "--weave-bridge"},
            paramLabel = "<name>",
            description = "The bridge containers are attached to; made if missing. [weave]")
    public String bridge;

    @Option(
            names = {"--port", "-port"},
            paramLabel = "<port>",
            description = "The port of TCP and UDP. [6783]")
    public String port;

    @Option(
            names = "--host",
            paramLabel = "<address>",
            description = "The address of this host to listen on; all if not given.")
    public String host;

    @Option(
            names = "--name",
            paramLabel = "<mac>",
            description =
                    "This peer's name, unique in the network, like 7a:2f:9e:01:02:03. [the"
                            + " bridge's MAC, or one made of the machine's id]")
    public String name;

    @Option(
            names = "--nickname",
            paramLabel = "<text>",
            description = "What people call this peer. [the host name]")
    public String nickname;

    @Option(
            names = {"--password", "-password"},
            paramLabel = "<text>",
            description = "Encrypts everything; the same on every host.")
    public String password;

    @Mixin public PasswordOptions passwords = new PasswordOptions();

    @Option(
            names = "--frame-cipher",
            paramLabel = "<cipher>",
            description =
                    "Cipher for sleeve between weaved peers: auto (AEGIS-128L where both ends"
                            + " have it), aes-256-gcm, or secretbox, which Weave Net's peers"
                            + " always get. [auto]")
    public String frameCipher;

    @Option(
            names = "--key-log",
            paramLabel = "<file>",
            description =
                    "Write the key of every encrypted connection to this file, for Wireshark. Who"
                            + " has the file can read the network. [nowhere]")
    public String keyLog;

    @Option(
            names = "--trusted-subnets",
            paramLabel = "<cidr>,...",
            description = "Networks between whose hosts frames travel unencrypted.")
    public List<String> trustedSubnets = new ArrayList<>();

    @Option(
            names = "--conn-limit",
            paramLabel = "<count>",
            description = "The most connections to other peers; 0 for no limit. [200]")
    public String connectionLimit;

    @Option(
            names = "--no-discovery",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Connect to the given peers only. Others may still connect to this host.")
    public boolean noDiscovery;

    @Option(
            names = "--no-topology-deltas",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Tell weaved peers of topology and addresses as Weave Net's: all of it.")
    public boolean noTopologyDeltas;

    @Option(
            names = "--min-protocol-version",
            paramLabel = "1|2",
            description = "The oldest protocol spoken. [1]")
    public String minProtocolVersion;

    @Option(
            names = "--mtu",
            paramLabel = "<bytes>",
            description = "Of the bridge and its containers, 68 to 65521. [1376]")
    public String mtu;

    @Option(
            names = "--http-addr",
            paramLabel = "<address>",
            description =
                    "Where `weave` finds this daemon: host:port, the path of a unix socket, or"
                            + " nothing. [127.0.0.1:6784]")
    public String httpAddress;

    @Option(
            names = "--status-addr",
            paramLabel = "<address>",
            description = "Where status alone is served. [127.0.0.1:6782]")
    public String statusAddress;

    @Option(
            names = "--page",
            paramLabel = "loopback|everywhere|off",
            description =
                    "Who may see the live page, which --http-addr and --status-addr have:"
                            + " programs on this host, everybody, or nobody. [loopback]")
    public String page;

    @Option(
            names = "--metrics-addr",
            paramLabel = "<address>",
            description = "Where metrics alone are served. [nowhere]")
    public String metricsAddress;

    @Option(
            names = "--db-prefix",
            paramLabel = "<path>",
            description = "What the names of the state's files begin with. [/var/lib/weave/weave]")
    public String databasePrefix;

    @Option(
            names = "--log-level",
            paramLabel = "debug|info|warning|error",
            description = "What the log has. [info]")
    public String logLevel;

    @Option(
            names = "--time-scale",
            paramLabel = "<factor>",
            description =
                    "For test networks: divide the protocol's heartbeat intervals and timeouts by"
                            + " this, the same on every peer. [1]")
    public String timeScale;

    @Mixin public ControlOptions control = new ControlOptions();

    @Mixin public ConfinementOptions confinement = new ConfinementOptions();

    @Mixin public IpamOptions ipam = new IpamOptions();

    @Mixin public DnsOptions dns = new DnsOptions();

    @Mixin public DatapathOptions datapath = new DatapathOptions();

    @Mixin public TuningOptions tuning = new TuningOptions();

    @Mixin public KubernetesOptions kubernetes = new KubernetesOptions();

    @Mixin public PolicyOptions policy = new PolicyOptions();

    @Mixin public PluginOptions plugin = new PluginOptions();

    @Mixin public ProxyOptions proxy = new ProxyOptions();

    @Option(
            names = "--resume",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Connect to the peers that the last run was connected to.")
    public boolean resume;

    @Option(
            names = "--docker-api",
            paramLabel = "<address>",
            description =
                    "Where Docker listens, to be asked for containers; nothing if there is none."
                            + " [unix:///var/run/docker.sock]")
    public String dockerApi;

    @Option(
            names = "--docker-bridge",
            paramLabel = "<name>",
            description = "Docker's bridge, kept apart from the switch. [docker0]")
    public String dockerBridge;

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

    @Mixin public AbsentOptions absent = new AbsentOptions();
}
