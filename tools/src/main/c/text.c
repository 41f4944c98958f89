#include "text.h"

size_t length_of(const char *text) {
    size_t length = 0;
    while (text[length] != 0) {
        length++;
    }
    return length;
}

bool begins_with(const char *text, const char *beginning) {
    while (*beginning != 0) {
        if (*text++ != *beginning++) {
            return false;
        }
    }
    return true;
}

bool is_same(const char *one, const char *other) {
    return begins_with(one, other) && one[length_of(other)] == 0;
}

bool span_is(struct span span, const char *text) {
    return span.length == length_of(text) && begins_with(span.bytes, text);
}

void append_bytes(struct text *text, const char *more, size_t length) {
    if (length > text->room - text->length) {
        text->is_cut = true;
        length = text->room - text->length;
    }
    for (size_t i = 0; i < length; i++) {
        text->bytes[text->length++] = more[i];
    }
}

void append(struct text *text, const char *more) {
    append_bytes(text, more, length_of(more));
}

void append_number(struct text *text, unsigned long number) {
    char digits[20];
    int first = sizeof digits;
    do {
        digits[--first] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    append_bytes(text, digits + first, sizeof digits - (size_t)first);
}

static bool is_plain(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-'
            || c == '_' || c == '.' || c == '/' || c == ':' || c == ';' || c == '=';
}

void append_encoded(struct text *text, const char *value) {
    static const char hex[] = "0123456789ABCDEF";
    for (; *value != 0; value++) {
        if (is_plain(*value)) {
            append_bytes(text, value, 1);
        } else {
            char escape[] = {'%', hex[(*value >> 4) & 15], hex[*value & 15]};
            append_bytes(text, escape, sizeof escape);
        }
    }
}
