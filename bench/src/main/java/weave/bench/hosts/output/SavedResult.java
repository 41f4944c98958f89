package weave.bench.hosts.output;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.bench.compare.Figure;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.lab.BenchException;

/**
 * The parts of a JSON result that two runs are compared by.
 *
 * @param settings of both hosts; empty for a benchmark on one machine
 * @param doubts why its figures may mislead
 */
public record SavedResult(List<Figure> figures, Map<String, String> settings, List<String> doubts) {
    private static final int BYTES_MAX = 32 << 20;
    private static final JsonMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    public static SavedResult read(Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "no such file" : e.getMessage();
            throw new BenchException("cannot read " + file + ": " + reason);
        }
        if (bytes.length > BYTES_MAX) {
            throw new BenchException(file + " is larger than 32 MB, and so not a result");
        }
        try {
            return parse(JSON.readTree(bytes).path("results"));
        } catch (IOException | IllegalArgumentException _) {
            throw new BenchException(file + " is not the --json file of weave-bench hosts");
        }
    }

    private static SavedResult parse(JsonNode results) {
        List<Figure> figures =
                results.path("figures").valueStream().map(SavedResult::figure).toList();
        if (figures.isEmpty()) {
            throw new IllegalArgumentException("no figures");
        }
        Map<String, String> settings = new LinkedHashMap<>();
        for (String role : List.of("client", "server")) {
            JsonNode host = results.path("hosts").path(role);
            if (host.path("environment").isObject() && host.path("inspection").isObject()) {
                Summaries.settings(JSON.convertValue(host, HostDescription.class))
                        .forEach((label, value) ->
                                settings.put(role + " " + label, String.valueOf(value)));
            }
        }
        List<String> doubts = new ArrayList<>();
        if (results.hasNonNull("incomplete")) {
            doubts.add("ended early: " + results.get("incomplete").asText());
        }
        results.at("/verdict/spoiled")
                .forEach(reason -> doubts.add("is spoiled: " + reason.asText()));
        return new SavedResult(figures, settings, doubts);
    }

    private static Figure figure(JsonNode node) {
        for (String field : List.of("carrier", "metric", "unit", "better", "spread")) {
            if (!node.hasNonNull(field)) {
                throw new IllegalArgumentException("no " + field);
            }
        }
        return JSON.convertValue(node, Figure.class);
    }
}
