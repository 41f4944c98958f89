package weave.core.fastdp;

import java.net.InetAddress;

/**
 * A peer whose kernel forwards while its daemon is not running.
 *
 * @param name the peer's name
 * @param ip its underlay address; {@code null} if a connected neighbour relays to it
 * @param isAdopted whether its kernel entries are those of a predecessor of this process
 */
public record UnattendedPeer(long name, InetAddress ip, boolean isAdopted) {}
