package weave.tools.policy.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;
import weave.gossip.membership.SignedDocument;

/**
 * One host's response to the query of {@code weave policy status}. Absent text is empty.
 *
 * @param stored the newest valid version that it has
 * @param follows whether it runs with {@code --network-policy}
 * @param enforced the version in its kernel
 * @param isInvalid whether that version is void or of another network
 * @param adopted the number that a new version must exceed there
 * @param fileDigest that of the policies in its {@code --policy} file
 */
record HostPolicy(
        Stamp stored,
        boolean follows,
        Stamp enforced,
        boolean isInvalid,
        long adopted,
        String fileDigest,
        String trouble) {

    private static final int TROUBLE_MAX = 200;

    /** Identifies a version. Two administrators may have given theirs the same number. */
    record Stamp(long version, String id) {
        static final Stamp NONE = new Stamp(0, "");

        static Stamp of(Optional<SignedDocument> document) {
            return document.map(it -> new Stamp(it.version(), it.id().toString())).orElse(NONE);
        }

        private static Stamp decode(JsonNode json) {
            return new Stamp(json.path("version").asLong(), json.path("id").asText());
        }

        private void encode(ObjectNode json) {
            json.put("version", version).put("id", id);
        }
    }

    byte[] encode() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        stored.encode(json.putObject("stored"));
        enforced.encode(json.putObject("enforced"));
        json.put("follows", follows).put("invalid", isInvalid).put("adopted", adopted);
        return json.put("file", fileDigest).put("trouble", trouble).toString().getBytes(UTF_8);
    }

    /** Empty if the response is malformed. Unknown keys are ignored. */
    static Optional<HostPolicy> decode(byte[] bytes) {
        JsonNode json;
        try {
            json = Mapper.JSON.readTree(bytes);
        } catch (IOException _) {
            return Optional.empty();
        }
        if (!json.has("stored")) {
            return Optional.empty();
        }
        String trouble = json.path("trouble").asText();
        return Optional.of(
                new HostPolicy(
                        Stamp.decode(json.path("stored")),
                        json.path("follows").asBoolean(),
                        Stamp.decode(json.path("enforced")),
                        json.path("invalid").asBoolean(),
                        json.path("adopted").asLong(),
                        json.path("file").asText(),
                        trouble.substring(0, Math.min(trouble.length(), TROUBLE_MAX))));
    }

    /** Loaded on first use: most daemons never need it. */
    private static final class Mapper {
        static final JsonMapper JSON = new JsonMapper();
    }
}
