package weave.tools.policy;

import java.util.regex.Pattern;

/** An unreadable policy. The one-line message gives the position and what is expected. */
public sealed class PolicyException extends RuntimeException permits PolicyFile.Blank {
    private static final long serialVersionUID = 1L;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    PolicyException(String message) {
        super(oneLine(message));
    }

    PolicyException(String message, Throwable cause) {
        super(oneLine(message), cause);
    }

    /** User-supplied names may contain control characters. */
    static String oneLine(String message) {
        return INVISIBLE.matcher(message).replaceAll("?");
    }
}
