package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** What every object has. Texts are empty where it has none. */
record Metadata(String namespace, String name, String version, Map<String, String> labels) {
    static final Metadata NONE = new Metadata("", "", "", Map.of());

    /** Reads the metadata that begin here. */
    static Metadata read(JsonParser in, Interner interner) throws IOException {
        String[] texts = {"", "", ""};
        Map<String, String> labels = new HashMap<>();
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "namespace" -> texts[0] = interner.intern(in.getValueAsString(""));
                        case "name" -> texts[1] = in.getValueAsString("");
                        case "resourceVersion" -> texts[2] = in.getValueAsString("");
                        case "labels" -> labels(in, interner, labels);
                        default -> {
                            // Not needed.
                        }
                    }
                });
        return new Metadata(texts[0], texts[1], texts[2], interner.intern(Map.copyOf(labels)));
    }

    private static void labels(JsonParser in, Interner interner, Map<String, String> labels)
            throws IOException {
        Fields.of(
                in,
                key -> labels.put(interner.intern(key), interner.intern(in.getValueAsString(""))));
    }
}
