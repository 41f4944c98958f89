package weave.tools.flags;

import picocli.CommandLine.Option;

/** The flags that limit what containers and pods may do, as they were given. */
final class ConfinementOptions {
    @Option(
            names = "--refuse-container-peers",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Refuse mesh connections and tunnel packets that come from containers.")
    boolean refusesPeers;

    ConfinementSettings settings() {
        return new ConfinementSettings(refusesPeers);
    }
}
