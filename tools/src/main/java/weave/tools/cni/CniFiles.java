package weave.tools.cni;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import weave.linux.process.ProgramResult;
import weave.linux.process.ProgramResult.Ending;
import weave.linux.process.ProgramRun;
import weave.tools.daemon.findings.Finding;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;

/**
 * Installs the CNI plugins and their configuration. Each file appears atomically. The configuration
 * must come last, because a runtime starts calling the plugins as soon as it exists.
 */
public final class CniFiles {
    public static final Path PROGRAM_FOLDER = Path.of("/opt/cni/bin");
    public static final Path CONFIGURATION_FOLDER = Path.of("/etc/cni/net.d");

    static final List<String> PROGRAMS = List.of("weave-net", "weave-ipam");

    private static final String CONFIGURATION = "10-weave.conflist";

    /** Weave Net's file from before configuration lists existed. */
    private static final String OUTDATED = "10-weave.conf";

    private static final int CONFIGURATION_BYTES_MAX = 1 << 20;
    private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(10);
    private static final int VERSION_LENGTH_MAX = 1 << 16;

    private final List<Path> programs;
    private final Path configurations;
    private final boolean hairpin;

    /**
     * @param programs the folders for plugins
     * @param configurations the folder for configurations
     * @param hairpin the value of {@code hairpinMode}
     */
    public CniFiles(List<Path> programs, Path configurations, boolean hairpin) {
        this.programs = programs;
        this.configurations = configurations;
        this.hairpin = hairpin;
    }

    public void installPrograms(Path program) throws IOException {
        for (Path folder : programs) {
            for (String name : PROGRAMS) {
                installProgram(program, folder, name);
            }
        }
    }

    /**
     * Supplies {@code loopback} in each folder, because a runtime may search only one of them.
     *
     * @param updates whether to replace our own copies of another version
     * @return warnings about the folders where that failed
     */
    public List<Finding> supplyLoopback(Path program, boolean updates) {
        List<Finding> problems = new ArrayList<>();
        for (Path folder : programs) {
            LoopbackPlugin.in(folder).supply(program, updates).ifPresent(problems::add);
        }
        return problems;
    }

    /** Writes nothing if the file is up to date, so its folder may then be read-only. */
    public static void installProgram(Path program, Path folder, String name) throws IOException {
        Path file = folder.resolve(name);
        if (isProgram(file) && Files.mismatch(program, file) < 0) {
            return;
        }
        replace(file, Files.readAllBytes(program), "rwxr-xr-x");
        if (!isProgram(file)) {
            throw new FileSystemException(file.toString(), null, "its folder is mounted noexec");
        }
    }

