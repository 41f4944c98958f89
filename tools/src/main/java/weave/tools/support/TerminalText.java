package weave.tools.support;

import java.util.regex.Pattern;

/** Makes user-supplied names safe to print. */
public final class TerminalText {
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}]");

    private TerminalText() {}

    /** Replaces line breaks, escapes and other invisible characters with question marks. */
    public static String oneLine(String text) {
        return INVISIBLE.matcher(text).replaceAll("?");
    }
}
