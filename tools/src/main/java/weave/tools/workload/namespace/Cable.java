package weave.tools.workload.namespace;

import weave.kernel.link.VethEnd;

/**
 * What is to join somebody to the switch: two interfaces, made at once.
 *
 * <pre>
 *   container │ host
 *      member ─┼─ port ─ bridge
 * </pre>
 *
 * @param port the host's end, which becomes a port of the switch
 * @param member the other end: born in the container's namespace, or on the host for somebody to
 *     fetch it from there
 * @param mtu of both, in bytes
 * @param hairpin whether a bridge sends to the port also what came from it, as a container needs
 *     that talks to itself by way of a service's address
 */
public record Cable(VethEnd port, VethEnd member, int mtu, boolean hairpin) {}
