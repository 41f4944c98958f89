package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.policy.file.PolicyNamespaces;

/** Parses a Namespace into its labels, which always include one with the namespace's name. */
final class NamespaceParser {
    /** More namespaces than Kubernetes supports. */
    private static final int NAMESPACES_MAX = 50_000;

    private NamespaceParser() {}

    /** All namespaces of the cluster. */
    static ObjectWatch.Kind<Map<String, String>> kind(Interner interner) {
        return ObjectWatch.Kind.paged(
                "namespaces", "/api/v1/namespaces", NAMESPACES_MAX, in -> read(in, interner));
    }

    private static ObjectWatch.Item<Map<String, String>> read(JsonParser in, Interner interner)
            throws IOException {
        ObjectMeta metadata = ObjectMeta.ofObject(in, interner, _ -> {});
        Map<String, String> labels = new HashMap<>(metadata.labels());
        labels.put(PolicyNamespaces.NAME_LABEL, metadata.name());
        return metadata.item(Optional.of(Map.copyOf(labels)));
    }
}
