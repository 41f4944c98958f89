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

/** Changes JSON. What is not understood, and numbers of any length, stay as they were. */
final class Documents {
    /** Compose writes hundreds of kilobytes at most. */
    static final int LENGTH_MAX = 16 << 20;

    /** What is in as many bytes could take a hundred times their room. */
    private static final int VALUES_MAX = 400_000;

    private static final int BAD_REQUEST = 400;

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
                                    // Text may hold halves of characters, which are no UTF-8.
                                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                                    .build())
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private Documents() {}

    /**
     * Changes an object.
     *
     * @return {@code text} itself if nothing is changed, or there is nothing in it
     * @throws MessageException if it is anything else than an object
     */
    static byte[] change(byte[] text, UnaryOperator<ObjectNode> change) throws MessageException {
        JsonNode read = read(text);
        if (read == null) {
            return text;
        }
        if (!(read instanceof ObjectNode object)) {
            throw new MessageException(BAD_REQUEST, "want an object in JSON");
        }
        ObjectNode changed = change.apply(object.deepCopy());
        return changed.equals(object) ? text : write(changed);
    }

    /** The same where none, and {@code null}, are as good as an empty object. */
    static byte[] changeOrMake(byte[] text, UnaryOperator<ObjectNode> change)
            throws MessageException {
        JsonNode read = read(text);
        if (read != null && !read.isNull()) {
            return change(text, change);
        }
        ObjectNode changed = change.apply(MAPPER.createObjectNode());
        return changed.isEmpty() ? text : write(changed);
    }

    /** {@code {"message":"…"}}, as Docker says what is wrong. */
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

    /** {@code null} if there is nothing. */
    private static JsonNode read(byte[] text) throws MessageException {
        try (JsonParser parser = MAPPER.createParser(text)) {
            JsonNode value = MAPPER.readTree(parser);
            if (value != null && parser.nextToken() != null) {
                throw new MessageException(BAD_REQUEST, "more than one value of JSON");
            }
            return value;
        } catch (JsonProcessingException | NumberFormatException e) {
            throw new MessageException(BAD_REQUEST, "malformed JSON");
        } catch (MessageException e) {
            throw e;
        } catch (IOException e) {
            // Neither does a parser of bytes throw at its creation, nor when it is closed.
            throw new UncheckedIOException(e);
        }
    }
}
