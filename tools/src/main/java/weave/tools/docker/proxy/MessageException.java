package weave.tools.docker.proxy;

import java.io.IOException;

/** What came is not to be read as HTTP; the message is one line for whoever sent it. */
final class MessageException extends IOException {
    private static final long serialVersionUID = 1;

    private final int status;

    MessageException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** The HTTP status code that says so. */
    int status() {
        return status;
    }
}
