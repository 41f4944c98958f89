package weave.tools.workload;

import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerContainer;

/**
 * Hears who comes to the switch and who leaves it; {@code ident} is the id under which a
 * container's addresses go. Called on threads that may wait.
 */
public interface ContainerListener {
    /**
     * Somebody who has addresses on the switch.
     *
     * @param port the index of its port
     * @param who what a runtime calls it, like {@code default/web-1}; empty if it has not said
     * @param docker what Docker told of it, if it has been asked
     * @param addresses those it was given now
     * @param ownName whether others shall find it by the name that it has by itself
     * @param name a further name that somebody chose for it
     */
    record Arrival(
            String ident,
            int port,
            String who,
            Optional<DockerContainer> docker,
            List<Cidr> addresses,
            boolean ownName,
            Optional<String> name) {}

    /**
     * Somebody has been given addresses; whoever asked for that is answered when this has returned.
     * After a start of the daemon it is also told of those who are there.
     */
    default void attached(Arrival arrival) {}

    /** Addresses were taken away from somebody who may keep others. */
    default void detached(String ident, List<Cidr> addresses) {}

    /** Somebody has ended, and may be started again. */
    default void ended(String ident) {}
}
