package weave.tools.policy.file;

import weave.tools.support.TerminalText;

/** An unreadable policy. The one-line message gives the position and what is expected. */
public sealed class PolicyException extends RuntimeException permits PolicyFile.Blank {
    private static final long serialVersionUID = 1L;

    public PolicyException(String message) {
        super(oneLine(message));
    }

    public PolicyException(String message, Throwable cause) {
        super(oneLine(message), cause);
    }

    /** User-supplied names may contain control characters. */
    static String oneLine(String message) {
        return TerminalText.oneLine(message);
    }
}
