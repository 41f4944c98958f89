package weave.tools.daemon.config;

/**
 * One argument of a command line, after the expansion of {@code @FILE}.
 *
 * @param location its file and line; empty on the command line itself
 * @param word how it was written in that file; null on the command line itself
 */
public record Argument(String text, String location, Words.Word word) {
    /** Whether it follows another argument on the same line of a file. */
    public boolean continuesLine() {
        return word != null && word.continuesLine();
    }

    /** Whether it was in quotes in a file. */
    public boolean isQuoted() {
        return word != null && word.isQuoted();
    }

    /** Prefixes a message with the location, if there is one. */
    public String located(String message) {
        return location.isEmpty() ? message : location + ": " + message;
    }

    /** Leaves the text out, as it may be a secret. */
    @Override
    public String toString() {
        return located("argument");
    }
}
