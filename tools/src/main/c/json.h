/* Finds members of a JSON object. It does not validate the values. */
#ifndef JSON_H
#define JSON_H

#include "text.h"

/* Whether the text consists of one pair of braces with their content. */
bool is_json_object(struct span text);

/* The last member with this name, as written; empty if there is none, or `object` is no object. */
struct span json_member(struct span object, const char *name);

/* The text between the quotes of a string, with escapes as written; empty for any other value. */
struct span json_string(struct span value);

#endif
