package weave.tools.ipam;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;

/** The flags about the ranges command, as they were given; {@code null} if not. */
public final class RangesOptions implements FlagGroup<Optional<RangesSettings>> {
    static final String COMMAND = "--ranges-command";

    private static final String INTERVAL = "--ranges-interval";
    private static final Duration INTERVAL_DEFAULT = Duration.ofMinutes(1);

    private final IpamOptions ipam;

    @Option(
            names = COMMAND,
            paramLabel = "<file>",
            description =
                    "Run this program with the CIDRs that this host owns, to update external"
                            + " routes.")
    String command;

    @Option(
            names = INTERVAL,
            paramLabel = "<time>",
            description = "Interval of --ranges-command without changes, 1s to 1h. [1m]")
    String interval;

    public RangesOptions(IpamOptions ipam) {
        this.ipam = ipam;
    }

    /** Empty without a command. */
    @Override
    public Optional<RangesSettings> settings(NodeConfig node, Environment environment) {
        Optional<Path> program = Arguments.path(COMMAND, command, "a path");
        if (program.isEmpty() && !Arguments.isEmpty(interval)) {
            throw new UsageException(INTERVAL + ": requires " + COMMAND);
        }
        if (program.isPresent() && ipam.settings(node, environment).isEmpty()) {
            throw new UsageException(COMMAND + ": requires --ipalloc-range");
        }
        return program.map(path -> new RangesSettings(path.toAbsolutePath(), interval()));
    }

    private Duration interval() {
        return Arguments.interval(INTERVAL, interval, INTERVAL_DEFAULT);
    }
}
