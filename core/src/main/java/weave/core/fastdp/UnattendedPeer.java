package weave.core.fastdp;

/**
 * A peer whose kernel forwards while its daemon is not running.
 *
 * @param name the peer's name
 * @param ip its underlay address, host order; 0 if a connected neighbour relays to it
 * @param isAdopted whether its kernel entries are those of a predecessor of this process
 */
public record UnattendedPeer(long name, int ip, boolean isAdopted) {}
