/* A string builder with a fixed buffer. On overflow it truncates, and sets `is_cut`. */
#ifndef TEXT_H
#define TEXT_H

#include <stdbool.h>
#include <stddef.h>

struct text {
    char *bytes;
    size_t room;
    size_t length;
    bool is_cut;
};

/* Bytes that need not end with 0. */
struct span {
    const char *bytes;
    size_t length;
};

size_t length_of(const char *text);
bool begins_with(const char *text, const char *beginning);
bool is_same(const char *one, const char *other);
bool span_is(struct span span, const char *text);

void append_bytes(struct text *text, const char *more, size_t length);
void append(struct text *text, const char *more);
void append_number(struct text *text, unsigned long number);

/* Percent-encodes the value of a query parameter. */
void append_encoded(struct text *text, const char *value);

#endif
