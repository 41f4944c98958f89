package weave.tools.cni;

import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** {@code --address-annotations}; the setting is empty if the operator has not decided. */
public final class CniOptions implements FlagGroup<Optional<AnnotationLimits>> {
    @Option(
            names = AnnotationLimits.FLAG,
            paramLabel = "<list>",
            description =
                    "Addresses that pods may request: none, or a list of range, any and CIDRs,"
                            + " each optionally after <namespace>=. [any]")
    String annotations;

    @Override
    public Optional<AnnotationLimits> settings(NodeConfig node, Environment environment) {
        return Optional.ofNullable(annotations).map(AnnotationLimits::parse);
    }
}
