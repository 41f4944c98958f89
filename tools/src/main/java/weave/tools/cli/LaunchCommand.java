package weave.tools.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;
import weave.gossip.ipam.Cidr;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.client.WeaveClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Daemon;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.daemon.config.ErrorLocator;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.config.WrittenArguments;
import weave.tools.host.Distribution;
import weave.tools.host.DockerBridge;
import weave.tools.host.RangeCheck;
import weave.tools.ipam.IpamSettings;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.HttpAddress;
import weave.tools.weaved.AbsentServices;
import weave.tools.weaved.FlagHelp;
import weave.tools.weaved.FlagSection;
import weave.tools.weaved.Flags;
import weave.tools.weaved.Installation;
import weave.tools.weaved.SecretSyntax;

/** {@code weave launch}: starts the daemon and leaves it alone once it is ready. */
@Command(
        name = "launch",
        customSynopsis =
                "weave launch [--no-restart] [--log=<file>] [<flag of weaved>...] [<peer>...]",
        description = {
            "Starts the daemon in the background and waits until it is ready.",
            "",
            "Prints the process ID of the daemon's supervisor. Enables --plugin and --proxy if"
                    + " Docker is running.",
            "",
            "If the service is installed, the flags in /etc/weave/weaved.conf are applied first."
                    + " WEAVE_CONFIG selects another file, or none if it is empty.",
            ""
        },
        footer = {
            "",
            "Examples:",
            "  weave launch",
            "  weave launch host2 host3:6783",
            "  weave launch --log=/tmp/weaved.log --ipalloc-range=10.40.0.0/16 host2"
        })
final class LaunchCommand extends Subcommand {
    private static final Duration READY_WITHIN = Duration.ofSeconds(60);
    private static final String HTTP_ADDRESS = "--http-addr";
    private static final String DNS_ADDRESS = "--dns-listen-address";
    private static final String DOCKER_BRIDGE = "--docker-bridge";
    private static final String PASSWORD = "--password";
    private static final String PASSWORD_VARIABLE = "WEAVE_PASSWORD";
    private static final String DATABASE_PREFIX = "--db-prefix";
    private static final String[] BRIDGE = {"--interface", "--weave-bridge"};
    private static final List<String> RANGE = List.of("--ipalloc-range", "--iprange", "-iprange");
    private static final String CONTROL_SOCKET_DEFAULT = "/run/weave/control.sock";
    private static final Path LOG_FALLBACK = Path.of("/run/weave/weaved.log");

    @Option(
            names = "--no-restart",
            description = "Do not restart the daemon if it crashes or is killed.")
    private boolean noRestart;

    @Option(
            names = "--log",
            paramLabel = "<file>",
            description = "File to append the daemon's log to. [" + Daemon.LOG_DEFAULT + "]")
    private Path log = Path.of(Daemon.LOG_DEFAULT);

    @Unmatched private List<String> flags = new ArrayList<>();

    /** The installed configuration file, if it has to be passed to the daemon. */
    private Optional<Path> configuration = Optional.empty();

    /** The arguments of that file. */
    private List<String> configured = List.of();

