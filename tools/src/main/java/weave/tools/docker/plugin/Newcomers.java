package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.docker.DockerClient;
import weave.tools.workload.AddressPool;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.NameRegistry;
import weave.tools.workload.PluggedIn;
import weave.tools.workload.RuntimeContainer;

/**
 * Finds out who has joined a network, which Docker tells its drivers nowhere: it is asked once it
 * has got its interface. Then names and policies count for the container. Where there are policies,
 * nothing passes before.
 */
public final class Newcomers implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    private final DockerClient docker;
    private final DockerNetworks networks;
    private final AddressPool pool;
    private final NameRegistry names;
    private final String domain;
    private final ContainerListener listener;

    /** Who has joined, by the ids of the endpoints, or how these begin. */
    private final Map<String, Resident> residents = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    /** Somebody on a network, as far as known. */
    private static final class Resident {
        private boolean hasLeft;
        private volatile String container = "";
        private List<Cidr> addresses = List.of();
    }

    /**
     * @param pool who has addresses that Docker knows nothing of
     * @param domain of the names, with a dot at its end
     * @param listener hears of containers
     */
    public Newcomers(
            DockerClient docker,
            AddressPool pool,
            NameRegistry names,
            String domain,
            ContainerListener listener) {
        this.docker = docker;
        this.networks = new DockerNetworks(docker);
        this.pool = pool;
        this.names = names;
        this.domain = domain;
        this.listener = listener;
    }

    /** Looks who has joined before the daemon began. */
    public void begin(String bridge) {
        for (PluggedIn one : PluggedIn.all(bridge)) {
            Endpoint.ofPort(name(one.port()))
                    .ifPresent(endpoint -> meet(endpoint, () -> Optional.of(one.ident())));
        }
    }

    /**
     * Takes the names back of containers that have ended while no daemon ran.
     *
     * @throws IOException if Docker does not answer
     */
    public void forgetEnded() throws IOException {
        docker.running()
                .forEach((container, isRunning) -> {
                    if (!isRunning) {
                        names.removeAll(container);
                    }
                });
    }

    private static String name(int port) {
        try (Links links = new Links()) {
            return links.byIndex(port).map(Link::name).orElse("");
        }
    }

    /** Docker is about to fetch an interface into a container. */
    void joined(Endpoint endpoint) {
        meet(endpoint, () -> networks.container(endpoint));
    }

    /** Tells whose an endpoint is; empty if Docker does not know yet. */
    @FunctionalInterface
    private interface Owner {
        Optional<String> find() throws IOException;
    }

    private void meet(Endpoint endpoint, Owner owner) {
        Resident resident = new Resident();
        residents.put(endpoint.part(), resident);
        Thread.ofVirtual()
                .name("weaved-newcomer")
                .start(() -> {
                    Pauses pauses = new Pauses();
                    while (!isClosed && !isDone(endpoint, owner, resident) && pauses.next()) {
                        // Docker has more to do with the container first.
                    }
                });
    }

    private boolean isDone(Endpoint endpoint, Owner owner, Resident resident) {
        try {
            Optional<String> container = owner.find();
            return hasLeft(resident)
                    || container.isPresent() && isMet(endpoint, container.get(), resident);
        } catch (IOException unanswered) {
            LOG.log(Level.DEBUG, "not known yet who has joined: {0}", unanswered.getMessage());
            return hasLeft(resident);
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "a container stays without names", bug);
            return true;
        }
    }

    private static boolean hasLeft(Resident resident) {
        synchronized (resident) {
            return resident.hasLeft;
        }
    }

    /** Docker answers when it has started the container. */
    private boolean isMet(Endpoint endpoint, String container, Resident resident)
            throws IOException {
        Optional<JsonNode> told = docker.inspect(container);
        Optional<Membership> found = told.flatMap(whole -> Membership.of(whole, endpoint.part()));
        int port = endpoint.portIndex();
        if (found.isEmpty() || port == 0) {
            return false;
        }
        RuntimeContainer known = DockerClient.container(told.get());
        forgetEarlierLife(container);
        synchronized (resident) {
            if (!resident.hasLeft) {
                resident.container = container;
                resident.addresses = found.get().addresses();
                listener.attached(
                        new ContainerListener.Arrival(
                                container,
                                port,
                                "",
                                Optional.of(known),
                                resident.addresses,
                                true,
                                Optional.empty()));
                found.get().names().forEach(name -> give(container, name, resident.addresses));
            }
        }
        return true;
    }

    /**
     * Names at addresses that a container had before it was started again, if nobody told of its
     * end. One that is on other networks, or attached by command, has names there.
     */
    private void forgetEarlierLife(String container) {
        boolean isElsewhere =
                residents.values().stream().anyMatch(other -> other.container.equals(container));
        if (!isElsewhere && pool.all(container).isEmpty()) {
            names.removeAll(container);
        }
    }

    private void give(String container, String name, List<Cidr> addresses) {
        String full = name.contains(".") ? name : name + "." + domain;
        if (names.objection(full).isEmpty()) {
            addresses.forEach(cidr -> names.add(container, full, cidr.address()));
        }
    }

    /** A container leaves a network, and may stay on others. */
    void left(Endpoint endpoint) {
        Resident resident = residents.remove(endpoint.part());
        if (resident != null) {
            synchronized (resident) {
                resident.hasLeft = true;
                if (!resident.container.isEmpty()) {
                    listener.detached(resident.container, resident.addresses);
                }
            }
        }
    }

    /** Leaves names and policies as they are. */
    @Override
    public void close() {
        isClosed = true;
    }
}
