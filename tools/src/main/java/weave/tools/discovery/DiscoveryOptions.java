package weave.tools.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.mesh.PeerSyntax;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.IpamSettings;

/** The flags about peer sources, as they were given; {@code null} if not. */
public final class DiscoveryOptions implements FlagGroup<Optional<DiscoverySettings>> {
    private static final String INTERVAL = "--peers-interval";
    private static final String RECLAIM = "--peers-reclaim-after";
    private static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(30);

    /** A shorter time would reclaim the addresses of hosts that are merely rebooting. */
    private static final Duration RECLAIM_MIN = Duration.ofMinutes(10);

    /** No single answer may decide that a host is gone. */
    private static final int RECLAIM_POLLS_MIN = 4;

    private final IpamOptions ipam;

    @Option(
            names = AddressSource.FLAG,
            paramLabel = "<name>[:<port>]",
            description = "Connect to this DNS name's addresses.")
    String dns;

    @Option(
            names = SrvSource.FLAG,
            paramLabel = "<name>",
            description = "Connect to this name's SRV targets.")
    String srv;

    @Option(
            names = FileSource.FLAG,
            paramLabel = "<file>",
            description = "Connect to the peers in this file.")
    String file;

    @Option(
            names = CommandSource.FLAG,
            paramLabel = "<file>",
            description = "Connect to the peers that this program prints.")
    String command;

    @Option(
            names = INTERVAL,
            paramLabel = "<time>",
            description = "Polling interval of peer sources, 1s to 1h. [30s]")
    String interval;

    @Option(
            names = RECLAIM,
            paramLabel = "<time>",
            description =
                    "Reclaim the address ranges of a host that has been unreachable,"
                            + " and listed by no peer source, for this long. [never]")
    String reclaimAfter;

    public DiscoveryOptions(IpamOptions ipam) {
        this.ipam = ipam;
    }

    /** Empty without a source. */
    @Override
    public Optional<DiscoverySettings> settings(NodeConfig node, Environment environment) {
        List<PeerSource> sources = sources(node);
        if (sources.isEmpty()) {
            refuseWithoutSource(INTERVAL, interval);
            refuseWithoutSource(RECLAIM, reclaimAfter);
            return Optional.empty();
        }
        String flag = sources.getFirst().flag();
        if (node.isKubernetesNode()) {
            throw new UsageException(flag + ": cannot be combined with --kubernetes");
        }
        Optional<IpamSettings> addresses = ipam.settings(node, environment);
        // Two hosts that each see only themselves would each be a majority, and make two rings.
        if (addresses.filter(IpamSettings::derivesQuorum).isPresent()) {
            throw new UsageException(
                    flag
                            + ": requires --ipalloc-init=consensus=<count>, seed=<name>,... or"
                            + " observer, because a list of peers may be incomplete");
        }
        if (addresses.isEmpty() && !Arguments.isEmpty(reclaimAfter)) {
            throw new UsageException(RECLAIM + ": requires --ipalloc-range");
        }
        return Optional.of(new DiscoverySettings(sources, interval(), reclaimAfter(node)));
    }

    private Optional<Duration> reclaimAfter(NodeConfig node) {
        if (Arguments.isEmpty(reclaimAfter)) {
            return Optional.empty();
        }
        String accepted = "a duration of at least 10m and four times " + INTERVAL + ", like 1h";
        Duration least = RECLAIM_MIN.dividedBy(node.timeScale());
        Duration polls = interval().multipliedBy(RECLAIM_POLLS_MIN);
        return Optional.of(
                Durations.parse(reclaimAfter)
                        .filter(time -> time.compareTo(least) >= 0)
                        .filter(time -> time.compareTo(polls) >= 0)
                        .orElseThrow(() -> Arguments.wrong(RECLAIM, reclaimAfter, accepted)));
    }

    private static void refuseWithoutSource(String flag, String given) {
        if (!Arguments.isEmpty(given)) {
            throw new UsageException(
                    flag + ": requires --peers-dns, --peers-srv, --peers-file or --peers-command");
        }
    }

    private List<PeerSource> sources(NodeConfig node) {
        List<PeerSource> sources = new ArrayList<>();
        if (!Arguments.isEmpty(dns)) {
            if (!PeerSyntax.isValid(dns)) {
                throw Arguments.wrong(AddressSource.FLAG, dns, "one name[:port]");
            }
            sources.add(
                    new AddressSource(dns.strip(), node.host(), !Arguments.isEmpty(reclaimAfter)));
        }
        if (!Arguments.isEmpty(srv)) {
            if (!PeerSyntax.isValid(srv) || srv.contains(":")) {
                throw Arguments.wrong(SrvSource.FLAG, srv, "one name, without a port");
            }
            String name = srv.strip().toLowerCase(Locale.ROOT);
            sources.add(new SrvSource(name, UpstreamServers.RESOLV_CONF));
        }
        path(FileSource.FLAG, file).map(FileSource::new).ifPresent(sources::add);
        path(CommandSource.FLAG, command)
                .map(program -> new CommandSource(program, CommandSource.TIMEOUT))
                .ifPresent(sources::add);
        return sources;
    }

    private static Optional<Path> path(String flag, String given) {
        return Arguments.path(flag, given, "a path").map(Path::toAbsolutePath);
    }

    private Duration interval() {
        return Arguments.interval(INTERVAL, interval, INTERVAL_DEFAULT);
    }
}
