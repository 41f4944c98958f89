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
                    "IP addresses and subnets that pods may request by annotation: none, or a list"
                        + " of range, any and CIDRs. Each item applies to all pods, or to one"
                        + " namespace as <namespace>=<item>. Example: range,infra=198.51.100.0/24"
                        + " [any]")
    String annotations;

    @Override
    public Optional<AnnotationLimits> settings(NodeConfig node, Environment environment) {
        return Optional.ofNullable(annotations).map(AnnotationLimits::parse);
    }
}
