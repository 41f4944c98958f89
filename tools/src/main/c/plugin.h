/* What the CNI plugins and the netavark plugin share: forwarding one call to the daemon. */
#ifndef PLUGIN_H
#define PLUGIN_H

#include "daemon.h"

#define RUN_FOLDER "/run/weave"

/* LoopbackPlugin.java and postrm recognise our programs, of any version, by this string. */
#define PLUGIN_SOCKET RUN_FOLDER "/cni.sock"

enum {
    /* The daemon accepts request lines of 4096 bytes. */
    TARGET_MAX = 3500,

    /* Further room for the name of a delegate and the length of its result. */
    DELEGATION_QUERY_MAX = 400,

    /* The daemon accepts bodies of the sum of these two; see PluginCall.java. */
    STDIN_MAX = 1 << 20,
    IPAM_RESULT_MAX = 1 << 16,

    /* Long enough for a restart of the daemon. */
    RETRY_MILLIS = 10000,

    /* Values of `status` in place of an HTTP status. */
    NO_RESPONSE = 0,
    STDIN_UNREADABLE = -1,
    STDIN_TOO_LONG = -2,
    NOT_ROOT = -3
};

/* Reads stdin on the first call. Empty if that fails, which `forward` then reports. */
struct span standard_input(void);

/*
 * Posts stdin to `target`, a path with a query. While no daemon responds, this asks for the socket to be
 * opened, and retries for `retry_millis`.
 */
struct answer forward(const struct text *target, int retry_millis);

/* The same, with up to IPAM_RESULT_MAX further bytes after stdin. */
struct answer forward_with(const struct text *target, struct span suffix, int retry_millis);

/*
 * The same for a deletion, which succeeds without a daemon: a container must be able to stop at any time.
 * The request is saved, and the daemon replays it when it is back.
 */
struct answer forward_deletion(const struct text *target);

#endif
