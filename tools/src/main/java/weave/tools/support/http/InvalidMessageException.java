package weave.tools.support.http;

import java.net.ProtocolException;

/** An HTTP message is malformed or cannot be processed. The message is one line for its sender. */
public final class InvalidMessageException extends ProtocolException {
    private static final long serialVersionUID = 1;

    private final int status;

    public InvalidMessageException(int status, String message) {
        super(message);
        this.status = status;
    }

    static InvalidMessageException badRequest(String message) {
        return new InvalidMessageException(Response.BAD_REQUEST, message);
    }

    /** The status code of the error response. */
    public int status() {
        return status;
    }
}
