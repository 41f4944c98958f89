package weave.tools.released;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The environment variables in the sources, each as its reader and its name. Several programs read
 * the same variable, and each must continue to.
 */
final class EnvironmentVariables {
    private static final Path MAIN = Path.of("src/main");

    private static final JavaSource.Calls JAVA_READS =
            new JavaSource.Calls(
                    Pattern.compile(
                                    "System\\.getenv|(.*\\.)?variable|.*[eE]nvironment\\.exact"
                                            + "|.*\\b(getenv|environment|variables)(\\(\\))?"
                                            + "\\.(get|getOrDefault|containsKey|apply)")
                            .asMatchPredicate(),
                    _ -> false);
    private static final Pattern PICOCLI_DEFAULT =
            Pattern.compile("(?:defaultValue|fallbackValue) =\\s+\"\\$\\{(?:env:)?(\\w+)");

    /** A literal with the project's prefix, possibly with a number inserted. */
    private static final Pattern OWN_NAME =
            Pattern.compile("\"(WEAVED?_\\w+(?:\" \\+ [\\w.()]+ \\+ \"\\w*)?)[=\"]");

    private static final Pattern C_READ =
            Pattern.compile("(?:variable\\w*\\([^,]+, \"|\"(?=[A-Z0-9]+_))([A-Z][A-Z0-9_]*)\"");

    /** Scripts that only the build runs. */
    private static final Pattern UNSHIPPED =
            Pattern.compile("build/.*|c/build|package/(stage|(glibc|runtime|machine-code)\\.sh)");

    private static final Pattern SHELL = Pattern.compile("#!.*sh\\b");
    private static final Pattern SHELL_READ = Pattern.compile("\\$\\{?#?([A-Z][A-Z0-9_]*)");
    private static final Pattern SHELL_ASSIGNMENT =
            Pattern.compile("^(?:readonly |export )?([A-Z][A-Z0-9_]*)=");

    private EnvironmentVariables() {}

    static List<String> all() throws IOException {
        List<String> lines = ofJava();
        for (Path file : JavaSource.filesIn(MAIN)) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            String path = MAIN.relativize(file).toString();
            if (UNSHIPPED.matcher(path).matches()) {
                continue;
            }
            if (path.endsWith(".c")) {
                find(C_READ, text).forEach(name -> lines.add("c " + name));
            } else if (path.endsWith(".sh") || SHELL.matcher(text).lookingAt()) {
                ofScript(text).forEach(name -> lines.add(path + " " + name));
            }
        }
        return lines;
    }

    private static List<String> ofJava() {
        List<String> lines = new ArrayList<>();
        Set<String> read = new HashSet<>();
        for (JavaSource source : JavaSource.ALL) {
            List<String> names = new ArrayList<>(find(PICOCLI_DEFAULT, source.text()));
            if (Stream.of("getenv", "environment", "variable").anyMatch(source.text()::contains)) {
                names.addAll(source.namesIn(JAVA_READS));
            }
            names.forEach(name -> lines.add(program(source) + " " + name));
            read.addAll(names);
        }
        // Variables of other processes: read from containers, or set for an operator's command.
        for (JavaSource source : JavaSource.ALL) {
            find(OWN_NAME, source.text()).stream()
                    .map(name -> name.replaceFirst("\".*\"", "<n>"))
                    .filter(name -> !read.contains(name))
                    .forEach(name -> lines.add(program(source) + " " + name));
        }
        return lines;
    }

    private static String program(JavaSource source) {
        String path = source.file().toString();
        if (path.contains("/weave/bench/")) {
            return "weave-bench";
        }
        return path.matches(".*/weave/tools/(cli|weave)/.*") ? "weave" : "weaved";
    }

    /** The upper-case variables that a script reads before it sets them unconditionally. */
    private static List<String> ofScript(String text) {
        List<String> names = new ArrayList<>();
        Set<String> assigned = new HashSet<>();
        for (String line : text.lines().filter(one -> !one.strip().startsWith("#")).toList()) {
            find(SHELL_READ, line).stream()
                    .filter(name -> !assigned.contains(name))
                    .forEach(names::add);
            assigned.addAll(find(SHELL_ASSIGNMENT, line));
        }
        return names;
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
