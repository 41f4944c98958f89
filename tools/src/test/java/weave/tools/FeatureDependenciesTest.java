package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which feature folder of tools may use which; see docs/ARCHITECTURE.md. */
class FeatureDependenciesTest {
    private static final String PREFIX = "weave.tools.";

    /** The lowest layers. Each may use those before it, and every feature may use all three. */
    private static final List<String> BASE = List.of("support", "host", "daemon");

    /** Wiring, which may use every feature. No feature may use it. */
    private static final List<String> PROGRAMS = List.of("weaved", "cli", "weave");

    /** The other features that a feature may use. One that is not listed may use none. */
    private static final Map<String, Set<String>> FEATURES =
            Map.ofEntries(
                    Map.entry("ipam", Set.of("mesh", "workload")),
                    Map.entry("membership", Set.of("mesh")),
                    Map.entry("discovery", Set.of("ipam")),
                    Map.entry("dns", Set.of("workload")),
                    Map.entry("docker", Set.of("workload")),
                    Map.entry("cni", Set.of("workload")),
                    Map.entry("bigtcp", Set.of("workload")),
                    Map.entry("mtu", Set.of("workload")),
                    Map.entry("routing", Set.of("workload")),
                    Map.entry("policy", Set.of("datapath", "membership", "mesh", "workload")),
                    Map.entry("flows", Set.of("datapath", "mesh", "policy", "workload")),
                    Map.entry(
                            "kubernetes",
                            Set.of("datapath", "flows", "ipam", "mesh", "policy", "workload")),
                    Map.entry("observe", Set.of("workload")));

    @Test
    void shouldFindNoForbiddenDependencyWhenReadingTheSources() throws IOException {
        try (Stream<Path> files = Files.walk(TidyTest.top().resolve("tools/src/main/java/weave"))) {
            assertEquals(Map.of(), forbidden(files.filter(Files::isRegularFile).toList()));
        }
    }

    @Test
    void shouldNameTheDependencyWhenItIsForbidden(@TempDir Path folder) throws IOException {
        Path feature =
                Files.writeString(
                        folder.resolve("Feature.java"),
                        """
                        package weave.tools.docker.plugin;
                        import weave.tools.daemon.config.NodeConfig;
                        import weave.tools.dns.DnsService;
                        import weave.tools.weaved.Node;
                        import weave.tools.workload.registry.Workload;
                        """);
        Path base =
                Files.writeString(
                        folder.resolve("Base.java"),
                        """
                        package weave.tools.host;
                        import weave.tools.daemon.Service;
                        import weave.tools.support.Version;
                        """);

        assertEquals(
                Map.of("docker", Set.of("dns", "weaved"), "host", Set.of("daemon")),
                forbidden(List.of(feature, base)));
    }

    private static Map<String, Set<String>> forbidden(List<Path> sources) throws IOException {
        PackageGraph graph = new PackageGraph(sources);
        Map<String, Set<String>> found = new TreeMap<>();
        for (String user : graph.packages()) {
            for (String used : graph.usedBy(user)) {
                if (used.startsWith(PREFIX) && !isAllowed(folder(user), folder(used))) {
                    found.computeIfAbsent(folder(user), _ -> new TreeSet<>()).add(folder(used));
                }
            }
        }
        return found;
    }

    private static String folder(String packageName) {
        return packageName.substring(PREFIX.length()).replaceFirst("\\..*", "");
    }

    private static boolean isAllowed(String user, String used) {
        if (BASE.contains(user)) {
            return BASE.subList(0, BASE.indexOf(user) + 1).contains(used);
        }
        if (PROGRAMS.contains(user)) {
            return PROGRAMS.indexOf(used) <= PROGRAMS.indexOf(user);
        }
        return user.equals(used)
                || BASE.contains(used)
                || FEATURES.getOrDefault(user, Set.of()).contains(used);
    }
}
