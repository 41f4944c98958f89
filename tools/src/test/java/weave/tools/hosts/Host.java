package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Released;

/** A host of the overlay: a namespace, and a weaved of the distribution that runs in it. */
final class Host implements AutoCloseable {
    /** Where the programs are. */
    static final Path DIST =
            Path.of(System.getProperty("weave.dist", "target/dist")).toAbsolutePath();

    /** The daemon's launcher in {@link #DIST}. */
    static final String WEAVED = DIST.resolve("bin/weaved").toString();

    /** The CLI's launcher in {@link #DIST}. */
    static final String WEAVE = DIST.resolve("bin/weave").toString();

    static final int HTTP_PORT = 6784;
    static final int OVERLAY_PORT = 6783;

    /** Within this a daemon has started, and connections are made, on a busy machine. */
    static final Duration SOON =
            Duration.ofSeconds(System.getenv("WEAVED_KERNEL_LAB") == null ? 90 : 300);

    /** Flags for every daemon of a run, to put all of the tests under another setting. */
    private static final List<String> RUN_FLAGS =
            System.getenv("WEAVE_TEST_FLAGS") == null
                    ? List.of()
                    : List.of(System.getenv("WEAVE_TEST_FLAGS").split(" "));

    private static final Pattern REFUSALS = Pattern.compile("\"Receive\\w+\": *(\\d+)");
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(90);

    private final String nickname;
    private final String peerName;
    private final Path folder;
    private final Path log;
    private final NetworkNamespace namespace;
    private final HostMounts mounts;
    private final List<String> labFlags;
    private final List<String> environment = new ArrayList<>();
    private List<String> program = List.of(WEAVED);
    private String address;
    private String ipv6Address;
    private Process daemon;
    private boolean isEndAwaited;

