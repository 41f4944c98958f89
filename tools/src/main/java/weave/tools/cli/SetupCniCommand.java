package weave.tools.cli;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import weave.tools.host.Distribution;
import weave.tools.host.FileTrouble;
import weave.tools.support.http.BareHttp;

/** {@code weave setup-cni}. */
@Command(
        name = "setup-cni",
        description =
                "Has containerd and other runtimes plug their containers into the switch: switches"
                    + " CNI on in the daemon, for good, and installs plugins and configuration.",
        footer = {
            "",
            "Examples:",
            "  weave setup-cni",
            "  weave setup-cni --bin-dir=/usr/libexec/cni"
        })
final class SetupCniCommand implements Callable<Integer> {
    private static final Path PROGRAMS = Path.of("/opt/cni/bin");

    /** Where Debian has those of its packages, and has its runtimes look. */
    private static final Path DEBIAN_PROGRAMS = Path.of("/usr/lib/cni");

    private static final Path CONFIGURATIONS = Path.of("/etc/cni/net.d");
    private static final Path PACKAGE_HOME = Path.of("/usr/lib/weaved");

    /** Lists the non-default folders that this command wrote to, for {@code apt purge}. */
    private static final Path FOLDER_LIST = Path.of("/var/lib/weave/cni-folders");

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

    @Option(
            names = "--bin-dir",
            paramLabel = "<folder>",
            description =
                    "Where the runtime looks for plugins. [/opt/cni/bin, and /usr/lib/cni if it is"
                            + " there]")
    private List<Path> programFolders = new ArrayList<>();

    @Option(
            names = "--conf-dir",
            paramLabel = "<folder>",
            description = "Where it looks for configurations. [/etc/cni/net.d]")
    private Path configurationFolder = CONFIGURATIONS;

    @Option(
            names = "--hairpin",
            paramLabel = "true|false",
            defaultValue = "${env:HAIRPIN_MODE:-true}",
            description =
                    "Whether a container reaches itself by the address of a service. [true, or"
                            + " HAIRPIN_MODE]")
    private boolean hairpin;

    @Override
    public Integer call() throws IOException {
        BareHttp.Reply reply = weave.client().startCni();
        if (!reply.isSuccess()) {
            return weave.print(reply);
        }
        Path program = Distribution.program("weave-cni");
        if (!Files.exists(program)) {
            weave.complain(
                    "this distribution was built without the plugins for "
                            + Distribution.machine()
                            + ": install the package, or build it where gcc is");
            return WeaveCommand.FAILED;
        }
        CniFiles files = new CniFiles(programFolders(), configurationFolder, hairpin);
        try {
            recordFolders();
            files.installPrograms(program);
            files.installConfiguration().forEach(this::say);
            files.lack().ifPresent(weave::complain);
            files.rival().ifPresent(weave::complain);
            return WeaveCommand.OK;
        } catch (FileSystemException refused) {
            weave.complain(
                    "cannot write " + refused.getFile() + ": " + FileTrouble.reason(refused));
            return WeaveCommand.FAILED;
        }
    }

    private void recordFolders() throws IOException {
        if (!Distribution.home().equals(PACKAGE_HOME)) {
            return;
        }
        Set<String> folders = new TreeSet<>();
        Stream.concat(programFolders.stream(), Stream.of(configurationFolder))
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

    private void say(String line) {
        spec.commandLine().getOut().println(line);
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
