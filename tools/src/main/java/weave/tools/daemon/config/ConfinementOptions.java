package weave.tools.daemon.config;

import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.cni.AnnotationLimits;

/** The flags that limit what containers and pods may do, as they were given. */
public final class ConfinementOptions {
    @Option(
            names = "--refuse-container-peers",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Refuse mesh connections and tunnel packets that come from containers.")
    boolean refusesPeers;

    @Option(
            names = AnnotationLimits.FLAG,
            paramLabel = "<list>",
            description =
                    "Addresses and subnets that pods may choose by annotation: none, or a list of"
                            + " range, any and CIDRs, each for all pods or after <namespace>=. For"
                            + " example: range,infra=198.51.100.0/24 [any]")
    String annotations;

    ConfinementSettings settings() {
        return new ConfinementSettings(
                refusesPeers, Optional.ofNullable(annotations).map(AnnotationLimits::parse));
    }
}
