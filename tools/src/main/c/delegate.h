/* Finds and runs the IPAM plugin that `ipam.type` names; see "Plugin Delegation" in the CNI specification. */
#ifndef DELEGATE_H
#define DELEGATE_H

#include "text.h"

enum { DELEGATE_NAME_MAX = 100, DELEGATE_PATH_MAX = 4095 };

struct delegate {
    char name[DELEGATE_NAME_MAX + 1];
    char path[DELEGATE_PATH_MAX + 1];
    char **environment;
};

enum delegate_outcome {
    DELEGATE_EXITED,
    DELEGATE_KILLED,
    DELEGATE_NOT_STARTED,
    DELEGATE_OUTPUT_TOO_LONG
};

struct delegate_exit {
    enum delegate_outcome outcome;

    /* The exit status, the signal or the errno. */
    int number;
};

/*
 * Sets the delegate's name. Returns false if the configuration names none, or not by a plain file name;
 * the daemon refuses the latter.
 */
bool read_delegate_name(struct span configuration, struct delegate *delegate);

/* Sets its path to the first such file in CNI_PATH. Returns false if there is none. */
bool find_delegate(struct delegate *delegate);

/*
 * Runs a command of it, with our environment and stderr, and waits for it. `output` receives its stdout.
 * A command that is newer than the delegate succeeds without output.
 */
struct delegate_exit run_delegate(
        const struct delegate *delegate, const char *command, struct span configuration, struct text *output);

#endif
