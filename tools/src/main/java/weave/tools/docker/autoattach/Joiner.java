package weave.tools.docker.autoattach;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;
import weave.tools.workload.AttachException;
import weave.tools.workload.Attacher;

/** Attaches those containers that wish so, each time they are started. Any number of threads. */
final class Joiner implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.docker");

    /** Longer than other peers take to answer; whoever starts a container waits as long. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    private final DockerClient docker;
    private final Attacher attacher;
    private final boolean multicastRoute;
    private final boolean rewriteHosts;
    private final boolean byLabel;
    private final ExecutorService attempts = Executors.newVirtualThreadPerTaskExecutor();

    /** By their ids. */
    private final Map<String, Run> runs = new ConcurrentHashMap<>();

    /** What was done for a container since it was started, by one thread at a time. */
    private static final class Run {
        private long attachedPid;
    }

    /**
     * @param multicastRoute whether multicast that containers send goes to the switch
     * @param rewriteHosts whether containers find their own names at their addresses here
     * @param byLabel whether {@code WEAVE_CIDR} is enough, for containers that do not wait
     */
    Joiner(
            DockerClient docker,
            Attacher attacher,
            boolean multicastRoute,
            boolean rewriteHosts,
            boolean byLabel) {
        this.docker = docker;
        this.attacher = attacher.within(PATIENCE);
        this.multicastRoute = multicastRoute;
        this.rewriteHosts = rewriteHosts;
        this.byLabel = byLabel;
    }

    /** Somebody runs: he is attached if he wishes so, sooner or later. */
    void started(String id) {
        try {
            attempts.execute(() -> keepTrying(id));
        } catch (RejectedExecutionException _) {
            // The daemon ends; the next one looks who runs.
        }
    }

    /** Somebody does not run any more. */
    void ended(String id) {
        runs.remove(id);
    }

    private void keepTrying(String id) {
        String trouble = "";
        Duration pause = FIRST_PAUSE;
        try {
            while (true) {
                Optional<String> refusal = tryOnce(id);
                if (refusal.isEmpty()) {
                    return;
                }
                if (!refusal.get().equals(trouble)) {
                    trouble = refusal.get();
                    LOG.log(Level.WARNING, trouble + "; it is tried again");
                }
                Thread.sleep(pause);
                pause = pause.multipliedBy(2);
                pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "container " + id + " is not attached", bug);
        }
    }

    /** Returns why somebody who wishes so is not attached. */
    private Optional<String> tryOnce(String id) throws InterruptedException {
        String name = id;
        try {
            Optional<Candidate> found = find(id);
            if (found.isPresent()) {
                name = found.get().name();
                attach(found.get());
            }
            return Optional.empty();
        } catch (IllegalArgumentException nonsense) {
            LOG.log(Level.WARNING, "container " + name + " is not attached: " + reason(nonsense));
            return Optional.empty();
        } catch (IOException | AttachException refused) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return Optional.of("cannot attach container " + name + ": " + reason(refused));
        }
    }

    /**
     * Finds a container.
     *
     * @param idOrName as anybody calls it
     * @return empty if there is none
     * @throws IOException if Docker does not answer; the message is one line
     */
    Optional<Candidate> find(String idOrName) throws IOException {
        return docker.inspect(idOrName).map(Candidate::of);
    }

    /**
     * Attaches a container if it runs, wishes so, and is not attached yet.
     *
     * @throws AttachException if it cannot be; the message is one line
     * @throws IllegalArgumentException if its wish is nonsense; the message is one line
     */
    void attach(Candidate container) {
        boolean isConcerned = container.isWaiting() || byLabel && container.wish().isPresent();
        if (container.pid() == 0 || !container.isApart() || !isConcerned) {
            return;
        }
        Wish wish = container.wish().map(Wish::parse).orElse(Wish.ANY);
        if (!wish.isAttached()) {
            return;
        }
        Run run = runs.computeIfAbsent(container.id(), _ -> new Run());
        synchronized (run) {
            if (run.attachedPid == container.pid() || isAttached(container)) {
                run.attachedPid = container.pid();
                return;
            }
            try {
                List<Cidr> addresses =
                        attacher.attach(container.id(), wish.addresses(), optionsFor(container));
                run.attachedPid = container.pid();
                LOG.log(Level.INFO, "container {0} has {1}", container.name(), addresses);
            } catch (AttachException refused) {
                if (isStillThere(container)) {
                    throw refused;
                }
            }
        }
    }

    private Attacher.Options optionsFor(Candidate container) {
        return new Attacher.Options(
                multicastRoute,
                rewriteHosts && container.hasHostsFile(),
                List.of(),
                true,
                Optional.empty());
    }

    /** One that has ended meanwhile need not be attached. */
    private boolean isStillThere(Candidate container) {
        try {
            return find(container.id()).filter(now -> now.pid() == container.pid()).isPresent();
        } catch (IOException unknown) {
            return true;
        }
    }

    /** Whether a container that runs is on the switch, by whomever it was attached. */
    boolean isAttached(Candidate container) {
        try {
            return attacher.isAttached(container.id());
        } catch (AttachException gone) {
            return false;
        }
    }

    /** What a container was given. */
    List<Cidr> addresses(String id) {
        return attacher.addresses(id);
    }

    static String reason(Exception failure) {
        return String.valueOf(failure.getMessage()).replaceAll("\\s*[\r\n]+\\s*", " ");
    }

    /** Attaches nobody any more. */
    @Override
    public void close() {
        attempts.shutdownNow();
    }
}
