package weave.tools.weaved;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.UsageException;

/** The flags of {@link AbsentServices}, and one that would change what all others mean. */
public final class AbsentOptions {
    @Option(
            names = {"--bufsz", "--peer-discovery-url", "--host-root", "--proc-path", "--profile"},
            hidden = true)
    List<String> values = new ArrayList<>();

    /** A secret: an option of its own, so that the log can redact it. */
    @Option(names = "--token", hidden = true)
    String token;

    @Option(
            names = {"--pkt-debug"},
            arity = "0..1",
            fallbackValue = "true",
            hidden = true)
    List<Boolean> switches = new ArrayList<>();

    /** Without an overlay, by the routes of a cloud: another network altogether. */
    @Option(names = "--awsvpc", arity = "0..1", fallbackValue = "true", hidden = true)
    boolean awsvpc;

    /**
     * @throws UsageException if there is one that cannot be passed over
     */
    public void check() {
        if (awsvpc) {
            throw new UsageException(
                    "--awsvpc: AWS VPC routing is not supported: remove the flag, and update"
                            + " route tables with --ranges-command");
        }
    }
}
