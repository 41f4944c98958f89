package weave.tools.docker.proxy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A regular expression in Go's syntax, which Weave Net's flags use, translated to Java's. */
final class GoRegexp {
    private static final String POSIX_CLASS = "\\[:(\\^?)([a-z]+):]";
    private static final Pattern IN_CLASS = Pattern.compile(POSIX_CLASS + "|\\\\.|[\\[&]");
    private static final Pattern TOKEN =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\\\Q.*?(?:\\\\E|\\z)|\\\\[pPx]\\{[^}]*}|\\\\.",
                            "\\[(?<members>\\^?+]?+(?:" + POSIX_CLASS + "|\\\\.|[^]])*+)]",
                            "\\(\\?P?<(?<name>\\w+)>",
                            "\\(\\?(?<on>[a-zA-Z]*)(?:-(?<off>[a-zA-Z]*))?[:)]|\\(\\?",
                            "(?<repeat>[*+?]|\\{[0-9]+(?:,[0-9]*)?})\\??",
                            "."),
                    Pattern.DOTALL);

    /** By group number; empty for an unnamed group. Java allows fewer names than Go. */
    private final List<String> names = new ArrayList<>(List.of(""));

    /** Whether Go's flag U (ungreedy) is set, for each open group. Java's U is another flag. */
    private final Deque<Boolean> ungreedy = new ArrayDeque<>(List.of(false));

    private final Pattern pattern;

    /**
     * @throws java.util.regex.PatternSyntaxException if the expression is malformed
     */
    GoRegexp(String expression) {
        pattern =
                Pattern.compile(
                        TOKEN.matcher(expression)
                                .replaceAll(token -> Matcher.quoteReplacement(translate(token))));
    }

    Matcher matcher(String text) {
        return pattern.matcher(text);
    }

    /** The groups with this number or name; several groups may share a name. */
    List<Integer> groups(String reference) {
        return IntStream.range(0, names.size())
                .filter(group ->
                        reference.matches("[0-9]+")
                                ? reference.equals(Integer.toString(group))
                                : reference.equals(names.get(group)))
                .boxed()
                .toList();
    }

    private String translate(MatchResult token) {
        String text = token.group();
        if (token.group("members") != null) {
            Matcher members = IN_CLASS.matcher(token.group("members"));
            return "[" + members.replaceAll(GoRegexp::member) + "]";
        }
        if (token.group("repeat") != null && ungreedy.getFirst()) {
            return token.group("repeat") + (text.equals(token.group("repeat")) ? "?" : "");
        }
        if (text.startsWith("(")) {
            ungreedy.push(ungreedy.getFirst());
        }
        if (text.equals("(") || token.group("name") != null) {
            names.add(text.equals("(") ? "" : token.group("name"));
            return "(";
        }
        if ((text.equals(")") || token.group("on") != null && text.endsWith(")"))
                && ungreedy.size() > 1) {
            ungreedy.pop();
        }
        if (token.group("on") != null && text.contains("U")) {
            ungreedy.pop();
            ungreedy.push(token.group("on").contains("U"));
            return text.replace("U", "");
        }
        return text.equals("{") ? "\\{" : text;
    }

    /** In Go's character classes, {@code [} and {@code &&} are literals. */
    private static String member(MatchResult member) {
        String name = member.group(2);
        if (name == null) {
            return member.group().length() == 1 ? "\\\\$0" : "$0";
        }
        String members =
                switch (name) {
                    case "word" -> "\\w";
                    case "ascii" -> "\\p{ASCII}";
                    case "xdigit" -> "\\p{XDigit}";
                    default ->
                            "\\p{"
                                    + name.substring(0, 1).toUpperCase(Locale.ROOT)
                                    + name.substring(1)
                                    + "}";
                };
        return Matcher.quoteReplacement("[" + member.group(1) + members + "]");
    }
}
