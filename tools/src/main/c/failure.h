/* The error object that a CNI plugin prints. */
#ifndef FAILURE_H
#define FAILURE_H

enum {
    /* The exit status. */
    FAILED = 1,
    MESSAGE_MAX = 1000,

    /* Error codes of the specification, and our own; see CniException.java. */
    INCOMPATIBLE_VERSION = 1,
    BAD_ENVIRONMENT = 4,
    IO_FAILURE = 5,
    UNREADABLE = 6,
    BAD_CONFIGURATION = 7,
    TRY_AGAIN_LATER = 11,
    NOT_AVAILABLE = 50,
    CHECK_FAILED = 101
};

/* Prints the error, and returns the exit status. */
int fail(int code, const char *message);

#endif
