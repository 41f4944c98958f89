package weave.tools.weaved;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import weave.tools.host.firewall.Commands;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;

/**
 * The requests that nearly every daemon gets, sent in the training run so that the AOT cache has
 * their classes and lambdas. The JVM loads all cached classes at its start, so optional features
 * stay out. The requests change the host, and run only in the namespaces of {@code train}.
 */
final class RehearsedRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String NAMESPACE = "rehearsal";

    private RehearsedRequests() {}

    /** Attaches a container and reads the report. Error responses are ignored. */
    static void sendTo(Path socket) throws IOException {
        BareHttp daemon = new BareHttp(new HttpAddress.Unix(socket), TIMEOUT);
        Commands.run(List.of("ip", "netns", "add", NAMESPACE), "");
        daemon.exchange("POST", "/attach", "container=" + NAMESPACE);
        daemon.exchange("GET", "/status/connections", "");
        daemon.exchange("GET", "/report", "");
    }
}
