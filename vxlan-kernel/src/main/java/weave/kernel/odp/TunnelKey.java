package weave.kernel.odp;

/**
 * Says from which VXLAN a flow takes frames.
 *
 * @param id the network identifier, 24 bits
 * @param source the IPv4 address of the host that sends it
 * @param isDecrypted whether only packets with the mark of ESP match
 */
public record TunnelKey(int id, int source, boolean isDecrypted) {}
