#include "json.h"

static bool is_blank(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

static const char *skip_blanks(const char *at, const char *end) {
    while (at < end && is_blank(*at)) {
        at++;
    }
    return at;
}

/* Reads a name or a value, and leaves `next` at the delimiter that follows it. */
static struct span read_item(const char **next, const char *end) {
    const char *start = skip_blanks(*next, end);
    const char *at = start;
    size_t depth = 0;
    bool is_quoted = false;
    for (; at < end; at++) {
        if (is_quoted) {
            is_quoted = *at != '"';
            at += *at == '\\' && at + 1 < end ? 1 : 0;
        } else if (*at == '"') {
            is_quoted = true;
        } else if (*at == '{' || *at == '[') {
            depth++;
        } else if (depth > 0) {
            depth -= *at == '}' || *at == ']' ? 1 : 0;
        } else if (*at == ':' || *at == ',' || *at == '}' || is_blank(*at)) {
            break;
        }
    }
    *next = skip_blanks(at, end);
    return (struct span){start, (size_t)(at - start)};
}

static bool accept(const char **next, const char *end, char delimiter) {
    bool is_there = *next < end && **next == delimiter;
    *next += is_there ? 1 : 0;
    return is_there;
}

bool is_json_object(struct span text) {
    const char *next = text.bytes;
    const char *end = text.bytes + text.length;
    struct span item = read_item(&next, end);
    return next == end && item.length >= 2 && item.bytes[0] == '{' && item.bytes[item.length - 1] == '}';
}

struct span json_member(struct span object, const char *name) {
    struct span found = {"", 0};
    const char *end = object.bytes + object.length;
    const char *next = skip_blanks(object.bytes, end);
    for (char delimiter = '{'; accept(&next, end, delimiter); delimiter = ',') {
        struct span key = read_item(&next, end);
        if (!accept(&next, end, ':')) {
            break;
        }
        struct span value = read_item(&next, end);
        if (span_is(json_string(key), name)) {
            found = value;
        }
    }
    return found;
}

struct span json_string(struct span value) {
    bool is_string = value.length >= 2 && value.bytes[0] == '"' && value.bytes[value.length - 1] == '"';
    return is_string ? (struct span){value.bytes + 1, value.length - 2} : (struct span){"", 0};
}
