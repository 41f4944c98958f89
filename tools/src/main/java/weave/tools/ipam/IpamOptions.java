package weave.tools.ipam;

import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about addresses, as they were given; {@code null} if not. */
public final class IpamOptions implements FlagGroup<Optional<IpamSettings>> {
    @Option(
            names = {"--ipalloc-range", "--iprange", "-iprange"},
            paramLabel = "<cidr>",
            description =
                    "IP address range (CIDR) that IPAM allocates from; must be the same on every"
                            + " host. Empty disables IPAM. [10.32.0.0/12]")
    String range;

    @Option(
            names = "--ipalloc-default-subnet",
            paramLabel = "<cidr>",
            description =
                    "Subnet (CIDR) that IPAM allocates from if a request names none. [the whole"
                            + " range]")
    String defaultSubnet;

    @Option(
            names = "--ipalloc-init",
            paramLabel = "<mode>",
            description =
                    "How IPAM first divides the range among peers: consensus[=<count>],"
                            + " seed=<name>,... or observer. [consensus]")
    String init;

    @Option(
            names = "--no-masq-local",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Preserve the client's source IP address: do not masquerade (SNAT) external"
                            + " traffic to this host's containers.")
    boolean noMasqLocal;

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

    @Override
    public Optional<IpamSettings> settings(NodeConfig node, Environment environment) {
        return IpamArguments.ipam(this);
    }
}
