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
                    "The addresses to hand out, the same on every host; nothing hands out none."
                            + " [10.32.0.0/12]")
    String range;

    @Option(
            names = "--ipalloc-default-subnet",
            paramLabel = "<cidr>",
            description = "Where to take addresses from if nobody says. [all of the range]")
    String defaultSubnet;

    @Option(
            names = "--ipalloc-init",
            paramLabel = "<mode>",
            description =
                    "How the range is first divided: consensus[=<count>], seed=<name>,... or"
                            + " observer. [consensus]")
    String init;

    @Option(
            names = "--no-masq-local",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Show containers of this host who calls them from outside, instead of the"
                            + " host's address.")
    boolean noMasqLocal;

    @Option(
            names = "--init-peer-count",
            paramLabel = "<count>",
            description = "The older form of --ipalloc-init=consensus=<count>.",
            hidden = true)
    String initPeerCount;

    @Option(
            names = "--observer",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "The older form of --ipalloc-init=observer.",
            hidden = true)
    boolean observer;

    @Override
    public Optional<IpamSettings> settings(NodeConfig node, Environment environment) {
        return IpamArguments.ipam(this);
    }
}
