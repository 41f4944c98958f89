package weave.tools.dns;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.server.DnsServer;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.dns.DnsConfig.Listening;

/** The flags about names, as they were given; {@code null} if not. */
public final class DnsOptions implements FlagGroup<DnsConfig> {
    private static final String BRIDGES = "bridges";
    private static final String DOMAIN = "--dns-domain";
    private static final String TIMEOUT = "--dns-fallback-timeout";

    /** RFC 2181, section 8. */
    private static final int TTL_MAX = Integer.MAX_VALUE;

    @Option(
            names = "--no-dns",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Disable the DNS server and name registration.")
    boolean noDns;

    @Option(
            names = "--dns-listen-address",
            paramLabel = "<address>",
            description =
                    "Listen address, or bridges[:port] for the exposed addresses and Docker's"
                            + " bridge. [port 53 of all addresses if free, else bridges]")
    String listenAddress;

    @Option(
            names = "--dns-allow",
            paramLabel = "<cidr>,...",
            description = "Client subnets to serve besides containers and this host.")
    List<String> allowed = new ArrayList<>();

    @Option(
            names = "--dns-domain",
            paramLabel = "<domain>",
            description = "Domain of container names, the same on every host. [weave.local.]")
    String domain;

    @Option(names = "--dns-ttl", paramLabel = "<seconds>", description = "TTL of responses. [1]")
    String ttl;

    @Option(
            names = "--dns-upstream",
            paramLabel = "<address>,...",
            description =
                    "Servers for other domains, as address[:port], tried in order. [from"
                            + " --resolv-conf]")
    List<String> upstream = new ArrayList<>();

    @Option(
            names = "--dns-fallback-timeout",
            paramLabel = "<time>",
            description = "Timeout for each upstream server. [5s]")
    String fallbackTimeout;

    @Option(
            names = "--resolv-conf",
            paramLabel = "<path>",
            description = "File of upstream servers; reloaded on change. [/etc/resolv.conf]")
    String resolvConf;

    @Override
    public DnsConfig settings(NodeConfig node, Environment environment) {
        return new DnsConfig(
                !noDns,
                address(listenAddress),
                listening(listenAddress),
                domain(domain),
                Arguments.number("--dns-ttl", ttl, 0, TTL_MAX, Nameserver.TTL_DEFAULT),
                upstream(upstream),
                timeout(fallbackTimeout),
                Arguments.path("--resolv-conf", resolvConf, "a path")
                        .orElse(UpstreamServers.RESOLV_CONF),
                Arguments.split(allowed).stream().map(DnsOptions::network).toList(),
                Optional.empty());
    }

    private static Listening listening(String given) {
        if (Arguments.isEmpty(given)) {
            return Listening.DEFAULT;
        }
        return given.matches(BRIDGES + "(:.*)?") ? Listening.BRIDGES : Listening.ADDRESS;
    }

    private static InetSocketAddress address(String given) {
        String text = Arguments.isEmpty(given) ? DnsServer.ADDRESS_DEFAULT : given;
        String whole = text.replaceFirst("^(" + BRIDGES + ")?(?=(:[^:]*)?$)", "0.0.0.0");
        return UpstreamServers.parse(whole)
                .orElseThrow(() ->
                        Arguments.wrong(
                                "--dns-listen-address",
                                text,
                                "an address of this host, like 172.17.0.1:53 or [fd00::1]:53,"
                                        + " or bridges[:port]"));
    }

    /** A network, or an address alone. Here, other than elsewhere, it may be everything. */
    private static Cidr network(String given) {
        int slash = given.indexOf('/');
        try {
            InetAddress address = Cidr.literal(slash < 0 ? given : given.substring(0, slash));
            if (slash < 0) {
                return Cidr.ofOne(address);
            }
            String length = given.substring(slash + 1);
            if (length.matches("[0-9]{1,3}")) {
                return new Cidr(address, Integer.parseInt(length)).network();
            }
        } catch (IllegalArgumentException _) {
            // Refused like any other.
        }
        throw Arguments.wrong(
                "--dns-allow", given, "networks like 192.168.1.0/24, several separated by commas");
    }

    private static String domain(String given) {
        if (Arguments.isEmpty(given)) {
            return Nameserver.DOMAIN_DEFAULT;
        }
        String domain = DnsName.qualified(given);
        boolean isDomain =
                DnsName.wire(domain).isPresent()
                        && domain.length() > 1
                        && domain.chars().noneMatch(c -> c <= ' ' || c > '~');
        if (!isDomain) {
            throw Arguments.wrong(DOMAIN, given, "a domain like weave.local");
        }
        return domain;
    }

    private static List<InetSocketAddress> upstream(List<String> given) {
        return Arguments.split(given).stream()
                .map(text ->
                        UpstreamServers.parse(text)
                                .orElseThrow(() ->
                                        Arguments.wrong(
                                                "--dns-upstream",
                                                text,
                                                "addresses like 8.8.8.8 or 10.0.0.2:5353,"
                                                        + " several separated by commas")))
                .toList();
    }

    private static Duration timeout(String given) {
        if (Arguments.isEmpty(given)) {
            return DnsServer.UPSTREAM_TIMEOUT_DEFAULT;
        }
        if (Durations.isBare(given) && given.length() > 2) {
            throw Arguments.wrong(
                    TIMEOUT, given, "a time with its unit: " + given + "ms or " + given + "s");
        }
        return Durations.parse(given)
                .filter(timeout -> !timeout.isZero() && timeout.compareTo(Duration.ofHours(1)) <= 0)
                .orElseThrow(() ->
                        Arguments.wrong(
                                TIMEOUT, given, "a time like 500ms or 5s, an hour at most"));
    }
}
