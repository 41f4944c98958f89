package weave.tools.daemon.config;

import java.util.Optional;
import weave.tools.cni.AnnotationLimits;

/**
 * The limits on containers and pods.
 *
 * @param refusesPeers whether mesh connections and tunnel packets from containers are refused
 * @param annotations which addresses pods may choose; empty if the operator has not decided
 */
public record ConfinementSettings(boolean refusesPeers, Optional<AnnotationLimits> annotations) {}
