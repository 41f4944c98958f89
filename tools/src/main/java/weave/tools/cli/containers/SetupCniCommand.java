package weave.tools.cli.containers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.net.SocketException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.cni.CniFiles;
import weave.tools.daemon.findings.Finding;
import weave.tools.host.Distribution;
import weave.tools.support.FileTrouble;

/** {@code weave setup-cni}. */
@Command(
        name = "setup-cni",
        description =
                "Install the CNI plugins for containerd and other runtimes, and the netavark plugin"
                        + " and network for Podman. May be run before weave launch.",
        footer = {
            "",
            "Examples:",
            "  weave setup-cni",
            "  weave setup-cni --bin-dir=/usr/libexec/cni"
        })
final class SetupCniCommand extends Subcommand {
    private static final Path PROGRAMS = CniFiles.PROGRAM_FOLDER;

    /** Where Debian installs CNI plugins, and where its runtimes look for them. */
    private static final Path DEBIAN_PROGRAMS = Path.of("/usr/lib/cni");

    private static final Path CONFIGURATIONS = CniFiles.CONFIGURATION_FOLDER;
    private static final Path PACKAGE_HOME = Path.of("/usr/lib/weaved");

    /** Lists the non-default folders that this command wrote to, for {@code apt purge}. */
    private static final Path FOLDER_LIST = Path.of("/var/lib/weave/cni-folders");

    @Option(
            names = "--bin-dir",
            paramLabel = "<folder>",
            description =
                    "Where the runtime looks for CNI plugins. [/opt/cni/bin, and /usr/lib/cni if it"
                            + " exists]")
    private List<Path> programFolders = new ArrayList<>();

    @Option(
            names = "--conf-dir",
            paramLabel = "<folder>",
            description = "Where it looks for CNI configurations. [/etc/cni/net.d]")
    private Path configurationFolder = CONFIGURATIONS;

    @Option(
            names = "--hairpin",
            paramLabel = "true|false",
            defaultValue = "${env:HAIRPIN_MODE:-true}",
            description =
                    "Hairpin mode: let a container reach itself through a service address. [true,"
                            + " or HAIRPIN_MODE]")
    private boolean hairpin;

    @Option(
            names = "--podman-plugin-dir",
            paramLabel = "<folder>",
            description = "Where Podman looks for netavark plugins. [/usr/local/libexec/netavark]")
    private Path podmanPlugins;

    @Option(
            names = "--podman-network-dir",
            paramLabel = "<folder>",
            description = "Write Podman's network to this folder, instead of running podman.")
    private Path podmanNetworks;

    @Override
    public Integer call() throws IOException {
        boolean isRunning = true;
        try {
            requireSuccess(weave.client().startCni());
        } catch (SocketException _) {
            // The first call of a plugin makes the daemon open its socket.
            isRunning = false;
        }
        Path program = Distribution.program("weave-cni");
        if (!Files.exists(program)) {
            throw new CommandException(
                    "this distribution was built without the plugins for "
                            + Distribution.machine()
                            + ": install the package, or build it where gcc is");
        }
        CniFiles files = new CniFiles(programFolders(), configurationFolder, hairpin);
        try {
            recordFolders();
            files.installPrograms(program);
            for (Finding problem : files.supplyLoopback(program, true)) {
                weave.complain(
                        problem.message()
                                + ": "
                                + problem.remedy()
                                + ", then run this command again");
            }
            files.installConfiguration().forEach(out()::println);
            files.precedingConfiguration().ifPresent(weave::complain);
        } catch (FileSystemException refused) {
            throw new CommandException(cannotWrite(refused));
        }
        Optional<String> podmanProblem = isForPodman() ? setUpPodman() : Optional.empty();
        podmanProblem.ifPresent(weave::complain);
        if (!isRunning) {
            out().printf(
                            "weaved is not running at %s: start it before containers%n",
                            weave.address());
        }
        // Otherwise the command may be meant for another runtime, whose set-up has succeeded.
        return podmanProblem.isPresent() && namesPodman() ? ExitStatus.FAILED : ExitStatus.OK;
    }

    private boolean namesPodman() {
        return podmanPlugins != null || podmanNetworks != null;
    }

    /** CNI folders on the command line address one runtime, so Podman is then left alone. */
    private boolean isForPodman() {
        boolean namesCni = !programFolders.isEmpty() || !configurationFolder.equals(CONFIGURATIONS);
        return namesPodman() || (!namesCni && PodmanSetup.isPodmanPresent());
    }

    /** Returns why Podman cannot use weaved. */
    private Optional<String> setUpPodman() throws IOException {
        PodmanSetup podman =
                new PodmanSetup(
                        Objects.requireNonNullElse(podmanPlugins, PodmanSetup.PLUGINS),
                        Optional.ofNullable(podmanNetworks),
                        out()::println);
        try {
            return podman.install(Distribution.program("weave-netavark"));
        } catch (FileSystemException refused) {
            return Optional.of("Podman is not set up: " + cannotWrite(refused));
        }
    }

    private static String cannotWrite(FileSystemException refused) {
        return "cannot write " + refused.getFile() + ": " + FileTrouble.reason(refused);
    }

    private void recordFolders() throws IOException {
        if (!Distribution.home().equals(PACKAGE_HOME)) {
            return;
        }
        Set<String> folders = new TreeSet<>();
        Stream.concat(
                        programFolders.stream(),
                        Stream.of(configurationFolder, podmanPlugins, podmanNetworks))
                .filter(Objects::nonNull)
                .map(folder -> folder.toAbsolutePath().normalize())
                .filter(folder ->
                        !List.of(PROGRAMS, DEBIAN_PROGRAMS, CONFIGURATIONS).contains(folder))
                .forEach(folder -> folders.add(folder.toString()));
        if (folders.isEmpty()) {
            return;
        }
        if (Files.exists(FOLDER_LIST)) {
            folders.addAll(Files.readAllLines(FOLDER_LIST));
        }
        Files.createDirectories(FOLDER_LIST.getParent());
        Files.write(FOLDER_LIST, folders);
    }

    private List<Path> programFolders() {
        if (!programFolders.isEmpty()) {
            return programFolders;
        }
        return Files.isDirectory(DEBIAN_PROGRAMS)
                ? List.of(PROGRAMS, DEBIAN_PROGRAMS)
                : List.of(PROGRAMS);
    }
}
