package weave.tools.support.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reads what strangers send as JSON. Numbers stay as they were written. */
public final class Json {
    /** Several times what runtimes and Docker send. */
    static final int DEPTH_MAX = 100;

    private static final JsonMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(DEPTH_MAX)
                                                    .build())
                                    // JSON is UTF-8, and a stranger's names are not to be kept.
                                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                                    .build())
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private Json() {}

    /**
     * The one value in {@code text}; a missing node if there is none.
     *
     * @throws RefusalException if it is malformed; the message says where
     */
    public static JsonNode read(byte[] text) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            return read(parser);
        } catch (IOException e) {
            // Neither does a parser of bytes throw at its creation, nor when it is closed.
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode read(JsonParser parser) throws IOException {
        try {
            JsonNode value = MAPPER.readTree(parser);
            if (value != null && parser.nextToken() != null) {
                throw malformed(parser.currentTokenLocation(), "more than one value");
            }
            return value == null ? MissingNode.getInstance() : value;
        } catch (NumberFormatException e) {
            throw malformed(parser.currentTokenLocation(), "a number out of all bounds");
        } catch (JsonProcessingException e) {
            JsonLocation where = e.getLocation();
            throw malformed(
                    where == null ? parser.currentLocation() : where,
                    plain(e.getOriginalMessage()));
        }
    }

    private static RefusalException malformed(JsonLocation where, String reason) {
        return new RefusalException(
                Response.BAD_REQUEST,
                "malformed JSON at line "
                        + where.getLineNr()
                        + ", column "
                        + where.getColumnNr()
                        + ": "
                        + reason);
    }

    /** Without what the library says of its own settings. */
    private static String plain(String message) {
        return message.replaceAll("(?s) \\(start marker at .*", "")
                .replaceAll(",? (from )?`[^`]*`", "")
                .replaceAll("\\p{Cntrl}", " ");
    }
}
