package weave.tools.docker.plugin;

/** Docker asked for what cannot be done; it shows the message, a line, to whoever it works for. */
final class PluginException extends RuntimeException {
    private static final long serialVersionUID = 1;

    PluginException(String message) {
        super(message);
    }

    PluginException(String message, Throwable cause) {
        super(message, cause);
    }
}
