package weave.tools.docker.proxy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import weave.tools.support.FileTrouble;

/**
 * The TLS settings of a dockerd, merged from its flags, environment and configuration file.
 *
 * @param file the configuration file; it may not exist
 */
record DockerdConfig(ProxySettings.Tls tls, Path file) {
    private static final String FILE_DEFAULT = "/etc/docker/daemon.json";
    private static final int FILE_LENGTH_MAX = 1 << 20;
    private static final String CONFIG_FILE = "config-file";
    private static final String TLS = "tls";
    private static final String VERIFY = "tlsverify";
    private static final List<String> FILES = List.of("tlscacert", "tlscert", "tlskey");

    /** The false values of Go's {@code strconv.ParseBool}. */
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "False", "FALSE");

    /**
     * Reads the settings.
     *
     * @param files maps a file name of dockerd's to ours
     * @throws IOException if the configuration file is unreadable; the message is one line
     */
    static DockerdConfig read(
            List<String> arguments, Map<String, String> environment, Function<String, Path> files)
            throws IOException {
        Map<String, String> options = flags(arguments);
        Path file = files.apply(options.getOrDefault(CONFIG_FILE, FILE_DEFAULT));
        json(file)
                .properties()
                .forEach(entry -> {
                    if (!entry.getValue().isNull() && !entry.getValue().asText().isEmpty()) {
                        options.putIfAbsent(entry.getKey(), entry.getValue().asText());
                    }
                });
        // Any tlsverify, even false, turns TLS on. Since Docker 20.10, tls alone verifies clients.
        boolean isOn =
                options.containsKey(VERIFY)
                        || !FALSE.contains(options.getOrDefault(TLS, "false"))
                        || environment.containsKey("DOCKER_TLS_VERIFY");
        if (!isOn) {
            return new DockerdConfig(ProxySettings.Tls.OFF, file);
        }
        boolean verifies = !FALSE.contains(options.getOrDefault(VERIFY, "true"));
        String home = environment.getOrDefault("HOME", "/root") + "/.docker";
        String folder =
                environment.getOrDefault(
                        "DOCKER_CERT_PATH", environment.getOrDefault("DOCKER_CONFIG", home));
        Path authority = files.apply(options.getOrDefault("tlscacert", folder + "/ca.pem"));
        return new DockerdConfig(
                new ProxySettings.Tls(
                        true,
                        true,
                        verifies,
                        verifies ? authority : null,
                        files.apply(options.getOrDefault("tlscert", folder + "/cert.pem")),
                        files.apply(options.getOrDefault("tlskey", folder + "/key.pem"))),
                file);
    }

    /** A boolean flag takes its value only after an equals sign. */
    private static Map<String, String> flags(List<String> words) {
        Map<String, String> flags = new HashMap<>();
        for (int i = 0; i < words.size(); i++) {
            if (!words.get(i).startsWith("--")) {
                continue;
            }
            String[] parts = words.get(i).substring(2).split("=", 2);
            boolean takesValue = FILES.contains(parts[0]) || parts[0].equals(CONFIG_FILE);
            if (parts.length == 2) {
                flags.put(parts[0], parts[1]);
            } else if (takesValue && i + 1 < words.size()) {
                flags.put(parts[0], words.get(++i));
            } else {
                flags.put(parts[0], "true");
            }
        }
        return flags;
    }

    private static JsonNode json(Path file) throws IOException {
        ObjectMapper json = new ObjectMapper();
        // An empty --config-file names a directory here; /dev/null is common, too.
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return json.createObjectNode();
        }
        try (InputStream in = Files.newInputStream(file)) {
            JsonNode tree = json.readTree(in.readNBytes(FILE_LENGTH_MAX));
            if (tree.isObject() || tree.isMissingNode()) {
                return tree;
            }
        } catch (NoSuchFileException _) {
            return json.createObjectNode();
        } catch (JsonProcessingException _) {
            // Jackson's message quotes the file, which may hold credentials.
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + FileTrouble.reason(e), e);
        }
        throw new IOException(file + " is not a JSON object of at most 1 MiB");
    }
}