    /**
     * Replaces a file atomically, because a runtime may be using it.
     *
     * @throws FileSystemException that names the file; nothing is then left of the attempt
     */
    private static void replace(Path file, byte[] content, String mode) throws IOException {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            AtomicFile.replace(
                    file,
                    next -> {
                        Files.write(
                                next,
                                content,
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.DSYNC);
                        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(mode));
                    });
        } catch (IOException failed) {
            String reason =
                    failed instanceof FileAlreadyExistsException obstacle
                            ? obstacle.getFile() + " is in the way"
                            : FileTrouble.reason(failed);
            FileSystemException named = new FileSystemException(file.toString(), null, reason);
            named.initCause(failed);
            throw named;
        }
    }

    public static String written(Path file) {
        return file + " is written";
    }

    public static String kept(Path file) {
        return file + " is there, and stays as it is";
    }

    /**
     * Writes the configuration, unless the operator has written or edited one.
     *
     * @return lines that say what was done
     */
    public List<String> installConfiguration() throws IOException {
        if (!updateConfiguration(/* keepsHairpin= */ false, /* needsNftables= */ false)) {
            return List.of(kept(configuration()));
        }
        return find(GeneratedConfiguration.PORTMAP).isPresent()
                ? List.of(written(configuration()))
                : List.of(
                        written(configuration()),
                        "portmap is not installed: CNI containers cannot publish host ports");
    }

    /**
     * Chains the standard plugins that are installed. It removes none from the chain: the runtime
     * may find them in other folders.
     *
     * @param keepsHairpin whether an existing {@code hairpinMode} takes precedence
     * @param needsNftables whether iptables lacks its kernel modules
     * @return whether the file was written
     */
    boolean updateConfiguration(boolean keepsHairpin, boolean needsNftables) throws IOException {
        String text =
                hasConfiguration() ? new String(read(configuration()), StandardCharsets.UTF_8) : "";
        Optional<GeneratedConfiguration> before = GeneratedConfiguration.recognize(text);
        if (hasConfiguration() && before.isEmpty()) {
            return false;
        }
        List<String> previous = before.map(GeneratedConfiguration::chained).orElse(List.of());
        List<String> chained =
                GeneratedConfiguration.CHAINABLE.stream()
                        .filter(plugin -> previous.contains(plugin) || find(plugin).isPresent())
                        .toList();
        boolean offersNewest =
                before.map(GeneratedConfiguration::offersNewestVersion).orElse(true)
                        && chained.stream()
                                .filter(plugin -> !previous.contains(plugin))
                                .flatMap(plugin -> find(plugin).stream())
                                .allMatch(plugin -> supports(plugin, "1.1.0"));
        boolean isHairpin =
                before.filter(_ -> keepsHairpin)
                        .map(GeneratedConfiguration::hairpin)
                        .orElse(hairpin);
        // It stays, because portmap deletes a container's rules only in the configured backend.
        boolean usesNftables =
                needsNftables || before.filter(GeneratedConfiguration::usesNftables).isPresent();
        String wanted =
                new GeneratedConfiguration(isHairpin, chained, offersNewest, usesNftables).text();
        if (wanted.equals(text)) {
            return false;
        }
        replace(configuration(), wanted.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        Files.deleteIfExists(configurations.resolve(OUTDATED));
        // containerd ignores some file events, but always reloads when a file is removed.
        Files.delete(Files.createTempFile(configurations, ".weave", ""));
        return true;
    }

    /** Reads a configuration, up to the size that our plugin accepts. */
    static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new FileSystemException(file.toString(), null, "not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(CONFIGURATION_BYTES_MAX);
        }
    }

    Path configuration() {
        return configurations.resolve(CONFIGURATION);
    }

    boolean hasConfiguration() {
        return Files.isRegularFile(configuration());
    }

    /** Whether runtimes find plugins of our names, of whatever version. */
    boolean hasPrograms() {
        return PROGRAMS.stream().allMatch(name -> find(name).isPresent());
    }

    /** For messages. */
    String programFolders() {
        return programs.stream().map(Path::toString).collect(Collectors.joining(" or "));
    }

    Optional<Path> find(String plugin) {
        return programs.stream()
                .filter(_ -> Delegation.isPluginName(plugin))
                .map(folder -> folder.resolve(plugin))
                .filter(CniFiles::isProgram)
                .findFirst();
    }

    static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    /** Its target may still exist on the host, if the daemon runs in a container. */
    static boolean isUnresolvedLink(Path file) {
        return Files.isSymbolicLink(file) && !Files.exists(file);
    }

    Optional<Path> findUnresolvedLink(String plugin) {
        return programs.stream()
                .map(folder -> folder.resolve(plugin))
                .filter(CniFiles::isUnresolvedLink)
                .findFirst();
    }

    /** A runtime picks the newest listed version that it supports, so every plugin must too. */
    private static boolean supports(Path plugin, String version) {
        try {
            return versions(plugin).contains('"' + version + '"');
        } catch (IOException _) {
            // It may still be being copied. Every plugin in use supports the older version.
            return false;
        }
    }

    /** A plugin's response to VERSION; empty if there is none in time. */
    private static String versions(Path plugin) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(plugin.toString());
        builder.environment().put("CNI_COMMAND", "VERSION");
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            ProgramResult result =
                    new ProgramRun(builder, VERSION_TIMEOUT, VERSION_LENGTH_MAX).run();
            return result.ending() == Ending.EXITED ? result.output() : "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    /** A warning if another configuration sorts before ours: runtimes read only the first. */
    public Optional<String> precedingConfiguration() throws IOException {
        return configurations().stream()
                .findFirst()
                .filter(first -> !first.equals(configuration()))
                .map(first ->
                        "runtimes keep using "
                                + first
                                + ", which sorts first: move it away to make them use weaved");
    }

    /** All networks' configurations, in the order in which runtimes consider them. */
    List<Path> configurations() throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(configurations, "*.{conf,conflist,json}")) {
            files.forEach(found::add);
        }
        return found.stream().filter(file -> !Files.isDirectory(file)).sorted().toList();
    }
}
