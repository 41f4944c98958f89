package weave.tools.workload;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerContainer;
import weave.tools.workload.AttachException.Kind;

/**
 * Names of attached containers: those of Docker's that have a host name with a domain are found by
 * it.
 */
public final class ContainerNames implements ContainerListener {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final NameRegistry registry;
    private final DockerClient docker;

    /**
     * @param docker {@code null} if there is none to ask
     */
    public ContainerNames(NameRegistry registry, DockerClient docker) {
        this.registry = registry;
        this.docker = docker;
    }

    /**
     * @throws AttachException if that can be no name here
     */
    static void check(NameRegistry registry, String name) {
        registry.objection(name)
                .ifPresent(reason -> {
                    throw new AttachException(Kind.MISUSE, "-h: \"" + name + "\": " + reason);
                });
    }

    @Override
    public void attached(Arrival arrival) {
        if (arrival.ownName()) {
            addOwn(arrival);
        }
        arrival.name().ifPresent(name -> add(arrival, name));
    }

    private void add(Arrival arrival, String name) {
        arrival.addresses().forEach(cidr -> registry.add(arrival.ident(), name, cidr.address()));
    }

    /** Without a domain the container is of no network of ours. */
    private void addOwn(Arrival arrival) {
        arrival.docker()
                .or(() -> lookup(arrival.ident()))
                .map(DockerContainer::fullName)
                .filter(name -> name.contains("."))
                .ifPresent(name -> add(arrival, name));
    }

    /** Takes all names back at these addresses, by whomever they were given. */
    @Override
    public void detached(String ident, List<Cidr> addresses) {
        if (!addresses.isEmpty()) {
            registry.remove(ident, addresses.stream().map(Cidr::address).toList());
        }
    }

    @Override
    public void ended(String ident) {
        registry.removeAll(ident);
    }

    private Optional<DockerContainer> lookup(String ident) {
        if (docker == null || !Identity.isContainerId(ident)) {
            return Optional.empty();
        }
        try {
            return docker.container(ident);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "{0} stays nameless: {1}", ident, e.getMessage());
            return Optional.empty();
        }
    }
}
