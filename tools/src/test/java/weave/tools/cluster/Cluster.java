package weave.tools.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import weave.testkit.NetworkNamespace;
import weave.tools.packaged.BuiltPackage;

/**
 * The three-node cluster of {@code tools/cluster}, shared by all tests of a JVM. A cluster that
 * already runs in {@code $WEAVED_CLUSTER} is used and left running.
 */
final class Cluster implements AutoCloseable {
    static final String IMAGE = "localhost/busybox:1";

    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final String PROGRAM = "../tools/cluster";

    private final Path folder;
    private final boolean isOwn;

    /** Supplies the cluster as a parameter, and starts it for the first test that takes one. */
    static final class Resolver implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == Cluster.class;
        }

        @Override
        public Cluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return store(context).computeIfAbsent(Cluster.class, _ -> start(), Cluster.class);
        }

        /** The cluster, if a test has started it. */
        static Optional<Cluster> started(ExtensionContext context) {
            try {
                return Optional.ofNullable(store(context).get(Cluster.class, Cluster.class));
            } catch (RuntimeException | AssertionError failedToStart) {
                return Optional.empty();
            }
        }

        private static ExtensionContext.Store store(ExtensionContext context) {
            return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
        }

        private static Cluster start() {
            try {
                return new Cluster();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Cluster() throws IOException {
        String given = System.getenv("WEAVED_CLUSTER");
        folder = given == null ? Files.createTempDirectory("weavetest-cluster-") : Path.of(given);
        isOwn = run("", "netns", "outside").exit() != 0;
        if (isOwn) {
            System.out.print(run("", "up", "--package=" + BuiltPackage.find()).orFail());
        }
    }

    /** Runs kubectl with arguments that blanks separate; returns its output or fails. */
    String kubectl(String arguments) {
        return tryKubectl(arguments).orFail().strip();
    }

    NetworkNamespace.Result tryKubectl(String arguments) {
        return run("", ("kubectl " + arguments).split(" "));
    }

    /** Runs Helm in {@code kube-system}, likewise. */
    String helm(String arguments) {
        return run("", ("helm -n kube-system " + arguments).split(" ")).orFail().strip();
    }

    /** Starts a kubectl that keeps running. The caller ends it, with its descendants. */
    Process startKubectl(String arguments) throws IOException {
        return builder(("kubectl " + arguments).split(" ")).redirectErrorStream(true).start();
    }

    void apply(String namespace, String manifest) {
        run(manifest, "kubectl", "-n", namespace, "apply", "-f", "-").orFail();
    }

    /**
     * Applies objects that name their namespace. Unlike the client, the server tells a TCP and a
     * UDP port with one number apart.
     */
    void applyOnServer(String manifest) {
        run(manifest, "kubectl", "apply", "--server-side", "--force-conflicts", "-f", "-").orFail();
    }

    /** Runs a line of the shell on a node, and returns its output. */
    String onNode(int node, String commands) {
        return run("", "node", Integer.toString(node), "sh", "-c", commands).orFail();
    }

    /** Imports an image archive on every node. */
    void load(Path archive) {
        run("", "load", archive.toString()).orFail();
    }

    void useProxyMode(String mode) {
        run("", "proxy-mode", mode).orFail();
    }

    /**
     * @param where {@code outside}, {@code node1} or {@code namespace/pod}
     */
    NetworkNamespace namespace(String where) {
        return NetworkNamespace.attach(
                "cluster", Path.of(run("", "netns", where).orFail().strip()));
    }

    private ProcessBuilder builder(String... arguments) {
        List<String> command = new ArrayList<>(List.of(PROGRAM));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("WEAVED_CLUSTER", folder.toString());
        return builder;
    }

    private NetworkNamespace.Result run(String input, String... arguments) {
        ProcessBuilder builder = builder(arguments);
        try {
            Process process = builder.start();
            CompletableFuture<String> errors =
                    CompletableFuture.supplyAsync(
                            () -> String.join("\n", process.errorReader().lines().toList()),
                            Thread::startVirtualThread);
            try (Writer in = process.outputWriter()) {
                in.write(input);
            }
            String output = process.inputReader().readAllAsString();
            return new NetworkNamespace.Result(process.waitFor(), output, errors.join());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(String.join(" ", builder.command()), e);
        }
    }

    @Override
    public void close() {
        if (isOwn) {
            run("", "down").orFail();
        }
    }
}
