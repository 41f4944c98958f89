package weave.tools.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.gossip.ipam.Cidr;
import weave.testkit.Await;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.support.OperatorCommand;
import weave.tools.support.task.TestScheduler;
import weave.tools.weaved.Flags;

class RangesCommandTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(100);
    private static final String FIRST = "10.32.0.0/13";
    private static final String SECOND = "10.32.0.0/14 10.44.0.0/14";

    @TempDir private Path folder;
    private final AtomicInteger polls = new AtomicInteger();
    private volatile Optional<List<Cidr>> ranges = Optional.of(cidrs(FIRST));
    private volatile boolean hasLeft;
    private Duration now = Duration.ZERO;

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/25 10.0.0.128/26 10.0.0.192/26, 10.0.0.0/24",
        "10.0.1.0/24 10.0.2.0/24, 10.0.1.0/24 10.0.2.0/24",
        "10.0.0.0/24 10.0.1.0/25, 10.0.0.0/24 10.0.1.0/25",
        "192.168.0.3/32 192.168.0.0/32 192.168.0.2/32, 192.168.0.0/32 192.168.0.2/31"
    })
    void shouldMergeCidrsOnlyWhenTheyAreHalvesOfOne(String given, String wanted) {
        assertEquals(cidrs(wanted), OwnedRanges.aggregate(cidrs(given)));
    }

    @ParameterizedTest
    @CsvSource({
        "--ranges-interval=5s, requires --ranges-command",
        "--ranges-command=/x --ipalloc-range=, requires --ipalloc-range",
        "--ranges-command=/x --ranges-interval=0, from 1s to 1h",
        "--ranges-command=/x --ranges-interval=2h, from 1s to 1h",
        "--awsvpc, --ranges-command"
    })
    void shouldRefuseWhenTheFlagsAreInvalid(String flags, String part) {
        Environment environment = new Environment(Map.of(), "host");
        var refused =
                assertThrows(
                        UsageException.class,
                        () -> Flags.parse(flags.split(" ", -1)).config(environment));
        assertTrue(refused.getMessage().contains(part), refused.getMessage());
    }

    @Test
    void shouldRunWhenTheIntervalEndsOrTheListChanges() throws Exception {
        RangesPublisher publisher = publisher("head -c 200000 /dev/zero");
        assertEquals(List.of(0, 100), secondsOfRuns(publisher));
        assertTrue(publisher.publish(cidrs(SECOND)));
        assertEquals(List.of(FIRST, FIRST, SECOND), runs());
    }

    @Test
    void shouldBackOffAndReportWhenTheCommandFails() throws Exception {
        RangesPublisher publisher = publisher("echo secret; echo secret >&2; test $# = 2");
        assertEquals(List.of(0, 1, 3, 7, 15, 31, 63, 123, 183), secondsOfRuns(publisher));
        assertEquals(
                "--ranges-command=" + folder + "/ranges: exit status 1; run it to see its messages",
                publisher.finding().orElseThrow().message());
        assertEquals(9, publisher.metrics().failures().getAsLong());

        assertTrue(publisher.publish(cidrs(SECOND)));
        assertEquals(Optional.empty(), publisher.finding());
        assertEquals(1, publisher.metrics().successes().getAsLong());
    }

    @Test
    void shouldReportAMissingProgramWhenTheRangesAreStillUnknown() throws IOException {
        ranges = Optional.empty();
        try (RangesService service = begin("")) {
            Files.delete(folder.resolve("ranges"));
            Await.until(
                    "a finding",
                    SOON,
                    () -> service.findings().toString().contains("not an executable file"));
            program("");
            Await.until("no finding", SOON, () -> service.findings().isEmpty());
        }
    }

    @Test
    void shouldNotRunWhenTheRangesAreUnknown() throws IOException {
        ranges = Optional.empty();
        try (RangesService service = begin("")) {
            Await.until("a poll has ended", SOON, () -> polls.get() > 1);
            service.retire();
        }
        assertFalse(Files.exists(folder.resolve("runs")));
    }

    @Test
    void shouldPassOnlyTheLatestListWhenItChangesDuringARun() throws IOException {
        try (RangesService _ = begin("until [ -e go ]; do sleep 0.05; done; touch done$#")) {
            awaitFile("runs");
            ranges = Optional.of(cidrs("10.32.0.0/14"));
            ranges = Optional.of(cidrs(SECOND));
            Files.createFile(folder.resolve("go"));
            awaitFile("done2");
        }
        assertEquals(List.of(FIRST, SECOND), runs());
    }

    @Test
    void shouldRetryTheEmptyListBeforeExitWhenTheHostHasLeft() throws IOException {
        ranges = Optional.of(List.of());
        hasLeft = true;
        try (RangesService service = begin("[ -e failed ] || { touch failed; exit 1; }")) {
            service.retire();
            assertEquals(List.of("", ""), runs());
        }
    }

    @Test
    void shouldKillTheCommandsChildWhenClosed() throws IOException {
        try (RangesService _ = begin("sleep 600 & echo $! >pid; touch started; wait")) {
            awaitFile("started");
        }
        long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        Await.until(
                "the child is gone",
                SOON,
                () -> ProcessHandle.of(pid).flatMap(child -> child.info().command()).isEmpty());
    }

    private List<Integer> secondsOfRuns(RangesPublisher publisher) throws Exception {
        List<Integer> seconds = new ArrayList<>();
        for (int second = 0; second < 200; second++) {
            now = Duration.ofSeconds(second);
            publisher.publish(cidrs(FIRST));
            if (runs().size() > seconds.size()) {
                seconds.add(second);
            }
        }
        return seconds;
    }

    private RangesPublisher publisher(String script) throws IOException {
        var command = new OperatorCommand(program(script), SOON);
        return new RangesPublisher(command, INTERVAL, () -> now.toNanos());
    }

    private RangesService begin(String script) throws IOException {
        var settings = new RangesSettings(program(script), INTERVAL);
        var service = new RangesService(settings, this::poll, () -> hasLeft, Runnable::run);
        service.begin(TestScheduler.SHARED);
        return service;
    }

    private Optional<List<Cidr>> poll() {
        polls.incrementAndGet();
        return ranges;
    }

    private Path program(String script) throws IOException {
        Path program = folder.resolve("ranges");
        Files.write(program, List.of("#!/bin/sh", "cd \"${0%/*}\"", "echo \"$*\" >>runs", script));
        return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> runs() throws IOException {
        return Files.readAllLines(folder.resolve("runs"));
    }

    private void awaitFile(String name) {
        Await.until(name + " exists", SOON, () -> Files.exists(folder.resolve(name)));
    }

    private static List<Cidr> cidrs(String text) {
        return Stream.of(text.split(" ", -1)).map(Cidr::parse).toList();
    }
}