    Host(String nickname, int number, Path parent, List<String> labFlags) {
        this.nickname = nickname;
        this.labFlags = labFlags;
        this.peerName = "02:00:5e:00:53:%02x".formatted(number);
        this.folder = parent.resolve(nickname);
        this.log = folder.resolve("weaved.log");
        this.namespace = NetworkNamespace.create(nickname);
        this.mounts = new HostMounts(namespace, folder);
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The daemon's launcher in the release that the run compares this version with. */
    static String releasedWeaved() {
        return Released.distribution().resolve("bin/weaved").toString();
    }

    String releasedVersion() {
        return run(List.of(releasedWeaved(), "--version")).orFail().strip().split(" ")[1];
    }

    String nickname() {
        return nickname;
    }

    String peerName() {
        return peerName;
    }

    NetworkNamespace namespace() {
        return namespace;
    }

    /** Where its files are. */
    Path folder() {
        return folder;
    }

    /** The first address on the underlay. */
    String address() {
        return address;
    }

    /** The first IPv6 address on the underlay, without brackets. */
    String ipv6Address() {
        return ipv6Address;
    }

    /** Joins the host to {@code other} by a veth pair whose two ends have the same name. */
    void plug(NetworkNamespace other, String end, String at, int mtu) {
        NetworkNamespace.join(namespace, end, other, end);
        address(at, end, mtu);
    }

    /** Gives the host an address of a /24 or a /64 on one of its ends. */
    void address(String at, String end, int mtu) {
        boolean isIpv6 = at.contains(":");
        namespace.ip("addr add " + at + (isIpv6 ? "/64 nodad dev " : "/24 dev ") + end);
        ipv6Address = isIpv6 && ipv6Address == null ? at : ipv6Address;
        namespace.ip("link set " + end + " mtu " + mtu + " up");
        if (address == null) {
            address = at;
        }
    }

    /** Sets a variable of the daemon's environment, for the next start. */
    Host with(String variable, String value) {
        environment.add(variable + "=" + value);
        return this;
    }

    /** Has the daemon started by something else than the distribution. */
    Host by(String... program) {
        this.program = List.of(program);
        return this;
    }

    /** Starts the daemon under the host's name with further flags; returns when it answers. */
    Host start(String... flags) {
        List<String> all = new ArrayList<>(List.of("--name=" + peerName));
        all.addAll(List.of(flags));
        return startNameless(all.toArray(String[]::new));
    }

    /** The same without {@code --name}. */
    Host startNameless(String... flags) {
        launch(flags);
        awaitAnswers();
        return this;
    }

    /** Waits until the daemon that was launched answers. */
    void awaitAnswers() {
        Await.until(
                () -> nickname + " answers on HTTP; its log: " + String.join("\n", log()),
                SOON,
                () -> {
                    if (!daemon.isAlive()) {
                        throw new AssertionError("weaved ended: " + String.join("\n", log()));
                    }
                    return answers();
                });
    }

    /** Starts the daemon and does not wait for anything. */
    void launch(String... flags) {
        DaemonHealth.checkExit(nickname, daemon, isEndAwaited);
        isEndAwaited = false;
        daemon = process(flags);
    }

    /** Starts a second daemon beside the running one, under the host's name. */
    Process startSuccessor(String... flags) {
        List<String> all = new ArrayList<>(List.of("--name=" + peerName));
        all.addAll(List.of(flags));
        return process(all.toArray(String[]::new));
    }

    /** Replaces the daemon by a handover; returns when the old one has exited. */
    void handOver(String... flags) {
        Process successor = startSuccessor(flags);
        Await.until(
                () -> nickname + " hands over; its log: " + String.join("\n", log()),
                SOON,
                () -> !daemon.isAlive() || !successor.isAlive());
        if (!successor.isAlive() || daemon.exitValue() != 0) {
            DaemonHealth.checkExit(nickname, successor, false);
            throw new AssertionError("the handover failed: " + String.join("\n", log()));
        }
        daemon = successor;
    }

    private Process process(String... flags) {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(environment);
        command.addAll(program);
        command.addAll(
                List.of(
                        "--interface=weave",
                        "--nickname=" + nickname,
                        "--db-prefix=" + folder.resolve("weave"),
                        "--http-addr=127.0.0.1:" + HTTP_PORT));
        command.addAll(RUN_FLAGS);
        command.addAll(labFlags);
        command.addAll(List.of(flags));
        return namespace.start(log, mounts.around(command));
    }

    /** Asks the daemon to end, as a service manager does, and waits until it has. */
    void terminate() {
        signal("TERM");
        awaitExit();
    }

    /** Ends the daemon without a chance to say anything. */
    void kill() {
        signal("KILL");
        awaitExit();
    }

    /** Stops the daemon's threads until {@link #resume}. */
    void pause() {
        signal("STOP");
    }

    /** Pauses the daemon, and waits until a neighbour misses its heartbeats and sleeve's echoes. */
    void pauseUntilMissedBy(Host neighbour) {
        pause();
        Await.until(
                () -> "the echoes are missed: " + neighbour.get("/status/connections"),
                SOON,
                () -> neighbour.get("/status/connections").contains("no longer confirms"));
    }

    void resume() {
        signal("CONT");
    }

    /** Whether the daemon was started, and has not ended. */
    boolean isRunning() {
        return daemon != null && daemon.isAlive();
    }

    /** The daemon's exit status; it must have ended. */
    int exitStatus() {
        return daemon.exitValue();
    }

    void awaitExit() {
        isEndAwaited = true;
        try {
            new DaemonExit(nickname, daemon, log).await(EXIT_TIMEOUT);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    long pid() {
        return daemon.pid();
    }

    /** Everything the daemon wrote since the host was made. */
    List<String> log() {
        try {
            return Files.exists(log) ? Files.readAllLines(log, UTF_8) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for a line of the log in which the pattern is found. */
    void awaitLog(String pattern, Duration atMost) {
        Pattern wanted = Pattern.compile(pattern);
        Await.until(
                () -> nickname + " logs " + pattern + "; its log: " + String.join("\n", log()),
                atMost,
                () -> log().stream().anyMatch(line -> wanted.matcher(line).find()));
    }

    /** Waits until so many lines of the log contain the text. */
    void awaitLogCount(String text, int count, Duration atMost) {
        Await.until(
                () -> nickname + " logs " + text + "; its log: " + String.join("\n", log()),
                atMost,
                () -> log().stream().filter(line -> line.contains(text)).count() >= count);
    }

    /** Runs a {@code weave} command on this host, in the test's JVM if that makes no difference. */
    NetworkNamespace.Result weave(String... arguments) {
        return Cli.run(namespace, arguments);
    }

    /** Runs a {@code weave} command on this host through the distribution's launcher. */
    NetworkNamespace.Result weaveProcess(String... arguments) {
        return Cli.runProcess(namespace, arguments);
    }

    /** Runs a command that finds what the host's daemon has in /run. */
    NetworkNamespace.Result run(List<String> command) {
        return namespace.run(mounts.around(command));
    }

    /**
     * Has all that is run and started from now on see the same mounts, as a container runtime needs
     * it: its namespaces are mounts.
     */
    Host keepMounts() {
        mounts.keep();
        return this;
    }

    /** Starts a program that finds what the host's daemon has in /run. */
    Process start(Path output, List<String> command) {
        return namespace.start(output, mounts.around(command));
    }

    /** The body that the daemon answers to {@code GET path}, whatever the status code. */
    String get(String path) {
        return http("GET", path, "").body();
    }

    /** The value of a series, which is given with its labels; 0 if it is missing. */
    double metric(String series) {
        return get("/metrics")
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    HttpAnswer http(String method, String path, String form) {
        try {
            return namespace.call(() -> HttpAnswer.ask(HTTP_PORT, method, path, form));
        } catch (Exception e) {
            throw new IllegalStateException(method + " " + path + " on " + nickname, e);
        }
    }

    /** Whether a daemon answers on HTTP. */
    boolean answers() {
        return answersWithin(SOON);
    }

    boolean answersWithin(Duration timeout) {
        try {
            return namespace
                            .call(() -> HttpAnswer.ask(HTTP_PORT, "GET", "/status", "", timeout))
                            .code()
                    == 200;
        } catch (Exception e) {
            return false;
        }
    }

    /** The lines of {@code /status/connections}. */
    List<ConnectionLine> connections() {
        return ConnectionLine.parse(get("/status/connections"));
    }

    /** Whether a connection to this host is established. */
    boolean connectedTo(Host other) {
        return connections().stream()
                .anyMatch(line -> line.state().equals("established") && line.names(other));
    }

    /** Waits until there are established connections to all of them, seen from both ends. */
    void awaitConnectedTo(Host... others) {
        for (Host other : others) {
            Await.until(
                    () ->
                            nickname
                                    + " and "
                                    + other.nickname
                                    + " are connected; "
                                    + get("/status/connections")
                                    + "; "
                                    + other.get("/status/connections"),
                    SOON,
                    () -> connectedTo(other) && other.connectedTo(this));
        }
    }

    /** Routes follow a connection's state only after the next topology update. */
    void awaitTrace(Host to, String expected) {
        Await.until(
                () -> expected + " in " + weave("trace", nickname, to.nickname),
                SOON,
                () -> weave("trace", nickname, to.nickname).stdout().contains(expected));
    }

    /** Waits until a line has a state that matches, and the pattern in its info. */
    void awaitConnection(String state, String info, Duration atMost) {
        Pattern wanted = Pattern.compile(info);
        Await.until(
                () -> nickname + " shows " + state + " " + info + ": " + get("/status/connections"),
                atMost,
                () ->
                        connections().stream()
                                .anyMatch(line ->
                                        line.state().matches(state)
                                                && wanted.matcher(line.info()).find()));
    }

    /** Waits until frames to all of these go by this overlay, seen from both ends. */
    void awaitCarriedBy(String overlay, Host... others) {
        for (Host other : others) {
            Await.until(
                    () -> nickname + " reaches " + other.nickname + " by " + overlay,
                    SOON,
                    () -> carriesBy(overlay, other) && other.carriesBy(overlay, this));
        }
    }

    /** Whether frames to this neighbour go by this overlay. */
    boolean carriesBy(String overlay, Host neighbour) {
        return connections().stream()
                .anyMatch(line ->
                        line.state().equals("established")
                                && line.names(neighbour)
                                && line.info().contains(overlay + " " + neighbour.peerName));
    }

    /** The time that the daemon spent on the processors so far, in user and kernel, in ms. */
    long cpuMillis() {
        // Fields 14 and 15 of proc(5); the second one, in brackets, may hold blanks.
        String[] fields = proc("stat").replaceFirst(".*\\) ", "").split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * 10;
    }

    /** How often threads of the daemon that are there now have gone to sleep. */
    long wakes() {
        return ProcessThread.allOf(pid()).stream()
                .mapToLong(thread -> Long.parseLong(thread.field("voluntary_ctxt_switches")))
                .sum();
    }

    /** The memory that the daemon has in use now, in KiB. */
    long residentKib() {
        return proc("status")
                .lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    /** How many datagrams the daemon has counted as coming from nobody it knows, or changed. */
    long refusedDatagrams() {
        return REFUSALS.matcher(get("/report"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    /** What the daemon has counted under this name so far. */
    long counter(String name) {
        Matcher found = Pattern.compile("\"" + name + "\": *(\\d+)").matcher(get("/report"));
        if (!found.find()) {
            throw new AssertionError("no counter " + name + " in the report of " + nickname);
        }
        return Long.parseLong(found.group(1));
    }

    /** How many sockets the daemon has open. */
    long openSockets() {
        String list = run(List.of("ls", "-l", "/proc/" + pid() + "/fd")).stdout();
        return list.lines().filter(line -> line.contains("-> socket:")).count();
    }

    private String proc(String file) {
        try {
            return Files.readString(Path.of("/proc/" + pid() + "/" + file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void signal(String signal) {
        signal(signal, pid());
    }

    void signal(String signal, long pid) {
        namespace.run("kill", "-" + signal, Long.toString(pid)).orFail();
    }

    /** Kills the daemon with the namespace, also if it is paused or about to exit by itself. */
    @Override
    public void close() {
        DaemonHealth.checkExit(nickname, daemon, isEndAwaited);
        mounts.close();
        namespace.close();
    }
}
