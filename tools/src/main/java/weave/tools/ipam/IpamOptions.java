package weave.tools.ipam;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.workload.addressing.Ipv6Settings;

/** The flags about addresses, as they were given; {@code null} if not. */
public final class IpamOptions implements FlagGroup<Optional<IpamSettings>> {
    private static final String RANGE = "--ipalloc-range";
    private static final String SUBNET = "--ipalloc-default-subnet";
    private static final String INIT = "--ipalloc-init";
    private static final String IPV6_PREFIX = "--ipv6-prefix";
    private static final String IPV6_ONLY = "--ipv6-only";
    private static final String IPV6_MASQUERADE = "--ipv6-masquerade";
    private static final int PEERS_MAX = 4096;

    @Option(
            names = {"--ipalloc-range", "--iprange", "-iprange"},
            paramLabel = "<cidr>",
            description =
                    "IPv4 range for containers, the same on every host; empty disables IPAM."
                            + " [10.32.0.0/12]")
    String range;

    @Option(
            names = "--ipalloc-default-subnet",
            paramLabel = "<cidr>",
            description = "Subnet for requests that name none. [the whole range]")
    String defaultSubnet;

    @Option(
            names = "--ipalloc-init",
            paramLabel = "<mode>",
            description =
                    "How the first hosts divide the range: by consensus[=<count>], or"
                            + " among seed=<name>,...; an observer takes no part. [consensus]")
    String init;

    @Option(
            names = IPV6_PREFIX,
            paramLabel = "<cidr>",
            description =
                    "Also give each container an IPv6 address in this prefix, derived"
                            + " from its IPv4 address. The prefix must be the same on every host.")
    String ipv6Prefix;

    @Option(
            names = IPV6_ONLY,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Give containers only the IPv6 address, and not the IPv4 address"
                            + " from which it is derived.")
    boolean ipv6Only;

    @Option(
            names = IPV6_MASQUERADE,
            paramLabel = "auto|true|false",
            description =
                    "Masquerade IPv6 on an exposed host; with auto, only unique local prefixes."
                            + " [auto]")
    String ipv6Masquerade;

    @Option(
            names = "--no-masq-local",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Preserve external clients' source addresses for this host's containers.")
    boolean noMasqLocal;

    @Option(
            names = "--restrict-rmpeer",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "On a member that is no administrator, weave rmpeer needs --force.")
    boolean restrictsRemoval;

    @Option(
            names = "--init-peer-count",
            paramLabel = "<count>",
            description = "Older form of the IPAM flag --ipalloc-init=consensus=<count>.",
            hidden = true)
    String initPeerCount;

    @Option(
            names = "--observer",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Older form of the IPAM flag --ipalloc-init=observer.",
            hidden = true)
    boolean observer;

    /** Empty if no addresses are handed out. */
    @Override
    public Optional<IpamSettings> settings(NodeConfig node, Environment environment) {
        if (ipv6Only && Arguments.isEmpty(ipv6Prefix)) {
            throw new UsageException(IPV6_ONLY + ": requires " + IPV6_PREFIX);
        }
        boolean isOff = range != null && range.isBlank();
        if (isOff) {
            if (!Arguments.isEmpty(defaultSubnet)) {
                throw new UsageException(SUBNET + ": requires " + RANGE);
            }
            if (!Arguments.isEmpty(ipv6Prefix)) {
                throw new UsageException(IPV6_PREFIX + ": requires " + RANGE);
            }
            return Optional.empty();
        }
        Cidr whole = network(RANGE, range == null ? IpamSettings.RANGE_DEFAULT : range);
        Cidr subnet = Arguments.isEmpty(defaultSubnet) ? whole : network(SUBNET, defaultSubnet);
        if (!whole.range().overlaps(subnet.range())) {
            throw Arguments.wrong(SUBNET, subnet.toString(), "a subnet inside " + whole);
        }
        Ipv6Settings ipv6 = new Ipv6Settings(prefix(whole), ipv6Only, masquerade());
        return Optional.of(
                new IpamSettings(
                        whole, range != null, subnet, init(), noMasqLocal, restrictsRemoval, ipv6));
    }

    private Optional<Cidr> prefix(Cidr whole) {
        if (Arguments.isEmpty(ipv6Prefix)) {
            return Optional.empty();
        }
        Cidr prefix;
        try {
            prefix = Cidr.parse(ipv6Prefix);
        } catch (IllegalArgumentException _) {
            throw Arguments.wrong(IPV6_PREFIX, ipv6Prefix, "a network like fd12:3456:789a::/64");
        }
        Optional<String> wanted = Ipv6Mapping.objection(prefix, whole);
        if (wanted.isPresent()) {
            throw Arguments.wrong(IPV6_PREFIX, ipv6Prefix, wanted.get());
        }
        return Optional.of(prefix);
    }

    private Optional<Boolean> masquerade() {
        return switch (Arguments.word(ipv6Masquerade, "auto")) {
            case "auto" -> Optional.empty();
            case "true" -> Optional.of(true);
            case "false" -> Optional.of(false);
            default ->
                    throw Arguments.wrong(IPV6_MASQUERADE, ipv6Masquerade, "auto, true or false");
        };
    }

    private static Cidr network(String flag, String given) {
        if (given.contains(":")) {
            throw Arguments.wrong(
                    flag,
                    given,
                    "an IPv4 network; IPv6 addresses derive from it by " + IPV6_PREFIX);
        }
        String accepted =
                "a network of " + IpamConfig.SIZE_MIN + " addresses or more, like 10.32.0.0/12";
        try {
            Cidr network = Cidr.parseIpv4(given);
            if (network.isNetwork()
                    && network.prefixLength() > 0
                    && network.size() >= IpamConfig.SIZE_MIN) {
                return network;
            }
        } catch (IllegalArgumentException _) {
            // Refused like any other.
        }
        throw Arguments.wrong(flag, given, accepted);
    }

    private IpamInit init() {
        if (!Arguments.isEmpty(init)) {
            try {
                return IpamInit.parse(init);
            } catch (IllegalArgumentException e) {
                throw Arguments.wrong(
                        INIT, init, "consensus, consensus=3, seed=::1,::2 or observer");
            }
        }
        if (observer) {
            return new IpamInit(IpamInit.Mode.OBSERVER, 0, List.of());
        }
        int count = Arguments.number("--init-peer-count", initPeerCount, 0, PEERS_MAX, 0);
        return new IpamInit(IpamInit.Mode.CONSENSUS, count, List.of());
    }
}
