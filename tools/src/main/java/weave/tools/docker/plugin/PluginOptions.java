package weave.tools.docker.plugin;

import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags of the Docker plugin, before validation. */
public final class PluginOptions implements FlagGroup<Optional<PluginSettings>> {
    @Option(
            names = "--plugin",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Enable the Docker network plugin (driver weavemesh), for docker run --network"
                            + " weave.")
    boolean isOn;

    @Option(
            names = "--plugin-mesh-socket",
            paramLabel = "<path>",
            description =
                    "Unix socket of the Docker network driver weavemesh."
                            + " [/run/docker/plugins/weavemesh.sock]")
    String meshSocket;

    @Option(
            names = "--plugin-socket",
            paramLabel = "<path>",
            description =
                    "Unix socket of the Docker network driver weave, for Swarm."
                            + " [/run/docker/plugins/weave.sock]")
    String socket;

    @Option(
            names = "--plugin-v2",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Run as a Docker managed plugin (v2), the network driver for Swarm.")
    boolean isManaged;

    @Option(
            names = "--plugin-v2-multicast",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "With --plugin-v2: route the containers' multicast traffic over the overlay.")
    boolean hasMulticast;

    @Override
    public Optional<PluginSettings> settings(NodeConfig node, Environment environment) {
        return PluginArguments.plugin(this);
    }
}
