package weave.tools.cli.client;

import java.io.IOException;

/** The daemon runs, but this client cannot use its control socket. The message has the remedy. */
public final class ControlDeniedException extends IOException {
    private static final long serialVersionUID = 1L;

    ControlDeniedException(String message, Throwable cause) {
        super(message, cause);
    }
}
