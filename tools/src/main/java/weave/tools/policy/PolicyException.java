package weave.tools.policy;

import java.util.regex.Pattern;

/** A policy that cannot be read; the message is one line and says where and what is accepted. */
public sealed class PolicyException extends RuntimeException permits PolicyFile.Blank {
    private static final long serialVersionUID = 1L;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    PolicyException(String message) {
        super(oneLine(message));
    }

    PolicyException(String message, Throwable cause) {
        super(oneLine(message), cause);
    }

    /** Names that somebody has made up may contain anything. */
    static String oneLine(String message) {
        return INVISIBLE.matcher(message).replaceAll("?");
    }
}
