package weave.tools.dns;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.server.DnsServer;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;

/** What each of the flags about names accepts. */
final class DnsArguments {
    private static final String DOMAIN = "--dns-domain";
    private static final String TIMEOUT = "--dns-fallback-timeout";

    /** RFC 2181, section 8. */
    private static final int TTL_MAX = Integer.MAX_VALUE;

    private DnsArguments() {}

    /**
     * @throws weave.tools.daemon.config.UsageException if one of them is wrong
     */
    static DnsConfig dns(DnsOptions options) {
        return new DnsConfig(
                !options.noDns,
                address(options.listenAddress),
                !Arguments.isEmpty(options.listenAddress),
                domain(options.domain),
                Arguments.isEmpty(options.ttl)
                        ? Nameserver.TTL_DEFAULT
                        : Arguments.number("--dns-ttl", options.ttl, 0, TTL_MAX),
                upstream(options.upstream),
                timeout(options.fallbackTimeout),
                resolvConf(options.resolvConf),
                Arguments.split(options.allowed).stream().map(DnsArguments::network).toList());
    }

    private static InetSocketAddress address(String given) {
        String text = Arguments.isEmpty(given) ? DnsServer.ADDRESS_DEFAULT : given;
        String whole = text.startsWith(":") ? "0.0.0.0" + text : text;
        return UpstreamServers.parse(whole)
                .orElseThrow(() ->
                        Arguments.wrong(
                                "--dns-listen-address",
                                text,
                                "an address of this host, like 172.17.0.1:53"));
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

    private static Path resolvConf(String given) {
        if (Arguments.isEmpty(given)) {
            return UpstreamServers.RESOLV_CONF;
        }
        if (given.indexOf('\0') >= 0) {
            throw Arguments.wrong("--resolv-conf", given, "a path");
        }
        return Path.of(given);
    }
}
