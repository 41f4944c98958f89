package weave.tools.cli.client;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads JSON as maps, lists, strings, truth values, {@code null}s, and numbers: those that are
 * whole as {@code Integer}s if they fit. A library would take longer to load than a command takes.
 */
final class JsonReader {
    private static final int DEPTH_MAX = 100;

    /** Parsing a number takes quadratic time, and printing it a character for each power of ten. */
    private static final int DIGITS_MAX = 1_000;

    private final String text;
    private int at;
    private int depth;

    private JsonReader(String text) {
        this.text = text;
    }

    /**
     * Reads values that stand one after the other, blanks between them or not.
     *
     * @throws IOException if it is no JSON
     */
    static List<Object> values(String text) throws IOException {
        JsonReader reader = new JsonReader(text);
        List<Object> values = new ArrayList<>();
        while (reader.peek() != 0) {
            values.add(reader.value());
        }
        return values;
    }

    private Object value() throws IOException {
        return switch (peek()) {
            case '{' -> object();
            case '[' -> array();
            case '"' -> string();
            case 't' -> word("true", true);
            case 'f' -> word("false", false);
            case 'n' -> word("null", null);
            default -> number();
        };
    }

    private Map<String, Object> object() throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        begin();
        while (goesOn('}', fields.isEmpty())) {
            String name = string();
            expect(':');
            fields.put(name, value());
        }
        return fields;
    }

    private List<Object> array() throws IOException {
        List<Object> elements = new ArrayList<>();
        begin();
        while (goesOn(']', elements.isEmpty())) {
            elements.add(value());
        }
        return elements;
    }

    private void begin() throws IOException {
        at++;
        if (++depth > DEPTH_MAX) {
            throw wrong();
        }
    }

    /** Whether another element follows; else goes past the end. */
    private boolean goesOn(char end, boolean isFirst) throws IOException {
        if (peek() == end) {
            at++;
            depth--;
            return false;
        }
        if (!isFirst) {
            expect(',');
        }
        return true;
    }

    private String string() throws IOException {
        expect('"');
        StringBuilder string = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) {
            string.append(c == '\\' ? escaped(next()) : c);
        }
        return string.toString();
    }

    private char escaped(char letter) throws IOException {
        return switch (letter) {
            case '"', '\\', '/' -> letter;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> {
                int code = 0;
                for (int i = 0; i < 4; i++) {
                    int digit = Character.digit(next(), 16);
                    if (digit < 0) {
                        throw wrong();
                    }
                    code = code << 4 | digit;
                }
                yield (char) code;
            }
            default -> throw wrong();
        };
    }

    private Object number() throws IOException {
        int start = at;
        while (at < text.length() && "+-.0123456789eE".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        if (at - start > DIGITS_MAX) {
            throw wrong();
        }
        try {
            BigDecimal number = new BigDecimal(text.substring(start, at));
            if (Math.abs((long) number.scale()) > DIGITS_MAX) {
                throw wrong();
            }
            return number.scale() == 0 ? whole(number.toBigInteger()) : number;
        } catch (NumberFormatException _) {
            throw wrong();
        }
    }

    private static Number whole(BigInteger number) {
        if (number.bitLength() < Integer.SIZE) {
            return number.intValue();
        }
        return number.bitLength() < Long.SIZE ? (Number) number.longValue() : number;
    }

    private Object word(String word, Object value) throws IOException {
        if (!text.startsWith(word, at)) {
            throw wrong();
        }
        at += word.length();
        return value;
    }

    private void expect(char wanted) throws IOException {
        if (peek() != wanted) {
            throw wrong();
        }
        at++;
    }

    /** The next character that is no blank; 0 at the end. */
    private char peek() {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private char next() throws IOException {
        if (at == text.length()) {
            throw wrong();
        }
        return text.charAt(at++);
    }

    private IOException wrong() {
        return new IOException("invalid JSON in the response at character " + (at + 1));
    }
}
