package weave.tools.weaved;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.datapath.DatapathConfig;
import weave.tools.datapath.DatapathOptions;
import weave.tools.datapath.TuningOptions;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.IpamSettings;

/** The validated command line: the shared settings, and those of every {@link FlagGroup}. */
public final class DaemonConfig {
    private final NodeConfig node;
    private final Map<Class<?>, Object> settings = new HashMap<>();

    /**
     * @throws weave.tools.daemon.config.UsageException if a flag is invalid
     */
    DaemonConfig(NodeConfig node, Collection<CommandSpec> mixins, Environment environment) {
        this.node = node;
        for (CommandSpec mixin : mixins) {
            if (mixin.userObject() instanceof FlagGroup<?> group) {
                settings.put(group.getClass(), group.settings(node, environment));
            }
        }
    }

    public NodeConfig node() {
        return node;
    }

    /** The settings of a group that is a mixin of {@link WeavedOptions}. */
    @SuppressWarnings("unchecked") // The constructor stores each group's own result.
    public <S> S of(Class<? extends FlagGroup<S>> group) {
        if (!settings.containsKey(group)) {
            throw new IllegalArgumentException(group + " is not a mixin of WeavedOptions");
        }
        return (S) settings.get(group);
    }

    DatapathConfig datapath() {
        return new DatapathConfig(
                node,
                of(DatapathOptions.class),
                of(TuningOptions.class),
                of(IpamOptions.class).map(IpamSettings::range));
    }
}
