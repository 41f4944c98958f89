package weave.tools.kubernetes;

import java.io.IOException;

/** The API server has refused a request. */
public final class ApiException extends IOException {
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    static final int GONE = 410;

    private static final long serialVersionUID = 1L;

    private final int status;

    /**
     * @param status of HTTP
     * @param reason one line
     */
    ApiException(int status, String reason) {
        super("the API server answers " + status + ": " + reason);
        this.status = status;
    }

    /** The status code of HTTP. */
    public int status() {
        return status;
    }
}
