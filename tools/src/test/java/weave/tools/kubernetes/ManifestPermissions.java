package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The permissions that the manifest's RBAC roles grant the daemon. */
public record ManifestPermissions(List<JsonNode> rules) {
    private static final Pattern PATH =
            Pattern.compile(
                    "/api(?:s/([^/]+))?/v1(?:(?:alpha|beta)[0-9])?"
                            + "(?:/namespaces/[^/]+)?/([a-z]+)(?:/([^/]+))?(/status)?");

    private static final Pattern NAME = Pattern.compile("fieldSelector=metadata.name%3D([^&]+)");

    /** Kubernetes' default roles let every account read these. */
    private static final Pattern PUBLIC = Pattern.compile("/readyz|/apis/[^/]+(?:/[^/]+)?");

    public static ManifestPermissions in(Path file) throws IOException {
        List<JsonNode> rules = new ArrayList<>();
        var documents =
                new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(file.toFile());
        while (documents.hasNext()) {
            documents.next().path("rules").forEach(rules::add);
        }
        return new ManifestPermissions(rules);
    }

    /** Whether a request is allowed. */
    public boolean allow(FakeApiServer.Request request) {
        Matcher path = PATH.matcher(request.place());
        if (!path.matches()) {
            return PUBLIC.matcher(request.place()).matches();
        }
        String group = path.group(1) == null ? "" : path.group(1);
        String resource = path.group(2) + (path.group(4) == null ? "" : path.group(4));
        String name = path.group(3);
        Matcher selector = NAME.matcher(request.path());
        String selected = selector.find() ? selector.group(1) : name;
        return rules.stream()
                .anyMatch(rule ->
                        has(rule, "apiGroups", group)
                                && has(rule, "resources", resource)
                                && has(rule, "verbs", verb(request, name))
                                && (!rule.has("resourceNames")
                                        || has(rule, "resourceNames", selected)));
    }

    private static String verb(FakeApiServer.Request request, String name) {
        return switch (request.method()) {
            case "GET" -> request.isWatch() ? "watch" : name == null ? "list" : "get";
            case "POST" -> "create";
            default -> "patch";
        };
    }

    private static boolean has(JsonNode rule, String field, String wanted) {
        for (JsonNode each : rule.path(field)) {
            if (each.asText().equals(wanted)) {
                return true;
            }
        }
        return false;
    }
}
