package weave.tools.flows;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;

/** The flags of flow recording. */
public final class FlowOptions implements FlagGroup<FlowSettings> {
    @Option(
            names = "--flows",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Record which containers connect to which. [true]")
    Boolean records;

    @Option(names = "--flow-metrics", description = "Export traffic by workload as metrics.")
    boolean hasMetrics;

    @Override
    public FlowSettings settings(NodeConfig node, Environment environment) {
        boolean isOn = records == null || records;
        if (hasMetrics && !isOn) {
            throw new UsageException("--flow-metrics: cannot be combined with --flows=false");
        }
        return new FlowSettings(isOn, hasMetrics);
    }
}
