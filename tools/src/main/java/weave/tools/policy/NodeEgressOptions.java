package weave.tools.policy;

import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flag that exempts a container's own host from its egress policies. */
public final class NodeEgressOptions implements FlagGroup<Optional<Boolean>> {
    private static final String VARIABLE = "ALLOW_EGRESS_TO_NODE";

    @Option(
            names = "--allow-egress-to-node",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Let containers reach their own host despite egress"
                            + " NetworkPolicies. [$ALLOW_EGRESS_TO_NODE if set; otherwise true"
                            + " where weaved has replaced Weave Net, and false elsewhere]")
    Boolean isAllowed;

    /** Empty if neither the flag nor the variable is set. */
    @Override
    public Optional<Boolean> settings(NodeConfig node, Environment environment) {
        String value = environment.variable(VARIABLE);
        if (isAllowed != null || Arguments.isEmpty(value)) {
            return Optional.ofNullable(isAllowed);
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "1", "true" -> Optional.of(true);
            case "0", "false" -> Optional.of(false);
            default -> throw Arguments.wrong(VARIABLE, value, "true, false, 1 or 0");
        };
    }
}
