package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The metadata common to all objects. Missing fields are empty. */
record ObjectMeta(String namespace, String name, String version, Map<String, String> labels) {
    static final ObjectMeta NONE = new ObjectMeta("", "", "", Map.of());

    /** Parses the metadata at the current token. */
    static ObjectMeta read(JsonParser in, Interner interner) throws IOException {
        String[] texts = {"", "", ""};
        Map<String, String> labels = new HashMap<>();
        JsonFields.forEachField(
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
        return new ObjectMeta(texts[0], texts[1], texts[2], interner.intern(Map.copyOf(labels)));
    }

    private static void labels(JsonParser in, Interner interner, Map<String, String> labels)
            throws IOException {
        JsonFields.forEachField(
                in,
                key -> labels.put(interner.intern(key), interner.intern(in.getValueAsString(""))));
    }
}
