package weave.tools.kubernetes.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.SharedResource;
import weave.tools.policy.source.Takeover;

/**
 * Shares a takeover from Weave Net through an annotation of the ConfigMap {@code weave-net}, so
 * that nodes which join later behave like those that ran Weave Net.
 */
public final class TakeoverRecord {
    static final String ANNOTATION = "weaved.org/takeover";

    private static final String PATH = "/api/v1/namespaces/kube-system/configmaps/weave-net";
    private static final String PREDECESSOR = "weave-net";
    private static final JsonMapper JSON = new JsonMapper();

    private final ApiClient api;
    private final Takeover local;

    public TakeoverRecord(ApiClient api, Takeover local) {
        this.api = api;
        this.local = local;
    }

    /**
     * Copies the record from the cluster to this node, or the other way. Never creates the
     * ConfigMap, whose creation decides the {@link InstallationRecord}.
     *
     * @return whether the result is final
     */
    public boolean synchronize() throws IOException {
        Optional<JsonNode> configMap = api.find(PATH, JSON::readTree);
        if (configMap.isEmpty()) {
            return false;
        }
        JsonNode annotations = configMap.get().at("/metadata/annotations");
        if (annotations.path(ANNOTATION).asText("").equals(PREDECESSOR)) {
            if (!local.isRecorded()) {
                local.record();
            }
            return true;
        }
        // A reused machine with Weave Net's state must not change a new installation.
        if (!annotations.path(InstallationRecord.ANNOTATION).asText("").isEmpty()) {
            return true;
        }
        if (!local.isRecorded()) {
            return false;
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.set("resourceVersion", configMap.get().at("/metadata/resourceVersion"));
        metadata.putObject("annotations").put(ANNOTATION, PREDECESSOR);
        return SharedResource.configMap(api).patch(patch).isPresent();
    }
}
