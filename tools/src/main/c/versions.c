#include "versions.h"

#include "json.h"

/* The length of a version with its quotes, and the distance between two in VERSIONS. */
enum { LENGTH = sizeof "\"1.0.0\"" - 1, STRIDE = LENGTH + 1 };

static const struct span KNOWN = {VERSIONS, sizeof VERSIONS - 1};

/* The offset of a quoted version in a list; negative if it is not there. */
static long offset_in(struct span list, const char *version) {
    for (size_t offset = 0; offset + LENGTH <= list.length; offset++) {
        size_t same = 0;
        while (same < LENGTH && list.bytes[offset + same] == version[same]) {
            same++;
        }
        if (same == LENGTH) {
            return (long)offset;
        }
    }
    return -1;
}

bool is_version_from(struct span version, const char *oldest) {
    return version.length == LENGTH && version.bytes[0] == '"'
            && offset_in(KNOWN, version.bytes) >= offset_in(KNOWN, oldest);
}

static const char *first_version_with(const char *command) {
    if (is_same(command, "GC") || is_same(command, "STATUS")) {
        return "\"1.1.0\"";
    }
    return is_same(command, "CHECK") ? "\"0.4.0\"" : "\"0.1.0\"";
}

bool lower_version(struct text *configuration, struct span supported, const char *command) {
    struct span wanted = json_member((struct span){configuration->bytes, configuration->length}, "cniVersion");
    struct span offered = json_member(supported, "supportedVersions");
    if (wanted.length != LENGTH || offset_in(offered, wanted.bytes) >= 0) {
        return true;
    }
    for (long known = offset_in(KNOWN, wanted.bytes); known > 0; known -= STRIDE) {
        if (offset_in(offered, KNOWN.bytes + known) >= 0) {
            struct text field = {configuration->bytes + (wanted.bytes - configuration->bytes), LENGTH, 0, false};
            append_bytes(&field, KNOWN.bytes + known, LENGTH);
            return known >= offset_in(KNOWN, first_version_with(command));
        }
    }
    return true;
}
