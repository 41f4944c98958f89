package weave.tools.weaved;

import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import weave.tools.daemon.config.IdentitySettings;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** The route that ends the daemon. */
public final class StopRoutes {
    private static final int ACCEPTED = 202;

    private StopRoutes() {}

    /**
     * Adds what ends the daemon. The answer is the process's id, for whoever waits; and with {@code
     * reset}, in a second line, the file that is there afterwards if not all could be removed. A
     * member names its file of flags in a third line, from which the caller removes the identity.
     *
     * @param stop told whether everything on the host is to be removed, too; returns at once, and
     *     leaves time for the answer
     */
    public static void addTo(Routes routes, NodeConfig config, Consumer<Boolean> stop) {
        routes.add(
                "POST",
                "/stop",
                request -> {
                    request.expect("reset");
                    boolean isReset = request.flag("reset");
                    stop.accept(isReset);
                    String pid = ProcessHandle.current().pid() + "\n";
                    String answer = isReset ? pid + filesOfReset(config) : pid;
                    return CompletableFuture.completedStage(Response.text(ACCEPTED, answer));
                });
    }

    private static String filesOfReset(NodeConfig config) {
        IdentitySettings identity = config.identity();
        boolean isMember = identity.isRequired() || Files.exists(identity.file());
        return HostReset.leftFile(config)
                + "\n"
                + identity.flagsFile().filter(_ -> isMember).map(file -> file + "\n").orElse("");
    }
}
