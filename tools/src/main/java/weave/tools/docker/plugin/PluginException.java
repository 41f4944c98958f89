package weave.tools.docker.plugin;

/** A refused driver request. Docker shows the one-line message to its client. */
final class PluginException extends RuntimeException {
    private static final long serialVersionUID = 1;

    PluginException(String message) {
        super(message);
    }

    PluginException(String message, Throwable cause) {
        super(message, cause);
    }
}
