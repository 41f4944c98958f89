package weave.tools.workload;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerContainer;

/**
 * Tells everybody of the containers of this host, with what Docker calls them, and knows those of
 * the others. Those of container runtimes are left out: of pods, the API server tells everybody.
 */
public final class DirectoryService implements Service, ContainerListener {
    private static final Logger LOG = System.getLogger("weaved.containers");
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Pattern OF_RUNTIMES = Pattern.compile("cni(-ipam)?:.*");

    private final ContainerDirectory directory;
    private final ControlLoop loop;
    private final Optional<DockerClient> docker;
    private final Executor slowWork;

    /** Who is here, by their idents. */
    private final Map<String, Present> present = new HashMap<>();

    /** Of whom Docker has yet to tell, since it did not answer. */
    private final Set<String> unanswered = new HashSet<>();

    private boolean isClosed;

    /** A container of this host, and what Docker told of it. */
    private static final class Present {
        private final Set<Cidr> addresses = new LinkedHashSet<>();
        private Optional<DockerContainer> docker = Optional.empty();
    }

    /**
     * @param slowWork runs what may wait for Docker
     */
    DirectoryService(
            ContainerDirectory directory,
            ControlLoop loop,
            Optional<DockerClient> docker,
            Executor slowWork) {
        this.directory = directory;
        this.loop = loop;
        this.docker = docker;
        this.slowWork = slowWork;
    }

    /** Joins the directory of a mesh that is about to start. */
    public static DirectoryService join(
            MeshRouter mesh, ControlLoop loop, Optional<DockerClient> docker) {
        ContainerDirectory directory =
                new ContainerDirectory(
                        mesh.name(),
                        loop,
                        peer -> mesh.peers().find(peer).isPresent(),
                        () -> System.currentTimeMillis() / MILLIS_PER_SECOND);
        directory.join(mesh);
        return new DirectoryService(directory, loop, docker, Thread::startVirtualThread);
    }

    /** Everybody's containers; to be used on the control loop. */
    public ContainerDirectory directory() {
        return directory;
    }

    @Override
    public String name() {
        return "directory";
    }

    @Override
    public Optional<ContainerListener> containers() {
        return Optional.of(this);
    }

    @Override
    public void attached(Arrival arrival) {
        String ident = arrival.ident();
        if (OF_RUNTIMES.matcher(ident).matches()) {
            return;
        }
        boolean isKnown;
        synchronized (this) {
            Present here = present.computeIfAbsent(ident, _ -> new Present());
            here.addresses.addAll(arrival.addresses());
            isKnown = here.docker.isPresent();
        }
        if (arrival.docker().isPresent() || isKnown) {
            tell(ident, arrival.docker());
        } else {
            tell(ident, ask(ident));
        }
    }

    @Override
    public synchronized void detached(String ident, List<Cidr> addresses) {
        Present here = present.get(ident);
        if (here != null && here.addresses.removeAll(addresses)) {
            tell(ident, Optional.empty());
        }
    }

    @Override
    public synchronized void ended(String ident) {
        if (present.remove(ident) != null) {
            execute(() -> directory.withdraw(ident));
        }
    }

    /**
     * Tells everybody how things are with a container, unless it has ended meanwhile.
     *
     * @param news what Docker says of it now; empty if nothing new
     */
    private synchronized void tell(String ident, Optional<DockerContainer> news) {
        Present here = present.get(ident);
        if (here == null) {
            return;
        }
        here.docker = news.or(() -> here.docker);
        if (here.addresses.isEmpty()) {
            ended(ident);
            return;
        }
        Entry entry =
                new Entry(
                        ident,
                        "",
                        here.docker.map(DockerContainer::name).orElse(""),
                        here.docker.map(DockerContainer::labels).orElse(Map.of()),
                        here.addresses.stream()
                                .map(cidr -> NetUtil.toAddressString(cidr.address()))
                                .toList());
        execute(() -> directory.announce(entry));
    }

    private void execute(Runnable task) {
        if (!isClosed) {
            loop.execute(task);
        }
    }

    /** Asks Docker who somebody is. If it does not answer, it is asked again in a while. */
    private Optional<DockerContainer> ask(String ident) {
        if (docker.isEmpty() || !Identity.isContainerId(ident)) {
            return Optional.empty();
        }
        try {
            return docker.get().container(ident);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "{0} has no labels yet: {1}", ident, e.getMessage());
            askAgainSoon(ident);
            return Optional.empty();
        }
    }

    private synchronized void askAgainSoon(String ident) {
        boolean isFirst = unanswered.isEmpty();
        unanswered.add(ident);
        if (isFirst && !isClosed) {
            loop.schedule(ASK_AGAIN_NANOS, () -> slowWork.execute(this::askAgain));
        }
    }

    private void askAgain() {
        List<String> idents;
        synchronized (this) {
            idents = unanswered.stream().filter(present::containsKey).toList();
            unanswered.clear();
        }
        idents.forEach(ident -> tell(ident, ask(ident)));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
