package weave.tools.observe.trace;

/** An argument matches no host, or several; the message is one line. */
final class UnknownPlaceException extends Exception {
    private static final long serialVersionUID = 1L;

    UnknownPlaceException(String message) {
        super(message);
    }
}
