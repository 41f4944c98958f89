package weave.tools.cli.diagnosis;

import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.Subcommand;

/** {@code weave ping}. */
@Command(
        name = "ping",
        description = "Measures round-trip time and packet loss to a peer over the overlay.",
        footer = {
            "",
            "The remote daemon replies from its bridge, so no container is needed. Weave Net peers"
                    + " relay echo frames but do not reply. Exits with 1 if no reply arrives.",
            "",
            "Examples:",
            "  weave ping host3",
            "  weave ping 7a:2f:9e:01:02:03 -c 100 -i 0.1",
            "  weave ping 192.0.2.3 -s 1376"
        })
final class PingCommand extends Subcommand {
    private static final double INTERVAL_MIN = 0.01;
    private static final double SECONDS_MAX = 60;
    private static final double MILLIS = 1000;
    private static final int SIZE_MIN = 18;
    private static final int SIZE_MAX = 65_521;

    @Option(
            names = {"-c", "--count"},
            paramLabel = "<n>",
            description = "Number of echo requests; 0 for no limit. [5]")
    private int count = 5;

    @Option(
            names = {"-i", "--interval"},
            paramLabel = "<seconds>",
            description = "Interval between requests in seconds, 0.01 to 60. [1]")
    private double interval = 1;

    @Option(
            names = {"-s", "--size"},
            paramLabel = "<bytes>",
            description = "Payload size in bytes, counted like the MTU: 18 to 65521. [64]")
    private int size = 64;

    @Option(
            names = {"-W", "--timeout"},
            paramLabel = "<seconds>",
            description = "Timeout for each reply in seconds, 0.01 to 60. [1]")
    private double timeout = 1;

    @Parameters(
            paramLabel = "<peer>",
            description = "A peer, or a container on it, given as for weave trace.")
    private String peer;

    @Override
    public Integer call() throws IOException, InterruptedException {
        refuseIf(peer.isBlank(), "<peer>: want a name, nickname or address");
        refuseIf(count < 0, "--count: want 0 or more");
        refuseIf(isOutside(interval), "--interval: " + interval + ": want 0.01 to 60 seconds");
        refuseIf(isOutside(timeout), "--timeout: " + timeout + ": want 0.01 to 60 seconds");
        refuseIf(
                size < SIZE_MIN || size > SIZE_MAX, "--size: " + size + ": want 18 to 65521 bytes");
        int timeoutMillis = (int) Math.round(timeout * MILLIS);
        Duration pause = Duration.ofMillis(Math.round(interval * MILLIS));
        Pinger pinger = new Pinger(weave, out(), peer, size, timeoutMillis);
        return pinger.run(count, pause);
    }

    private static boolean isOutside(double seconds) {
        return !(seconds >= INTERVAL_MIN && seconds <= SECONDS_MAX);
    }
}
