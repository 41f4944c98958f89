package weave.tools.docker.proxy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.UnaryOperator;
import weave.tools.support.http.InvalidMessageException;
import weave.tools.support.http.Response;

/** Edits JSON bodies. Unknown fields and numbers of any precision are preserved. */
final class JsonBodies {
    /** Compose writes hundreds of kilobytes at most. */
    static final int LENGTH_MAX = 16 << 20;

    /** Limits memory: a parsed tree can be a hundred times larger than its text. */
    private static final int VALUES_MAX = 400_000;

    private static final JsonMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxStringLength(LENGTH_MAX)
                                                    .maxTokenCount(VALUES_MAX)
                                                    .build())
                                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                                    // Unpaired surrogates cannot be written as UTF-8.
                                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                                    .build())
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private JsonBodies() {}

    /**
     * Applies a change to a JSON object.
     *
     * @return {@code text} itself if it is empty or unchanged
     * @throws InvalidMessageException if it is not a JSON object
     */
    static byte[] change(byte[] text, UnaryOperator<ObjectNode> change)
            throws InvalidMessageException {
        JsonNode read = read(text);
        if (read == null) {
            return text;
        }
        if (!(read instanceof ObjectNode object)) {
            throw new InvalidMessageException(Response.BAD_REQUEST, "expected a JSON object");
        }
        ObjectNode changed = change.apply(object.deepCopy());
        return changed.equals(object) ? text : write(changed);
    }

    /** Like {@link #change}, but treats an empty body and {@code null} as an empty object. */
    static byte[] changeOrCreate(byte[] text, UnaryOperator<ObjectNode> change)
            throws InvalidMessageException {
        JsonNode read = read(text);
        if (read != null && !read.isNull()) {
            return change(text, change);
        }
        ObjectNode changed = change.apply(MAPPER.createObjectNode());
        return changed.isEmpty() ? text : write(changed);
    }

    /** Docker's error format: {@code {"message":"…"}}. */
    static byte[] message(String text) {
        return write(MAPPER.createObjectNode().put("message", text));
    }

    private static byte[] write(ObjectNode object) {
        try {
            return MAPPER.writeValueAsBytes(object);
        } catch (JsonProcessingException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Returns {@code null} for an empty body. */
    private static JsonNode read(byte[] text) throws InvalidMessageException {
        try (JsonParser parser = MAPPER.createParser(text)) {
            JsonNode value = MAPPER.readTree(parser);
            if (value != null && parser.nextToken() != null) {
                throw new InvalidMessageException(Response.BAD_REQUEST, "more than one JSON value");
            }
            return value;
        } catch (JsonProcessingException | NumberFormatException e) {
            throw new InvalidMessageException(Response.BAD_REQUEST, "malformed JSON");
        } catch (InvalidMessageException e) {
            throw e;
        } catch (IOException e) {
            // Unreachable: parsing a byte array does no I/O.
            throw new UncheckedIOException(e);
        }
    }
}
