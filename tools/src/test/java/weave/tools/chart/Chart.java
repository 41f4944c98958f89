package weave.tools.chart;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.testkit.NetworkNamespace.Result;

/** The Helm chart of the built distribution, and the programs that tools/setup.sh gets for it. */
public final class Chart {
    /** The distribution's folder with the chart and the plain manifest. */
    public static final Path SHARE =
            Path.of(System.getProperty("weave.dist", "target/dist"), "share/kubernetes")
                    .toAbsolutePath();

    public static final Path FOLDER = SHARE.resolve("chart");

    private Chart() {}

    static Result helm(String... arguments) throws IOException {
        String setup = Files.readString(Path.of("setup.sh"));
        Matcher pinned = Pattern.compile("(?m)^HELM_VERSION=(.+)$").matcher(setup);
        assertTrue(pinned.find(), "tools/setup.sh pins no Helm");
        return run(cached("helm-" + pinned.group(1) + "/bin/helm"), arguments);
    }

    static Result promtool(String... arguments) throws IOException {
        return run(cached("promtool/bin/promtool"), arguments);
    }

    /** Runs {@code helm template} with further options. */
    static Result template(String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("template", "weaved", FOLDER.toString()));
        arguments.addAll(List.of(options));
        return helm(arguments.toArray(String[]::new));
    }

    /** The objects of a manifest, by kind. */
    public static Map<String, JsonNode> objects(String manifest) throws IOException {
        Map<String, JsonNode> objects = new LinkedHashMap<>();
        try (MappingIterator<JsonNode> all =
                new YAMLMapper().readerFor(JsonNode.class).readValues(manifest)) {
            all.forEachRemaining(object -> objects.put(object.path("kind").asText(), object));
        }
        return objects;
    }

    private static String cached(String program) {
        String home = System.getenv().getOrDefault("HOME", "/root");
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache");
        Path file = Path.of(cache, "weaved", program);
        assertTrue(Files.isExecutable(file), file + " is missing: tools/check downloads it");
        return file.toString();
    }

    /** Runs a program to its end. */
    public static Result run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).start();
        CompletableFuture<String> errors =
                CompletableFuture.supplyAsync(() -> errorsOf(process), Thread::startVirtualThread);
        String output = process.inputReader().readAllAsString();
        return new Result(process.onExit().join().exitValue(), output, errors.join());
    }

    private static String errorsOf(Process process) {
        try {
            return process.errorReader().readAllAsString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
