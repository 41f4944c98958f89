package weave.tools.policy.file;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.util.List;

/**
 * The tokens of policy objects. Rejects YAML aliases, which Jackson would return as plain text.
 *
 * @param progress called after each token
 */
record TokenStream(JsonParser parser, MemoryBudget budget, Runnable progress) {
    /** Keys that a long policy repeats; all uses share one string. */
    private static final List<String> FREQUENT_KEYS =
            List.of("ipBlock", "cidr", "from", "to", "ports", "port", "protocol", "podSelector");

    /** The next token; {@code null} after the last document. */
    JsonToken next() throws IOException {
        JsonToken token = parser.nextToken();
        progress.run();
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw new JsonParseException(
                    parser,
                    "alias *" + parser.getText() + " is not supported: write out its value");
        }
        return token;
    }

    /** Returns the key at the current token, and moves on to its value. */
    String key() throws IOException {
        String key = parser.currentName();
        next();
        int frequent = FREQUENT_KEYS.indexOf(key);
        if (frequent >= 0) {
            return FREQUENT_KEYS.get(frequent);
        }
        // The parser also keeps each key in a set, to find duplicates.
        budget.borrow(MemoryBudget.bytesOf(key) + 2L * MemoryBudget.OBJECT_BYTES);
        return key;
    }
}
