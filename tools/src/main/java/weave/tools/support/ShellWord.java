package weave.tools.support;

/** Quotes a word of a command that an operator pastes into a shell. */
public final class ShellWord {
    private ShellWord() {}

    public static String of(String word) {
        return word.matches("[\\w.,:/@=+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
