package weave.gossip.dns.server;

import java.net.InetAddress;
import java.util.function.Predicate;

/**
 * Selects the responses that one client gets.
 *
 * @param ownNetworks whether an address is in one of the client's networks. If a name has such
 *     addresses, its other addresses are omitted. Called on the server's thread; must not block
 * @param isDualStack whether the client has both IPv4 and IPv6 networks. Only then does a matching
 *     A record also hide the AAAA records of other networks, and vice versa
 * @param isPending whether the client may be a container that is not identified yet. A query whose
 *     response depends on its networks is then delayed, for a second at most
 */
public record ClientView(
        Access access, Predicate<InetAddress> ownNetworks, boolean isDualStack, boolean isPending) {
    /** Gets REFUSED for every query. */
    public static final ClientView REFUSED = new ClientView(Access.NONE, _ -> false, false, false);

    /** Gets all records of a name, and names outside the domain. */
    public static final ClientView UNRESTRICTED =
            new ClientView(Access.RECURSIVE, _ -> false, false, false);

    /** The names that a client may resolve. */
    public enum Access {
        NONE,
        /** Registered names only: no query of this client reaches an upstream server. */
        LOCAL,
        RECURSIVE
    }
}
