package weave.tools.weaved;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** The route that ends the daemon. */
public final class StopRoutes {
    private static final int ACCEPTED = 202;

    private StopRoutes() {}

    /**
     * Adds what ends the daemon. The answer is the process's id, for whoever waits; and with {@code
     * reset}, in a second line, the file that is there afterwards if not all could be removed.
     *
     * @param leftFile that one
     * @param stop told whether everything on the host is to be removed, too; returns at once, and
     *     leaves time for the answer
     */
    public static void addTo(Routes routes, Path leftFile, Consumer<Boolean> stop) {
        routes.add(
                "POST",
                "/stop",
                request -> {
                    request.expect("reset");
                    boolean isReset = request.flag("reset");
                    stop.accept(isReset);
                    String pid = ProcessHandle.current().pid() + "\n";
                    String answer = isReset ? pid + leftFile + "\n" : pid;
                    return CompletableFuture.completedStage(Response.text(ACCEPTED, answer));
                });
    }
}
