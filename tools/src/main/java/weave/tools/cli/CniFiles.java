package weave.tools.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/**
 * The files by which container runtimes find the daemon. Each appears whole, under its name at
 * once; the configuration comes last, as it is what has a runtime begin.
 */
final class CniFiles {
    static final String CONFIGURATION = "10-weave.conflist";

    /** What Weave Net left before there were lists. */
    private static final String OUTDATED = "10-weave.conf";

    private static final List<String> PROGRAMS = List.of("weave-net", "weave-ipam");
    private static final int ANSWER_SECONDS_MAX = 10;

    private final List<Path> programs;
    private final Path configurations;
    private final boolean hairpin;

    /**
     * @param programs the folders for plugins
     * @param configurations the folder for configurations
     * @param hairpin whether the bridge sends to a container also what came from it
     */
    CniFiles(List<Path> programs, Path configurations, boolean hairpin) {
        this.programs = programs;
        this.configurations = configurations;
        this.hairpin = hairpin;
    }

    void installPrograms(Path program) throws IOException {
        for (Path folder : programs) {
            Files.createDirectories(folder);
            for (String name : PROGRAMS) {
                // A runtime may be running the present one.
                Path next = folder.resolve("." + name + ".new");
                Files.copy(program, next, StandardCopyOption.REPLACE_EXISTING);
                Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x"));
                Files.move(next, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    /**
     * Writes the configuration, unless there is one that somebody has made to fit.
     *
     * @return what was done, in lines
     */
    List<String> installConfiguration() throws IOException {
        Files.createDirectories(configurations);
        Path file = configurations.resolve(CONFIGURATION);
        List<String> said = new ArrayList<>();
        String wanted = configuration(said);
        String opposite = wanted.replace(hairpinMode(hairpin), hairpinMode(!hairpin));
        if (Files.exists(file) && !Files.readString(file).equals(opposite)) {
            return List.of(file + " is there, and stays as it is");
        }
        Path next = configurations.resolve(".10-weave.new");
        Files.writeString(next, wanted);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        Files.deleteIfExists(configurations.resolve(OUTDATED));
        // containerd looks when a file goes, whatever else it overlooks.
        Files.delete(Files.createTempFile(configurations, ".weave", ""));
        said.addFirst(file + " is written");
        return said;
    }

    private static String hairpinMode(boolean isOn) {
        return "\"hairpinMode\": " + isOn;
    }

    /** The plugins that do more with a container's interface go along where they are installed. */
    private String configuration(List<String> said) throws IOException {
        Optional<Path> portmap = find("portmap");
        boolean isRecent = portmap.isEmpty() || supports(portmap.get(), "1.1.0");
        StringJoiner plugins = new StringJoiner(",\n    ");
        plugins.add(
                "{\"type\": \"weave-net\", "
                        + hairpinMode(hairpin)
                        + ", \"capabilities\": {\"ips\": true,"
                        + " \"mac\": true, \"io.kubernetes.cri.pod-annotations\": true}}");
        if (portmap.isPresent()) {
            plugins.add(
                    "{\"type\": \"portmap\", \"snat\": true, \"capabilities\": {\"portMappings\":"
                            + " true}}");
        } else {
            said.add(
                    "without portmap, which is not installed: containers get no ports of the host");
        }
        if (find("bandwidth").isPresent()) {
            plugins.add("{\"type\": \"bandwidth\", \"capabilities\": {\"bandwidth\": true}}");
        }
        return """
        {
          "cniVersion": "1.0.0",%s
          "name": "weave",
          "plugins": [
            %s
          ]
        }
        """
                .formatted(isRecent ? "\n  \"cniVersions\": [\"1.0.0\", \"1.1.0\"]," : "", plugins);
    }

    private Optional<Path> find(String plugin) {
        return programs.stream()
                .map(folder -> folder.resolve(plugin))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** A runtime takes the newest version it knows itself, and then every plugin has to know it. */
    private static boolean supports(Path plugin, String version) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(plugin.toString());
        builder.environment().put("CNI_COMMAND", "VERSION");
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            // Its answer is a line, which the pipe holds until it has ended.
            if (!process.waitFor(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)) {
                return false;
            }
            String answer =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return answer.contains('"' + version + '"');
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Says so if a plugin is missing without which a widespread runtime starts no container. */
    Optional<String> lack() {
        return find("loopback").isPresent()
                ? Optional.empty()
                : Optional.of(
                        "there is no plugin loopback, which containerd before 2.0 wants: install"
                                + " the standard plugins (Debian's containernetworking-plugins)");
    }

    /** Runtimes read one file only, the first by name: says so if that is another's. */
    Optional<String> rival() throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(configurations, "*.{conf,conflist,json}")) {
            files.forEach(file -> names.add(file.getFileName().toString()));
        }
        String first = names.stream().sorted().findFirst().orElse(CONFIGURATION);
        return first.equals(CONFIGURATION)
                ? Optional.empty()
                : Optional.of(
                        "runtimes go on using "
                                + configurations.resolve(first)
                                + ", which comes first by its name: move it away to have them use"
                                + " the switch");
    }
}
