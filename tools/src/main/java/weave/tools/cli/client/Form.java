package weave.tools.cli.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;

/** The URL-encoded fields of a query or a request body. */
final class Form {
    private final StringJoiner fields = new StringJoiner("&");

    /** Writes a space as {@code %20}, so that the result is valid in a path, too. */
    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    Form add(String name, Object value) {
        fields.add(name + "=" + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8));
        return this;
    }

    Form all(String name, List<String> values) {
        values.forEach(value -> add(name, value));
        return this;
    }

    Form flag(String name, boolean isSet) {
        return isSet ? add(name, true) : this;
    }

    /** With the question mark; empty if there are no fields. */
    String query() {
        return fields.length() == 0 ? "" : "?" + fields;
    }

    String body() {
        return fields.toString();
    }
}
