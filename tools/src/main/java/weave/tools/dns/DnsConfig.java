package weave.tools.dns;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;

/**
 * How names are served.
 *
 * @param enabled the rest means nothing without
 * @param address where questions are answered
 * @param addressGiven whether the operator chose it: then it is an error if it cannot be had
 * @param domain with its final dot
 * @param upstream who is asked about other names; empty for those of {@code resolvConf}
 * @param upstreamTimeout for each of them
 * @param allowed whose questions are answered besides those of containers and this host
 */
public record DnsConfig(
        boolean enabled,
        InetSocketAddress address,
        boolean addressGiven,
        String domain,
        int ttlSeconds,
        List<InetSocketAddress> upstream,
        Duration upstreamTimeout,
        Path resolvConf,
        List<Cidr> allowed) {
    /** The same for containers with addresses of this IPv6 block: by default, in both families. */
    public DnsConfig servingIpv6(Cidr block) {
        InetSocketAddress both =
                new InetSocketAddress(InetAddress.ofLiteral("::"), address.getPort());
        return new DnsConfig(
                enabled,
                addressGiven ? address : both,
                addressGiven,
                domain,
                ttlSeconds,
                upstream,
                upstreamTimeout,
                resolvConf,
                Stream.concat(allowed.stream(), Stream.of(block)).toList());
    }
}
