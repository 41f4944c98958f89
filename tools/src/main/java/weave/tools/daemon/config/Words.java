package weave.tools.daemon.config;

import java.util.ArrayList;
import java.util.List;

/**
 * Takes a text apart as a shell does: at blanks, except in quotes. From a {@code #} in front of a
 * word to the end of the line it is a comment; a line that ends in a backslash goes on in the next.
 */
public final class Words {
    private final String text;
    private int at;
    private int line = 1;
    private int linesCountedTo;
    private boolean continuesLine;

    /**
     * A word and how it was written.
     *
     * @param line where it begins, from 1
     * @param isQuoted whether it ends in a quoted part
     * @param continuesLine whether another word precedes it on its logical line
     * @param isBeforeComment whether a comment follows it on its line
     */
    public record Word(
            String text,
            int line,
            boolean isQuoted,
            boolean continuesLine,
            boolean isBeforeComment) {}

    private Words(String text) {
        this.text = text;
    }

    /**
     * @param text with {@code \n} at the ends of its lines
     * @throws IllegalArgumentException if a quote is not closed; the message says where
     */
    static List<Word> of(String text) {
        Words rest = new Words(text);
        List<Word> words = new ArrayList<>();
        while (rest.hasNext()) {
            words.add(rest.next());
        }
        return words;
    }

    private boolean hasNext() {
        while (at < text.length()) {
            if (text.charAt(at) == '#') {
                int end = text.indexOf('\n', at);
                at = end < 0 ? text.length() : end;
            } else if (isContinued()) {
                at += 2;
            } else if (isBetween()) {
                continuesLine &= text.charAt(at) != '\n';
                at++;
            } else {
                return true;
            }
        }
        return false;
    }

    private boolean isBetween() {
        char c = text.charAt(at);
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || isContinued();
    }

    private boolean isContinued() {
        return text.startsWith("\\\n", at);
    }

    private Word next() {
        for (; linesCountedTo < at; linesCountedTo++) {
            line += text.charAt(linesCountedTo) == '\n' ? 1 : 0;
        }
        StringBuilder word = new StringBuilder();
        boolean isQuoted = false;
        while (at < text.length() && !isBetween()) {
            char c = text.charAt(at);
            at++;
            isQuoted = c == '"' || c == '\'';
            if (isQuoted) {
                addQuoted(c, word);
            } else {
                word.append(c);
            }
        }
        Word found = new Word(word.toString(), line, isQuoted, continuesLine, isBeforeComment());
        continuesLine = true;
        return found;
    }

    private boolean isBeforeComment() {
        int next = at;
        while (text.startsWith(" ", next) || text.startsWith("\t", next)) {
            next++;
        }
        return text.startsWith("#", next);
    }

    private void addQuoted(char quote, StringBuilder word) {
        int start = at;
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == quote) {
                at++;
                return;
            }
            boolean isEscape =
                    quote == '"' && (text.startsWith("\\\"", at) || text.startsWith("\\\\", at));
            if (isEscape) {
                at++;
            }
            word.append(text.charAt(at));
        }
        long line = text.substring(0, start).lines().count();
        throw new IllegalArgumentException("line " + line + ": a quote is not closed");
    }
}
