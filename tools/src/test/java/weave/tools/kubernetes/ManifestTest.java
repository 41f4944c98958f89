package weave.tools.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1ClusterRole;
import io.kubernetes.client.openapi.models.V1ClusterRoleBinding;
import io.kubernetes.client.openapi.models.V1DaemonSet;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1RoleBinding;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Validates the manifest against the published schema of the Kubernetes API. */
class ManifestTest {
    private static final Path MANIFEST = Path.of("src/main/dist/share/kubernetes/weave.yaml");

    private interface Schema {
        /** Throws if a field is unknown, missing or of the wrong type. */
        void validate(JsonElement object) throws IOException;
    }

    private static final Map<String, Schema> SCHEMAS =
            Map.of(
                    "v1/ServiceAccount", V1ServiceAccount::validateJsonElement,
                    "rbac.authorization.k8s.io/v1/ClusterRole", V1ClusterRole::validateJsonElement,
                    "rbac.authorization.k8s.io/v1/ClusterRoleBinding",
                            V1ClusterRoleBinding::validateJsonElement,
                    "rbac.authorization.k8s.io/v1/Role", V1Role::validateJsonElement,
                    "rbac.authorization.k8s.io/v1/RoleBinding", V1RoleBinding::validateJsonElement,
                    "apps/v1/DaemonSet", V1DaemonSet::validateJsonElement);

    private static List<JsonNode> objects(String text) throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        try (MappingIterator<JsonNode> all = yaml.readerFor(JsonNode.class).readValues(text)) {
            return all.readAll();
        }
    }

    private static void validate(JsonNode object) throws IOException {
        String kind = object.path("apiVersion").asText() + "/" + object.path("kind").asText();
        SCHEMAS.get(kind).validate(JsonParser.parseString(object.toString()));
    }

    @Test
    void shouldMatchTheApiSchema() throws IOException {
        List<JsonNode> objects = objects(Files.readString(MANIFEST));
        assertEquals(SCHEMAS.size(), objects.size());
        for (JsonNode object : objects) {
            validate(object);
        }
    }

    @Test
    void shouldBeRefusedWithAFieldThatTheApiDoesNotKnow() throws IOException {
        String text = Files.readString(MANIFEST);
        JsonNode daemons = objects(text.replace("hostNetwork:", "hostNetworks:")).getLast();
        assertThrows(IllegalArgumentException.class, () -> validate(daemons));
    }
}
