package weave.tools.support.task;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Describes exceptions for the log and for status. */
public final class Failures {
    private Failures() {}

    /** The first line of the message, or else the name of the class. */
    public static String text(Throwable failure) {
        return Optional.ofNullable(failure.getMessage())
                .flatMap(message -> message.lines().findFirst())
                .orElse(failure.getClass().getSimpleName());
    }

    /** The exception without the wrapper that a future adds. */
    public static Throwable cause(Throwable thrown) {
        boolean isWrapper =
                thrown instanceof ExecutionException || thrown instanceof CompletionException;
        return isWrapper && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    /** I/O errors and weaved's own exceptions report the environment, and need no stack trace. */
    static boolean isBug(Throwable failure) {
        return !(failure instanceof IOException
                || failure instanceof UncheckedIOException
                || failure.getClass().getName().startsWith("weave."));
    }
}
