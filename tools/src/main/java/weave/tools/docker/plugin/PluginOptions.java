package weave.tools.docker.plugin;

import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about networks of Docker, as they were given. */
public final class PluginOptions implements FlagGroup<Optional<PluginSettings>> {
    @Option(
            names = "--plugin",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Be Docker's network driver weavemesh, for docker run --network weave.")
    boolean isOn;

    @Option(
            names = "--plugin-mesh-socket",
            paramLabel = "<path>",
            description =
                    "Where Docker finds the driver weavemesh. [/run/docker/plugins/weavemesh.sock]")
    String meshSocket;

    @Option(
            names = "--plugin-socket",
            paramLabel = "<path>",
            description =
                    "Where Docker finds the driver weave, of swarms."
                            + " [/run/docker/plugins/weave.sock]")
    String socket;

    @Option(
            names = "--plugin-v2",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Be the driver of a swarm, as a plugin that Docker manages.")
    boolean isManaged;

    @Option(
            names = "--plugin-v2-multicast",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "With --plugin-v2: containers send multicast to the switch.")
    boolean hasMulticast;

    @Override
    public Optional<PluginSettings> settings(NodeConfig node, Environment environment) {
        return PluginArguments.plugin(this);
    }
}