    /** Adds the daemon's common flags to this command's help, once that is printed. */
    static void addDaemonHelp(CommandLine launch) {
        launch.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_FOOTER_HEADING,
                        _ ->
                                "\nCommon flags of weaved (weaved --help lists all):\n"
                                        + new FlagHelp().list(FlagSection.COMMON));
    }

    @Override
    public Integer call() throws IOException {
        try {
            SecretSyntax.check(weave.written()).forEach(weave::complain);
        } catch (UsageException e) {
            weave.complain(e.getMessage());
            return ExitStatus.WRONG_USAGE;
        }
        Optional<Path> installed = weave.installation().file().filter(_ -> !isSecondDaemon());
        configuration = installed.filter(file -> !weave.written().includes(file));
        if (configuration.isPresent()) {
            configured = weave.installation().arguments();
        }
        HttpAddress address = address();
        WeaveClient client = new WeaveClient(address);
        if (answers(client) || (installed.isPresent() && isServiceRunning())) {
            throw new CommandException(
                    "weaved is already running; you can stop it with 'weave stop'");
        }
        installed.ifPresent(this::checkInstallation);
        AbsentServices.named(flags).forEach(weave::complain);
        if (!isRangeFree()) {
            return ExitStatus.FAILED;
        }
        prepareLog();
        long logStart;
        Process process;
        try {
            logStart = Files.exists(log) ? Files.size(log) : 0;
            process = start(address);
        } catch (IOException e) {
            throw new CommandException("cannot start weaved: " + e.getMessage());
        }
        long deadline = System.nanoTime() + READY_WITHIN.toNanos();
        while (System.nanoTime() < deadline) {
            if (isReady(client)) {
                out().println(process.pid());
                return ExitStatus.OK;
            }
            if (!process.isAlive()) {
                return failed(process, logStart);
            }
            Daemon.pause();
        }
        throw new CommandException(
                "weaved is running but not ready after "
                        + READY_WITHIN.toSeconds()
                        + " s: see weave status and "
                        + log);
    }

    /** A daemon with its own bridge and its own state serves another network. */
    private boolean isSecondDaemon() {
        return differs(NodeConfig.BRIDGE_DEFAULT, BRIDGE)
                && differs(NodeConfig.DATABASE_PREFIX_DEFAULT, DATABASE_PREFIX);
    }

    private boolean differs(String byDefault, String... names) {
        String installed = weave.installation().value(names).orElse(byDefault);
        return WrittenArguments.lastValue(flags, names)
                .filter(value -> !value.isBlank() && !value.equals(installed))
                .isPresent();
    }

    /** The service may still listen at an address that its file no longer has. */
    private boolean isServiceRunning() {
        return weave.chosenAddress().isEmpty() && !isGiven(HTTP_ADDRESS) && answers(weave.client());
    }

    /** Refuses a start that could lack the service's password or policy. */
    private void checkInstallation(Path file) {
        Installation installation = weave.installation();
        Optional<String> obstacle =
                Files.isReadable(file)
                        ? installation
                                .unitOverride()
                                .map(unit ->
                                        "the systemd service has additional settings in " + unit)
                        : Optional.of("cannot read " + file + ", which configures this host");
        if (obstacle.isPresent()) {
            String remedy =
                    weave.variable(Installation.VARIABLE).isEmpty()
                            ? "start weaved with: " + installation.startCommand()
                            : "check " + Installation.VARIABLE;
            throw new CommandException(obstacle.get() + "; " + remedy);
        }
        if (!configured.isEmpty()) {
            weave.complain("using the flags of " + file);
        }
    }

    /** The daemon looks, too; here it is said in Weave Net's words, which scripts know. */
    private boolean isRangeFree() {
        Optional<String> given =
                RANGE.stream().map(this::given).flatMap(Optional::stream).findFirst();
        Optional<RangeCheck> overlap;
        try {
            overlap =
                    RangeCheck.of(
                            Cidr.parseIpv4(given.orElse(IpamSettings.RANGE_DEFAULT)),
                            given(BRIDGE).orElse(NodeConfig.BRIDGE_DEFAULT),
                            given.isPresent(),
                            given(DATABASE_PREFIX).orElse(NodeConfig.DATABASE_PREFIX_DEFAULT));
        } catch (IllegalArgumentException _) {
            // None at all, or one that the daemon refuses.
            return true;
        }
        if (overlap.isEmpty()) {
            return true;
        }
        String range = overlap.get().range().toString();
        boolean allowed = overlap.get().allowed();
        weave.complain(
                "Network "
                        + range
                        + " overlaps with existing "
                        + overlap.get().other()
                        + " on host.");
        weave.complain(
                (allowed ? "WARNING: " : "ERROR: ")
                        + (given.isPresent() ? "Specified" : "Default")
                        + " --ipalloc-range "
                        + range
                        + " overlaps with existing route on host.");
        weave.complain(
                (allowed ? "Unless this is deliberate, pick" : "You must pick")
                        + " another range and set it on all hosts.");
        return allowed;
    }

    /** Tries before anything is started: what fails then is said by the name of the file. */
    private void prepareLog() {
        try {
            Path folder = log.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
        } catch (IOException e) {
            if (log.equals(Path.of(Daemon.LOG_DEFAULT)) && !(e instanceof AccessDeniedException)) {
                // A full or read-only disk must not keep the host's containers off the network.
                weave.complain("cannot write " + log + "; logging to " + LOG_FALLBACK);
                log = LOG_FALLBACK;
                prepareLog();
                return;
            }
            String hint =
                    e instanceof AccessDeniedException
                            ? "run as root, or choose --log"
                            : "choose another --log";
            throw new CommandException(
                    "cannot write " + log + ": " + FileTrouble.reason(e) + ": " + hint);
        }
    }

    private Process start(HttpAddress address) throws IOException {
        Path home = Distribution.home();
        List<String> command = new ArrayList<>(List.of("setsid"));
        if (!noRestart) {
            command.add("sh");
            command.add(home.resolve("libexec/supervise.sh").toString());
        }
        command.add(home.resolve("bin/weaved").toString());
        if (given(DNS_ADDRESS).isEmpty()) {
            dockerAddress().ifPresent(ip -> command.add(DNS_ADDRESS + "=" + ip + ":53"));
        }
        if (isDockerThere()) {
            // Flags that were given come behind, and count.
            command.addAll(List.of("--plugin", "--proxy"));
        }
        configuration.ifPresent(file -> command.add("@" + file));
        if (!isGiven(HTTP_ADDRESS)) {
            command.add(HTTP_ADDRESS + "=" + address);
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        addFlags(builder, command);
        return builder.redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Whether Docker listens here; where it does elsewhere, it has its networks there. */
    private boolean isDockerThere() {
        try {
            HttpAddress docker =
                    HttpAddress.parseEndpoint(
                            given("--docker-api").orElse(NodeConfig.DOCKER_DEFAULT));
            return docker instanceof HttpAddress.Unix(Path path) && Files.exists(path);
        } catch (IllegalArgumentException malformed) {
            // The daemon says so.
            return false;
        }
    }

    /** Everyone on the host can read arguments; so the password goes into the environment. */
    private void addFlags(ProcessBuilder builder, List<String> command) {
        for (int i = 0; i < flags.size(); i++) {
            String flag = flags.get(i).startsWith("-password") ? "-" + flags.get(i) : flags.get(i);
            if (flag.startsWith(PASSWORD + "=")) {
                setPassword(builder, command, flag.substring(PASSWORD.length() + 1));
            } else if (flag.equals(PASSWORD) && i + 1 < flags.size()) {
                i++;
                setPassword(builder, command, flags.get(i));
            } else {
                command.add(flags.get(i));
            }
        }
    }

    private void setPassword(ProcessBuilder builder, List<String> command, String password) {
        if (password.isBlank()) {
            // Counts as none, but the daemon reports it if there is no other.
            builder.environment().putIfAbsent(PASSWORD_VARIABLE, "");
            return;
        }
        builder.environment().put(PASSWORD_VARIABLE, password);
        if (configuration.isPresent()) {
            // Resets the file's flag, which would win over the variable.
            command.add(command.indexOf("@" + configuration.get()) + 1, PASSWORD + "=");
        }
    }

    private int failed(Process process, long logStart) throws IOException {
        String said = Files.exists(log) ? tail(logStart) : "";
        // The daemon got the contents of an @FILE of this command line as plain arguments.
        String located = new ErrorLocator(weave.written(), Flags.spec()).locate(said);
        weave.complain(said.isEmpty() ? "weaved exited; see " + log : located);
        return process.exitValue() == ExitStatus.WRONG_USAGE
                ? ExitStatus.WRONG_USAGE
                : ExitStatus.FAILED;
    }

    /** The last line that the daemon wrote, without what a log puts before it. */
    private String tail(long logStart) throws IOException {
        byte[] all = Files.readAllBytes(log);
        int start = (int) Math.min(logStart, all.length);
        return new String(all, start, all.length - start, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .reduce((_, last) -> last)
                .map(line -> line.replaceFirst("^weaved: |^[A-Z]{4}: [0-9/]+ [0-9:.]+ ", ""))
                .orElse("");
    }

    /** Where the daemon will listen: as its own flag says, else as for every command. */
    private HttpAddress address() {
        String given = WrittenArguments.lastValue(flags, HTTP_ADDRESS).orElse(null);
        if (given == null) {
            return weave.address(
                    weave.chosenAddress()
                            .or(() -> given(HTTP_ADDRESS).filter(text -> !text.isBlank()))
                            .or(() -> given(HTTP_ADDRESS).flatMap(_ -> controlSocket()))
                            .orElse(WeaveClient.ADDRESS_DEFAULT));
        }
        try {
            HttpAddress address = HttpAddress.parse(given);
            if (!(address instanceof HttpAddress.Off)) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            throw usageError(HTTP_ADDRESS + ": " + e.getMessage());
        }
        throw usageError(
                HTTP_ADDRESS + ": must not be empty, because weave needs the daemon's HTTP API");
    }

    /** For a configuration that turns TCP off, which launch must not turn on. */
    private Optional<String> controlSocket() {
        return given("--control-socket").or(() -> Optional.of(CONTROL_SOCKET_DEFAULT));
    }

    /** By it, containers of Docker reach the host, and so ask it for names. */
    private Optional<String> dockerAddress() throws IOException {
        String name = given(DOCKER_BRIDGE).filter(text -> !text.isEmpty()).orElse("docker0");
        return DockerBridge.address(name);
    }

    private boolean isGiven(String name) {
        return flags.stream().anyMatch(flag -> flag.equals(name) || flag.startsWith(name + "="));
    }

    /** The value of a flag: the last one of the command line, else of the configuration. */
    private Optional<String> given(String... names) {
        return WrittenArguments.lastValue(flags, names)
                .or(() -> WrittenArguments.lastValue(configured, names));
    }

    private static boolean answers(WeaveClient client) {
        try {
            client.status("");
            return true;
        } catch (ControlDeniedException running) {
            return true;
        } catch (IOException nobody) {
            return false;
        }
    }

    private static boolean isReady(WeaveClient client) {
        try {
            return client.status("").isSuccess();
        } catch (IOException notYet) {
            return false;
        }
    }
}
