package weave.tools.docker.proxy;

/** An intercepted call has failed. The message is one line for the client. */
public final class InterceptorException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InterceptorException(String message, Throwable cause) {
        super(message, cause);
    }
}
