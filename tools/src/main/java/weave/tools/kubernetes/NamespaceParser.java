package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import weave.tools.policy.PolicyControl;

/** Parses a Namespace into its labels, which always include one with the namespace's name. */
final class NamespaceParser {
    /** More namespaces than Kubernetes supports. */
    private static final int NAMESPACES_MAX = 50_000;

    private NamespaceParser() {}

    /** All namespaces of the cluster. */
    static ObjectWatch.Kind<Map<String, String>> kind(Interner interner) {
        return new ObjectWatch.Kind<>(
                "namespaces",
                "/api/v1/namespaces",
                "",
                ObjectWatch.Kind.DEFAULT_PAGE_SIZE,
                NAMESPACES_MAX,
                in -> read(in, interner));
    }

    private static ObjectWatch.Item<Map<String, String>> read(JsonParser in, Interner interner)
            throws IOException {
        ObjectMeta[] metadata = {ObjectMeta.NONE};
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("metadata")) {
                        metadata[0] = ObjectMeta.read(in, interner);
                    }
                });
        String name = metadata[0].name();
        Map<String, String> labels = new HashMap<>(metadata[0].labels());
        labels.put(PolicyControl.NAMESPACE_LABEL, name);
        return new ObjectWatch.Item<>(
                "", name, metadata[0].version(), Optional.of(Map.copyOf(labels)));
    }
}
