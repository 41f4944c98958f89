package weave.tools.weaved;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import weave.core.peer.PeerName;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.NodeName;
import weave.tools.daemon.NodeState;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.kubernetes.setup.KubernetesOptions;
import weave.tools.kubernetes.setup.KubernetesSettings;
import weave.tools.kubernetes.setup.Rollout;
import weave.tools.support.HostException;
import weave.tools.support.Version;
import weave.tools.support.log.LineLog;
import weave.tools.support.task.Scheduler;

/** {@code weaved}: reads the flags, starts the node, and lets it run until a signal comes. */
public final class Weaved {
    static final int OK = 0;
    static final int FAILED = 1;
    static final int WRONG_USAGE = 2;

    private static final String RESTARTING =
            "Restarting with the settings that the cluster has recorded";

    private final Environment environment;
    private final PrintStream out;
    private final PrintStream err;
    private final Scheduler scheduler = new Scheduler();
    private final Shutdown shutdown = new Shutdown(scheduler);

    private final AtomicReference<Node> running = new AtomicReference<>();

    /** Runs the node with one configuration. */
    private interface NodeRunner {
        /**
         * @param outdated completes if the node must restart with another configuration
         * @return the exit status; empty if the node was outdated, and is closed
         */
        Optional<Integer> run(
                DaemonConfig config, CompletableFuture<Void> outdated, Runnable greeting)
                throws IOException, InterruptedException;
    }

    Weaved(Environment environment, PrintStream out, PrintStream err) {
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    public static void main(String[] arguments) throws InterruptedException {
        Weaved weaved = new Weaved(Environment.ofProcess(), System.out, System.err);
        weaved.shutdown.heedSignals();
        int status = weaved.run(arguments);
        weaved.shutdown.passSignals();
        System.exit(status);
    }

    /**
     * @return the exit status; not as long as the node runs
     */
    int run(String... arguments) throws InterruptedException {
        try (scheduler) {
            Flags flags = Flags.parse(arguments);
            if (flags.mode() != Mode.RUN) {
                shutdown.passSignals();
            }
            switch (flags.mode()) {
                case SHOW_HELP -> out.print(new FlagHelp().text());
                case SHOW_VERSION -> out.println("weaved " + Version.current());
                case REHEARSE -> Rehearsal.run(flags.rehearsalFolder());
                case SHOW_PEER_NAME -> out.println(printableName(flags.config(environment).node()));
                case RESET -> {
                    return reset(flags.config(environment));
                }
                case RUN -> {
                    return start(flags.config(environment), flags, arguments);
                }
            }
            return OK;
        } catch (UsageException e) {
            err.println("weaved: " + e.getMessage());
            return WRONG_USAGE;
        } catch (HostException | IOException e) {
            err.println("weaved: " + e.getMessage());
            return FAILED;
        }
    }

    private static PeerName printableName(NodeConfig config) throws IOException {
        return NodeName.find(config, NodeState.look(config.databasePrefix())).name();
    }

    /** What {@code weave reset --force} runs where no daemon does. */
    private static int reset(DaemonConfig config) throws IOException {
        LineLog.configure(Level.WARNING);
        return HostReset.runAlone(config).isEmpty() ? OK : FAILED;
    }

    private int start(DaemonConfig given, Flags givenFlags, String[] arguments) {
        HealthFile health = new HealthFile(givenFlags.healthFile());
        LineLog.configure(given.node().logLevel());
        Logger log = System.getLogger("weaved");
        try {
            ClusterFlags cluster =
                    new ClusterFlags(scheduler, given, givenFlags, List.of(arguments));
            ServiceManager manager = ServiceManager.of(environment.variables());
            Optional<Rollout> rollout =
                    given.of(KubernetesOptions.class)
                            .flatMap(KubernetesSettings::daemonPod)
                            .map(pod -> new Rollout(cluster.api().orElseThrow(), pod));
            NodeRunner runner =
                    givenFlags.isHandover()
                            ? new Succession(scheduler, shutdown, manager, health, rollout)::run
                            : (config, outdated, greeting) ->
                                    runNode(manager, health, config, outdated, greeting);
            while (true) {
                ClusterFlags.Choice choice = cluster.choose(environment);
                Runnable greeting = () -> greet(log, choice.config().node(), choice.flags());
                Optional<Integer> status = runner.run(choice.config(), choice.outdated(), greeting);
                if (status.isPresent()) {
                    return status.get();
                }
                log.log(Level.INFO, RESTARTING);
            }
        } catch (HostException | IOException e) {
            log.log(Level.ERROR, givenFlags.locate(e.getMessage()));
        } catch (RuntimeException | InterruptedException e) {
            log.log(Level.ERROR, "fatal error", e);
        }
        return FAILED;
    }

    private Optional<Integer> runNode(
            ServiceManager manager,
            HealthFile health,
            DaemonConfig config,
            CompletableFuture<Void> outdated,
            Runnable greeting)
            throws IOException, InterruptedException {
        Node node = shutdown.start(config, new Inheritance(), greeting);
        if (running.getAndSet(node) == null) {
            ServiceManager.Life life = patience -> running.get().isAlive(patience);
            health.follow(scheduler, life);
            manager.tellReady(scheduler, life);
            Thrift.begin(scheduler);
        }
        return shutdown.awaitUnless(outdated, node, config);
    }

    private static void greet(Logger log, NodeConfig config, Flags flags) {
        log.log(Level.INFO, "Command line options: " + flags.text(config.password() != null));
        log.log(Level.INFO, "weaved " + Version.current());
        flags.ignored().forEach(line -> log.log(Level.WARNING, line));
        if (config.isPasswordDoubtful()) {
            log.log(
                    Level.WARNING,
                    "the password begins or ends with whitespace or quotes: they are part of it and"
                            + " must match on every host");
        }
    }
}
