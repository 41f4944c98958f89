package weave.tools.docker.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code --hostname-match} and {@code --hostname-replacement}, with the rules of Go's {@code
 * Regexp.ReplaceAllString}. One difference: Go expands a reference to a nonexistent group to
 * nothing, which hides the mistake. Here {@code $1x} then means <code>${1}x</code>, and any other
 * such reference is an error.
 */
public final class HostnameRewrite {
    private static final Pattern TEMPLATE_TOKEN =
            Pattern.compile("\\$(?:\\$|\\{(\\w+)}|(\\w+))|.", Pattern.DOTALL);

    private final GoRegexp regexp;
    private final List<Function<MatchResult, String>> template = new ArrayList<>();

    /**
     * @throws java.util.regex.PatternSyntaxException if {@code match} is malformed
     * @throws IllegalArgumentException if {@code replacement} refers to a nonexistent group
     */
    public HostnameRewrite(String match, String replacement) {
        regexp = new GoRegexp(match);
        for (MatchResult token : TEMPLATE_TOKEN.matcher(replacement).results().toList()) {
            if (token.group(1) != null) {
                addReference(token.group(1), "");
            } else if (token.group(2) != null) {
                String name = token.group(2);
                String suffix =
                        regexp.groups(name).isEmpty() && name.matches("[0-9].*")
                                ? name.replaceFirst("[0-9]+", "")
                                : "";
                addReference(name.substring(0, name.length() - suffix.length()), suffix);
            } else {
                template.add(_ -> token.group().equals("$$") ? "$" : token.group());
            }
        }
    }

    private void addReference(String name, String suffix) {
        List<Integer> groups = regexp.groups(name);
        if (groups.isEmpty()) {
            throw new IllegalArgumentException("has no group " + name);
        }
        template.add(match ->
                groups.stream().map(match::group).filter(Objects::nonNull).findFirst().orElse("")
                        + suffix);
    }

    /** Replaces every match in a container's name or label. */
    public String apply(String text) {
        StringBuilder result = new StringBuilder();
        Matcher match = regexp.matcher(text);
        int copied = 0;
        for (boolean isFirst = true; match.find(); isFirst = false) {
            // Unlike Java, Go ignores an empty match directly after another match.
            if (isFirst || match.end() > copied) {
                result.append(text, copied, match.start());
                template.forEach(part -> result.append(part.apply(match)));
                copied = match.end();
            }
        }
        return result.append(text, copied, text.length()).toString();
    }
}
