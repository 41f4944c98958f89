#include "failure.h"

#include "kernel.h"
#include "text.h"

int fail(int code, const char *message) {
    char bytes[MESSAGE_MAX + 100];
    struct text text = {bytes, sizeof bytes, 0, false};
    append(&text, "{\"cniVersion\":\"1.0.0\",\"code\":");
    append_number(&text, (unsigned long)code);
    append(&text, ",\"msg\":\"");
    for (; *message != 0; message++) {
        bool is_plain = *message >= ' ' && *message <= '~' && *message != '"' && *message != '\\';
        append_bytes(&text, is_plain ? message : "?", 1);
    }
    append(&text, "\"}\n");
    write_all(STDOUT, text.bytes, text.length);
    return FAILED;
}
