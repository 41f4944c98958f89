package weave.tools.docker.plugin;

import picocli.CommandLine.Option;

/** The flags about networks of Docker, as they were given. */
public final class PluginOptions {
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

    @Option(
            names = "--attach",
            paramLabel = "label",
            description =
                    "Attach Docker's containers when they start that have WEAVE_CIDR as a label or"
                            + " in their environment. [none]")
    String attach;
}
