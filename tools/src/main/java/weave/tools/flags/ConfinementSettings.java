package weave.tools.flags;

/**
 * The limits on containers and pods.
 *
 * @param refusesPeers whether mesh connections and tunnel packets from containers are refused
 */
public record ConfinementSettings(boolean refusesPeers) {}
