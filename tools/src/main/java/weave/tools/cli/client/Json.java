package weave.tools.cli.client;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A value that {@link JsonReader} has read. What an older daemon does not tell is {@code null}, and
 * that is an empty text, 0, or no.
 */
record Json(Object value) {
    /** {@code null} if there is no such field. */
    Json field(String name) {
        return new Json(value instanceof Map<?, ?> fields ? fields.get(name) : null);
    }

    boolean isNull() {
        return value == null;
    }

    String text() {
        return value instanceof String text ? text : "";
    }

    long number() {
        return value instanceof Number number ? number.longValue() : 0;
    }

    boolean isTrue() {
        return Boolean.TRUE.equals(value);
    }

    /** Empty if it is no array. */
    <T> List<T> list(Function<Json, T> element) {
        return value instanceof List<?> elements
                ? elements.stream().map(each -> element.apply(new Json(each))).toList()
                : List.of();
    }

    /** As the report has its lists: {@code null} stays {@code null}. */
    <T> List<T> listOrNull(Function<Json, T> element) {
        return isNull() ? null : list(element);
    }

    /** The fields with their values as they were read; {@code null} if it is no object. */
    @SuppressWarnings("unchecked")
    Map<String, Object> fields() {
        return value instanceof Map<?, ?> fields ? (Map<String, Object>) fields : null;
    }
}
