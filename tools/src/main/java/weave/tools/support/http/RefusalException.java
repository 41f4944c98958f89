package weave.tools.support.http;

/** A request that is not understood; the message is the line that answers it. */
public final class RefusalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    /**
     * @param status the HTTP status code
     */
    public RefusalException(int status, String message) {
        super(message);
        this.status = status;
    }

    Response response() {
        return Response.refusal(status, getMessage());
    }
}
