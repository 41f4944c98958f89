package weave.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which package of the project names types of which others, by imports and by full names. */
final class PackageGraph {
    private static final Pattern OWN = Pattern.compile("^package ([\\w.]+);");
    private static final Pattern NAMED = Pattern.compile("\\b(weave(?:\\.[a-z]\\w*)+)\\.[A-Z]");

    private final Map<String, Set<String>> uses = new TreeMap<>();

    PackageGraph(List<Path> sources) throws IOException {
        for (Path source : sources) {
            add(Files.readAllLines(source, StandardCharsets.UTF_8));
        }
    }

    private void add(List<String> lines) {
        Set<String> used = null;
        for (String line : lines) {
            Matcher own = OWN.matcher(line);
            if (own.find()) {
                used = uses.computeIfAbsent(own.group(1), _ -> new TreeSet<>());
            } else if (used != null && !line.strip().startsWith("*")) {
                NAMED.matcher(line).results().map(found -> found.group(1)).forEach(used::add);
            }
        }
    }

    Set<String> packages() {
        return uses.keySet();
    }

    Set<String> usedBy(String user) {
        return uses.get(user);
    }

    /** One ring of packages, the first of them again at its end; empty if there is none. */
    List<String> cycle() {
        Set<String> done = new HashSet<>();
        for (String start : uses.keySet()) {
            List<String> found = cycle(start, new ArrayList<>(), done);
            if (!found.isEmpty()) {
                return found;
            }
        }
        return List.of();
    }

    private List<String> cycle(String here, List<String> way, Set<String> done) {
        int seen = way.indexOf(here);
        way.add(here);
        if (seen >= 0) {
            return way.subList(seen, way.size());
        }
        if (!done.contains(here)) {
            for (String next : uses.getOrDefault(here, Set.of())) {
                List<String> found = next.equals(here) ? List.of() : cycle(next, way, done);
                if (!found.isEmpty()) {
                    return found;
                }
            }
            done.add(here);
        }
        way.removeLast();
        return List.of();
    }
}
