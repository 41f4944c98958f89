package weave.tools.kubernetes;

import java.io.IOException;

/** The API server responded with an error status. */
public final class ApiException extends IOException {
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    static final int GONE = 410;

    private static final long serialVersionUID = 1L;

    private final int status;

    /**
     * @param status the HTTP status code
     * @param reason the server's message, in one line
     */
    ApiException(int status, String reason) {
        super("the API server returned " + status + ": " + reason);
        this.status = status;
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }
}
