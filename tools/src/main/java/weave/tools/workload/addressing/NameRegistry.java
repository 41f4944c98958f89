package weave.tools.workload.addressing;

import java.net.InetAddress;
import java.util.Collection;
import java.util.Optional;

/**
 * Who keeps the names of the mesh; {@code ident} is the id of a container. Any thread may call, and
 * none waits.
 */
public interface NameRegistry {
    /** Why this cannot be a name here, in one line; empty if it can. */
    Optional<String> objection(String name);

    /**
     * Checks the value of {@code -h}.
     *
     * @throws AttachException if it cannot be a name here
     */
    default void check(String name) {
        Optional<String> reason = objection(name);
        if (reason.isPresent()) {
            throw new AttachException(
                    AttachException.Kind.MISUSE, "-h: \"" + name + "\": " + reason.get());
        }
    }

    /** Gives an address a name. One that is no name of ours is passed over. */
    void add(String ident, String name, InetAddress address);

    /** Gives an address the names that the ident has for its IPv4 address. */
    void copy(String ident, InetAddress ipv4, InetAddress address);

    /** Takes the names of addresses back that one has. */
    void remove(String ident, Collection<InetAddress> addresses);

    /** Empty with {@code --no-dns}. */
    default Optional<LocalDnsServer> server() {
        return Optional.empty();
    }

    /** Nobody keeps names. */
    static NameRegistry none() {
        return new NameRegistry() {
            @Override
            public Optional<String> objection(String name) {
                return Optional.of("no names are kept here: --no-dns");
            }

            @Override
            public void add(String ident, String name, InetAddress address) {}

            @Override
            public void copy(String ident, InetAddress ipv4, InetAddress address) {}

            @Override
            public void remove(String ident, Collection<InetAddress> addresses) {}
        };
    }
}
