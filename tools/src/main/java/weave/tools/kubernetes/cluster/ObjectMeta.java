package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import weave.tools.kubernetes.api.JsonFields;
import weave.tools.kubernetes.api.ObjectWatch;

/** The metadata common to all objects. Missing fields are empty. */
record ObjectMeta(String namespace, String name, String version, Map<String, String> labels) {
    private static final ObjectMeta NONE = new ObjectMeta("", "", "", Map.of());

    /**
     * Parses the API object at the current token, and returns its metadata.
     *
     * @param content reads the object's other fields
     */
    static ObjectMeta ofObject(JsonParser in, Interner interner, JsonFields.FieldReader content)
            throws IOException {
        return ofObject(in, interner, content, _ -> {});
    }

    /**
     * @param otherMetadata reads the metadata fields that this record lacks
     */
    static ObjectMeta ofObject(
            JsonParser in,
            Interner interner,
            JsonFields.FieldReader content,
            JsonFields.FieldReader otherMetadata)
            throws IOException {
        ObjectMeta[] metadata = {NONE};
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("metadata")) {
                        metadata[0] = read(in, interner, otherMetadata);
                    } else {
                        content.read(field);
                    }
                });
        return metadata[0];
    }

    /** The watch item with this identity. */
    <T> ObjectWatch.Item<T> item(Optional<T> object) {
        return new ObjectWatch.Item<>(namespace, name, version, object);
    }

    private static ObjectMeta read(JsonParser in, Interner interner, JsonFields.FieldReader other)
            throws IOException {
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
                        default -> other.read(field);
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
