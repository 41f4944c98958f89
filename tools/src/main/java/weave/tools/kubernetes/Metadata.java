package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** What every object has. Texts are empty where it has none. */
record Metadata(String namespace, String name, String version, Map<String, String> labels) {
    static final Metadata NONE = new Metadata("", "", "", Map.of());

    /** Reads the metadata that begin here. */
    static Metadata read(JsonParser in, Twins twins) throws IOException {
        String[] texts = {"", "", ""};
        Map<String, String> labels = new HashMap<>();
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "namespace" -> texts[0] = twins.first(in.getValueAsString(""));
                        case "name" -> texts[1] = in.getValueAsString("");
                        case "resourceVersion" -> texts[2] = in.getValueAsString("");
                        case "labels" -> labels(in, twins, labels);
                        default -> {
                            // Not needed.
                        }
                    }
                });
        return new Metadata(texts[0], texts[1], texts[2], twins.first(Map.copyOf(labels)));
    }

    private static void labels(JsonParser in, Twins twins, Map<String, String> labels)
            throws IOException {
        Fields.of(in, key -> labels.put(twins.first(key), twins.first(in.getValueAsString(""))));
    }
}
