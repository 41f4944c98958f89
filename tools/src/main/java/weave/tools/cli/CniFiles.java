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
import java.util.stream.Stream;

/**
 * Installs the CNI plugins and their configuration. Each file appears atomically. The configuration
 * must come last, because a runtime starts calling the plugins as soon as it exists.
 */
final class CniFiles {
    static final String CONFIGURATION = "10-weave.conflist";

    /** Weave Net's file from before configuration lists existed. */
    private static final String OUTDATED = "10-weave.conf";

    /** Tells our plugin that {@code bandwidth} will limit a container. */
    private static final String LIMITS_CAPABILITY = " \"bandwidth\": true,";

    private static final List<String> PROGRAMS = List.of("weave-net", "weave-ipam");
    private static final int VERSION_TIMEOUT_SECONDS = 10;

    private final List<Path> programs;
    private final Path configurations;
    private final boolean hairpin;

    /**
     * @param programs the folders for plugins
     * @param configurations the folder for configurations
     * @param hairpin the value of {@code hairpinMode}
     */
    CniFiles(List<Path> programs, Path configurations, boolean hairpin) {
        this.programs = programs;
        this.configurations = configurations;
        this.hairpin = hairpin;
    }

    void installPrograms(Path program) throws IOException {
        for (Path folder : programs) {
            for (String name : PROGRAMS) {
                installProgram(program, folder, name);
            }
        }
    }

    /** Replaces the file atomically, because a runtime may be executing it. */
    static void installProgram(Path program, Path folder, String name) throws IOException {
        Files.createDirectories(folder);
        Path next = folder.resolve("." + name + ".new");
        Files.copy(program, next, StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.move(next, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    static String written(Path file) {
        return file + " is written";
    }

    static String kept(Path file) {
        return file + " is there, and stays as it is";
    }

    /**
     * Writes the configuration, unless the operator has written or edited one.
     *
     * @return lines that say what was done
     */
    List<String> installConfiguration() throws IOException {
        Files.createDirectories(configurations);
        Path file = configurations.resolve(CONFIGURATION);
        List<String> messages = new ArrayList<>();
        String wanted = configuration(messages);
        String opposite = wanted.replace(hairpinMode(hairpin), hairpinMode(!hairpin));
        // Earlier versions wrote the same without one capability.
        List<String> replaceable =
                Stream.of(opposite, withoutLimits(opposite), withoutLimits(wanted))
                        .filter(text -> !text.equals(wanted))
                        .toList();
        if (Files.exists(file) && !replaceable.contains(Files.readString(file))) {
            return List.of(kept(file));
        }
        Path next = configurations.resolve(".10-weave.new");
        Files.writeString(next, wanted);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        Files.deleteIfExists(configurations.resolve(OUTDATED));
        // containerd ignores some file events, but always reloads when a file is removed.
        Files.delete(Files.createTempFile(configurations, ".weave", ""));
        messages.addFirst(written(file));
        return messages;
    }

    private static String withoutLimits(String configuration) {
        return configuration.replace(LIMITS_CAPABILITY, "");
    }

    private static String hairpinMode(boolean isOn) {
        return "\"hairpinMode\": " + isOn;
    }

    /** Chains the standard plugins portmap and bandwidth if they are installed. */
    private String configuration(List<String> messages) throws IOException {
        Optional<Path> portmap = find("portmap");
        boolean isRecent = portmap.isEmpty() || supports(portmap.get(), "1.1.0");
        boolean hasBandwidth = find("bandwidth").isPresent();
        StringJoiner plugins = new StringJoiner(",\n    ");
        plugins.add(
                "{\"type\": \"weave-net\", "
                        + hairpinMode(hairpin)
                        + ", \"capabilities\": {\"ips\": true,"
                        + (hasBandwidth ? LIMITS_CAPABILITY : "")
                        + " \"mac\": true, \"io.kubernetes.cri.pod-annotations\": true}}");
        if (portmap.isPresent()) {
            plugins.add(
                    "{\"type\": \"portmap\", \"snat\": true, \"capabilities\": {\"portMappings\":"
                            + " true}}");
        } else {
            messages.add("portmap is not installed: CNI containers cannot publish host ports");
        }
        if (hasBandwidth) {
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

    /** A runtime picks the newest listed version that it supports, so every plugin must too. */
    private static boolean supports(Path plugin, String version) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(plugin.toString());
        builder.environment().put("CNI_COMMAND", "VERSION");
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            // The output is one line, which fits into the pipe's buffer.
            if (!process.waitFor(VERSION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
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

    /** A warning if the loopback plugin is missing: older containerd then starts no container. */
    Optional<String> missingPlugin() {
        return find("loopback").isPresent()
                ? Optional.empty()
                : Optional.of(
                        "there is no plugin loopback, which containerd before 2.0 needs: install"
                                + " the standard plugins (Debian's containernetworking-plugins)");
    }

    /** A warning if another configuration sorts before ours: runtimes read only the first. */
    Optional<String> precedingConfiguration() throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(configurations, "*.{conf,conflist,json}")) {
            files.forEach(file -> names.add(file.getFileName().toString()));
        }
        String first = names.stream().sorted().findFirst().orElse(CONFIGURATION);
        return first.equals(CONFIGURATION)
                ? Optional.empty()
                : Optional.of(
                        "runtimes keep using "
                                + configurations.resolve(first)
                                + ", which sorts first: move it away to make them use weaved");
    }
}
