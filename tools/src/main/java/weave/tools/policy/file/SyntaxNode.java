package weave.tools.policy.file;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A YAML or JSON value with its line. It takes less than half the memory of a Jackson tree.
 *
 * @param key its name in the enclosing object; empty in a list
 * @param line the line of its key, if it has one
 * @param text the value of a scalar; else empty
 */
record SyntaxNode(Type type, String key, int line, String text, List<SyntaxNode> children) {
    private static final int NODE_BYTES = 56;

    /** Text here, but booleans or numbers in YAML 1.1, which {@code kubectl} reads. */
    private static final Pattern YAML_1_1_LITERAL =
            Pattern.compile(
                    "[yYnN]|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF|0o[0-7]+|[0-9]+(e[0-9]{1,2})?");

    enum Type {
        OBJECT,
        LIST,
        TEXT,

        /** Text without the quotes that {@code kubectl} needs to take it as text. */
        AMBIGUOUS_TEXT,

        /** Fits an {@code int}; the text is decimal. */
        INTEGER,
        NULL,
        OTHER
    }

    static SyntaxNode object(int line, List<SyntaxNode> fields) {
        return new SyntaxNode(Type.OBJECT, "", line, "", fields);
    }

    /**
     * Converts a tree from the API server.
     *
     * @param place its origin, for messages
     */
    static SyntaxNode of(String place, JsonNode tree, MemoryBudget budget) {
        try (JsonParser parser = (tree.isMissingNode() ? NullNode.instance : tree).traverse()) {
            TokenStream in = new TokenStream(parser, budget, () -> {});
            in.next();
            return read(in, "", 0);
        } catch (IOException e) {
            throw new PolicyException(place + ": " + e.getMessage(), e);
        }
    }

    static int line(JsonParser in) {
        return in.currentTokenLocation().getLineNr();
    }

    /** Reads the value at the current token, and stops at its last token. */
    static SyntaxNode read(TokenStream in, String key, int line) throws IOException {
        JsonParser parser = in.parser();
        JsonToken token = parser.currentToken();
        in.budget().borrow(NODE_BYTES);
        if (!token.isStructStart()) {
            Type type = scalarType(parser);
            String text = type == Type.INTEGER ? "" + parser.getIntValue() : "" + parser.getText();
            in.budget().borrow(MemoryBudget.bytesOf(text));
            return new SyntaxNode(type, key, line, text, List.of());
        }
        List<SyntaxNode> children = new ArrayList<>();
        while (!in.next().isStructEnd()) {
            int at = line(parser);
            children.add(read(in, token == JsonToken.START_OBJECT ? in.key() : "", at));
        }
        Type type = token == JsonToken.START_OBJECT ? Type.OBJECT : Type.LIST;
        return new SyntaxNode(type, key, line, "", List.copyOf(children));
    }

    private static Type scalarType(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case VALUE_STRING -> isAmbiguous(in) ? Type.AMBIGUOUS_TEXT : Type.TEXT;
            case VALUE_NUMBER_INT ->
                    in.getBigIntegerValue().bitLength() < Integer.SIZE ? Type.INTEGER : Type.OTHER;
            case VALUE_NULL -> Type.NULL;
            default -> Type.OTHER;
        };
    }

    /** A scalar has no quotes if it spans exactly its text. */
    private static boolean isAmbiguous(JsonParser in) throws IOException {
        return in instanceof YAMLParser
                && YAML_1_1_LITERAL.matcher(in.getText()).matches()
                && in.currentLocation().getColumnNr() - in.currentTokenLocation().getColumnNr()
                        == in.getTextLength();
    }

    boolean isText() {
        return type == Type.TEXT || type == Type.AMBIGUOUS_TEXT;
    }

    /** Appends it as JSON, and stops soon after the given total length. */
    void appendJson(StringBuilder to, int lengthMax) {
        if (type != Type.OBJECT && type != Type.LIST) {
            to.append(isText() ? quoted(text) : type == Type.NULL ? "null" : text);
            return;
        }
        to.append(type == Type.OBJECT ? '{' : '[');
        for (int i = 0; i < children.size() && to.length() <= lengthMax; i++) {
            SyntaxNode child = children.get(i);
            to.append(i == 0 ? "" : ",").append(type == Type.OBJECT ? quoted(child.key) + ":" : "");
            child.appendJson(to, lengthMax);
        }
        to.append(type == Type.OBJECT ? '}' : ']');
    }

    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }
}
