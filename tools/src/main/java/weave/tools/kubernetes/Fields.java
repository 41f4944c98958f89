package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Optional;

/** Reads objects as they arrive: what nobody wants is passed over and never kept. */
final class Fields {
    private Fields() {}

    /** Takes a field; the parser stands at its value, and may be left there or at its end. */
    @FunctionalInterface
    interface Taker {
        void take(String name) throws IOException;
    }

    /** Shows {@code taker} every field of the object that begins here; none if it is no object. */
    static void of(JsonParser in, Taker taker) throws IOException {
        if (in.currentToken() == JsonToken.START_OBJECT) {
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                String name = in.currentName();
                in.nextToken();
                taker.take(name);
                in.skipChildren();
            }
        }
    }

    /** Has {@code each} read every element of the array that begins here. */
    static void each(JsonParser in, Element each) throws IOException {
        if (in.currentToken() == JsonToken.START_ARRAY) {
            while (in.nextToken() != JsonToken.END_ARRAY) {
                each.read();
                in.skipChildren();
            }
        }
    }

    /** Reads an element; the parser stands where it begins, and may be left there or at its end. */
    @FunctionalInterface
    interface Element {
        void read() throws IOException;
    }

    /** The text of one field of the object that begins here. */
    static Optional<String> text(JsonParser in, String wanted) throws IOException {
        String[] found = new String[1];
        of(
                in,
                name -> {
                    if (name.equals(wanted)) {
                        found[0] = in.getValueAsString();
                    }
                });
        return Optional.ofNullable(found[0]);
    }
}
