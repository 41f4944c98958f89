package weave.tools.hosts;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import weave.testkit.Await;

/**
 * Runs weave-bench on a host that shares no writable file with another: it has its own {@code
 * /run}, which holds its temporary files, and all else is read-only.
 */
final class BenchHost {
    static final Duration END = Duration.ofMinutes(20);

    private static final String OWN_FILES =
            """
            mount -t tmpfs own /run && mkdir /run/tmp && mount -o remount,bind,ro / \\
                && { ! mountpoint -q /tmp || mount -o remount,bind,ro /tmp; } && exec sleep 100000
            """;

    /** Everything that the benchmark may create. Empty built-in iptables chains have no effect. */
    private static final String TRACES =
            """
            ls -A /run/tmp /run/netns 2>/dev/null | grep weavebench
            ip -o link | cut -d' ' -f2,4,5
            ip -d link | grep -Eo 'xdp[a-z]*|gso_max_size [0-9]+' | sort
            ip xfrm policy; ip xfrm state | grep '^src'
            { iptables-save; ip6tables-save; } | grep -E '^(-A|:WEAVE)' | sed 's/ \\[.*//'
            """;

    private final Host host;
    private final Process mounts;
    private final Path log;
    private Process bench;

    BenchHost(Host host) {
        this.host = host;
        log = host.folder().resolve("bench.log");
        mounts = host.namespace().start("sh", "-c", OWN_FILES);
        Await.until(
                "the mounts are there",
                Host.SOON,
                () -> read(Path.of("/proc/" + mounts.pid() + "/comm")).equals("sleep\n"));
    }

    Host host() {
        return host;
    }

    private String[] inside(List<String> command) {
        List<String> whole =
                new ArrayList<>(List.of("nsenter", "--mount=/proc/" + mounts.pid() + "/ns/mnt"));
        whole.addAll(command);
        return whole.toArray(String[]::new);
    }

    private void start(String token, List<String> arguments) {
        String options = System.getenv().getOrDefault("WEAVED_JAVA_OPTS", "");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                // A shell's background jobs ignore SIGINT.
                                "--default-signal=INT",
                                "WEAVED_JAVA_OPTS=" + options + " -Djava.io.tmpdir=/run/tmp",
                                "WEAVE_BENCH_TOKEN=" + token,
                                Host.DIST.resolve("bin/weave-bench").toString()));
        command.addAll(arguments);
        try {
            Files.writeString(log, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        bench = host.namespace().start(log, inside(command));
    }

    /** Starts {@code serve}, and returns its token. */
    String serve(String... options) {
        List<String> arguments = new ArrayList<>(List.of("serve"));
        arguments.addAll(List.of(options));
        start("", arguments);
        awaitOutput("On the other host");
        return output().replaceFirst("(?s).*token: (\\S+).*", "$1");
    }

    /** Starts {@code hosts}, which writes {@code result.json} and {@code report.html}. */
    void hosts(String token, String address, String... options) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "hosts",
                                address,
                                "--json=/run/result.json",
                                "--html=/run/report.html"));
        arguments.addAll(List.of(options));
        start(token, arguments);
    }

    /** Runs both ends to their end, and returns the results. */
    JsonNode measure(BenchHost server, String address, String... options) {
        boolean isDisruptive = List.of(options).contains("--allow-disruption");
        hosts(isDisruptive ? server.serve("--allow-disruption") : server.serve(), address, options);
        JsonNode results = results();
        assertEquals(0, server.awaitExit(), server::output);
        return results;
    }

    JsonNode results() {
        assertEquals(0, awaitExit(), this::output);
        return savedResults();
    }

    JsonNode savedResults() {
        try {
            return new ObjectMapper().readTree(file("result.json")).get("results");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command of {@code weave} with the same files. */
    void weave(String arguments) {
        List<String> command = new ArrayList<>(List.of(Host.DIST.resolve("bin/weave").toString()));
        command.addAll(List.of(arguments.split(" ")));
        host.namespace().run(inside(command)).orFail();
    }

    String file(String name) {
        return read(Path.of("/proc", Long.toString(mounts.pid()), "root", "run", name));
    }

    void awaitOutput(String text) {
        Await.until(() -> text + " in " + output(), BenchRun.END, () -> output().contains(text));
    }

    int awaitExit() {
        try {
            assertTrue(bench.waitFor(END.toSeconds(), SECONDS), this::output);
            return bench.exitValue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    void signal(String name) {
        host.signal(name, bench.pid());
    }

    String output() {
        return read(log);
    }

    /** The links, rules, keys, files and daemons of the host, to compare before and after a run. */
    String traces() {
        String daemons =
                host.namespace()
                        .run("ip", "netns", "pids", host.namespace().name())
                        .stdout()
                        .lines()
                        .filter(pid ->
                                read(Path.of("/proc", pid, "cmdline")).contains("weavebench-"))
                        .collect(Collectors.joining(" "));
        return host.namespace().run(inside(List.of("sh", "-c", TRACES))).stdout() + daemons;
    }

    /** The evidence and remedies of a kind of bottleneck on a path; empty if it is not named. */
    static String bottleneck(JsonNode results, String path, String kind) {
        return results.get("bottlenecks")
                .valueStream()
                .filter(one -> one.get("path").asText().equals(path))
                .filter(one -> one.get("kind").asText().equals(kind))
                .map(one -> one.get("evidence").asText() + "; " + one.get("remedy").asText())
                .collect(Collectors.joining());
    }

    static void assertNamed(JsonNode results, String path, String kind, String part) {
        assertTrue(
                bottleneck(results, path, kind).contains(part),
                () ->
                        kind
                                + " with "
                                + part
                                + " in "
                                + results.get("bottlenecks").toPrettyString());
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException _) {
            return "";
        }
    }
}
