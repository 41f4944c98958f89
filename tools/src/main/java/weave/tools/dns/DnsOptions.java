package weave.tools.dns;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about names, as they were given; {@code null} if not. */
public final class DnsOptions implements FlagGroup<DnsConfig> {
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
            description = "Listen address of the DNS server, for UDP and TCP. [0.0.0.0:53]")
    String listenAddress;

    @Option(
            names = "--dns-allow",
            paramLabel = "<cidr>,...",
            description =
                    "Client subnets that may query the DNS server, besides containers and this"
                            + " host; 0.0.0.0/0 allows all.")
    List<String> allowed = new ArrayList<>();

    @Option(
            names = "--dns-domain",
            paramLabel = "<domain>",
            description =
                    "DNS domain for container names; must be the same on every host."
                            + " [weave.local.]")
    String domain;

    @Option(
            names = "--dns-ttl",
            paramLabel = "<seconds>",
            description = "TTL of DNS responses, in seconds. [1]")
    String ttl;

    @Option(
            names = "--dns-upstream",
            paramLabel = "<address>,...",
            description =
                    "Upstream DNS servers for other domains, as address[:port], tried in order."
                            + " [the nameservers in --resolv-conf]")
    List<String> upstream = new ArrayList<>();

    @Option(
            names = "--dns-fallback-timeout",
            paramLabel = "<time>",
            description = "Timeout for each upstream DNS server, such as 500ms. [5s]")
    String fallbackTimeout;

    @Option(
            names = "--resolv-conf",
            paramLabel = "<path>",
            description =
                    "File that lists the upstream DNS servers; reloaded when it changes."
                            + " [/etc/resolv.conf]")
    String resolvConf;

    @Override
    public DnsConfig settings(NodeConfig node, Environment environment) {
        return DnsArguments.dns(this);
    }
}
