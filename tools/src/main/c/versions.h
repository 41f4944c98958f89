/* The versions of the CNI specification, and how a delegate works that lacks the configuration's. */
#ifndef VERSIONS_H
#define VERSIONS_H

#include "text.h"

/* Oldest first, and all of the same length. */
#define VERSIONS "[\"0.1.0\",\"0.2.0\",\"0.3.0\",\"0.3.1\",\"0.4.0\",\"1.0.0\",\"1.1.0\"]"

/* Whether `version`, with its quotes, is one of VERSIONS and no older than `oldest`. */
bool is_version_from(struct span version, const char *oldest);

/*
 * Lowers `cniVersion` in place to the newest version that the delegate supports, if that is necessary and
 * possible. Returns false if the lowered version has no such command.
 *
 * `supported` is the delegate's response to VERSION.
 */
bool lower_version(struct text *configuration, struct span supported, const char *command);

#endif
