package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Small objects that all daemons of a cluster read and change, each called the same. */
final class SharedObjects {
    private static final String NAME = "weave-net";
    private static final String MERGE = "application/merge-patch+json";
    private static final JsonMapper JSON = new JsonMapper();

    private final ApiClient api;
    private final String folder;
    private final String apiVersion;
    private final String kind;

    private SharedObjects(ApiClient api, String folder, String apiVersion, String kind) {
        this.api = api;
        this.folder = folder;
        this.apiVersion = apiVersion;
        this.kind = kind;
    }

    static SharedObjects configMap(ApiClient api) {
        return new SharedObjects(
                api, "/api/v1/namespaces/kube-system/configmaps", "v1", "ConfigMap");
    }

    static SharedObjects lease(ApiClient api) {
        return new SharedObjects(
                api,
                "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases",
                "coordination.k8s.io/v1",
                "Lease");
    }

    /** What there is; it is made if there is none. */
    JsonNode read() throws IOException {
        return read(Map.of());
    }

    /** The same; one that is created has these annotations from the start. */
    JsonNode read(Map<String, String> annotations) throws IOException {
        Optional<JsonNode> present = api.find(folder + "/" + NAME, JSON::readTree);
        if (present.isPresent()) {
            return present.get();
        }
        try {
            return make(annotations);
        } catch (ApiException refused) {
            // Others begin at the same time.
            if (refused.status() != ApiException.CONFLICT) {
                throw refused;
            }
            return api.get(folder + "/" + NAME, JSON::readTree);
        }
    }

    private JsonNode make(Map<String, String> annotations) throws IOException {
        ObjectNode made = JsonNodeFactory.instance.objectNode();
        made.put("apiVersion", apiVersion)
                .put("kind", kind)
                .putObject("metadata")
                .put("name", NAME);
        annotations.forEach(
                (name, value) -> made.withObject("/metadata/annotations").put(name, value));
        return api.send("POST", folder, "application/json", made.toString(), JSON::readTree);
    }

    /**
     * Changes it, if it still is as the change has it.
     *
     * @return as it is then; empty if somebody was quicker
     */
    Optional<JsonNode> change(ObjectNode patch) throws IOException {
        try {
            return Optional.of(
                    api.send(
                            "PATCH", folder + "/" + NAME, MERGE, patch.toString(), JSON::readTree));
        } catch (ApiException refused) {
            if (refused.status() == ApiException.CONFLICT) {
                return Optional.empty();
            }
            throw refused;
        }
    }
}
