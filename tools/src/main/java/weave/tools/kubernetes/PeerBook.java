package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Which peer runs on which node, and who is to inherit from whom: annotations of a ConfigMap, in
 * the form that Weave Net's peers read and write.
 *
 * @param version of the ConfigMap; empty if there is none
 * @param nodes their names by those of the peers
 * @param heirs by those who are inherited from, with underscores for colons as in the annotation
 */
record PeerBook(String version, Map<String, String> nodes, Map<String, String> heirs) {
    private static final String PREFIX = "kube-peers.weave.works/";
    private static final String LIST = PREFIX + "peers";
    private static final JsonMapper JSON = new JsonMapper();
    private static final JsonNodeFactory OBJECTS = JsonNodeFactory.instance;

    /** Nobody has written anything yet. */
    static final PeerBook NONE = new PeerBook("", Map.of(), Map.of());

    static PeerBook read(JsonNode configMap) throws IOException {
        Map<String, String> nodes = new LinkedHashMap<>();
        Map<String, String> heirs = new LinkedHashMap<>();
        JsonNode metadata = configMap.path("metadata");
        for (var annotation : metadata.path("annotations").properties()) {
            String name = annotation.getKey();
            String value = annotation.getValue().asText("");
            if (name.equals(LIST)) {
                peers(value)
                        .forEach(peer ->
                                nodes.put(
                                        peer.path("PeerName").asText(""),
                                        peer.path("NodeName").asText("")));
            } else if (name.startsWith(PREFIX)) {
                heirs.put(name.substring(PREFIX.length()), value);
            }
        }
        return new PeerBook(metadata.path("resourceVersion").asText(""), nodes, heirs);
    }

    private static JsonNode peers(String list) throws IOException {
        try {
            return JSON.readTree(list).path("Peers");
        } catch (JsonProcessingException e) {
            throw new IOException("the annotation " + LIST + " is damaged", e);
        }
    }

    Optional<String> heir(String peer) {
        return Optional.ofNullable(heirs.get(key(peer)));
    }

    /** The change that adds a peer; a peer that comes back inherits from itself. */
    ObjectNode with(String peer, String node) {
        Map<String, String> more = new LinkedHashMap<>(nodes);
        more.put(peer, node);
        return change(more, peer, null);
    }

    /** The change that has {@code heir} inherit from a peer, and nobody else. */
    ObjectNode inherited(String peer, String heir) {
        return change(nodes, peer, heir);
    }

    /** The change that strikes a peer off. */
    ObjectNode without(String peer) {
        Map<String, String> fewer = new LinkedHashMap<>(nodes);
        fewer.remove(peer);
        return change(fewer, peer, null);
    }

    /** A merge patch, which is refused if somebody has changed the ConfigMap since it was read. */
    private ObjectNode change(Map<String, String> all, String peer, String heir) {
        ObjectNode list = OBJECTS.objectNode();
        ArrayNode peers = list.putArray("Peers");
        all.forEach((name, node) -> peers.addObject().put("PeerName", name).put("NodeName", node));
        ObjectNode patch = OBJECTS.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", version);
        metadata.putObject("annotations").put(LIST, list.toString()).put(PREFIX + key(peer), heir);
        return patch;
    }

    private static String key(String peer) {
        return peer.replace(':', '_');
    }
}
