package weave.tools.weaved;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Flags for what this daemon does not do, most of them Weave Net's. They are accepted, so that
 * start scripts go on working, and named, so that nobody waits for their effect.
 */
public final class AbsentServices {
    private static final String BUFFERS = "--socket-buffers replaces it";
    private static final String CLOUD = "Weave Cloud peer discovery is not supported";
    private static final String CLUSTER = "--kubernetes is not set";
    private static final String NO_CONTAINER = "the daemon runs directly on the host";
    private static final String DEBUGGING = "counters and logs replace it";

    private static final Map<String, String> VALUES =
            Map.ofEntries(
                    Map.entry("--bufsz", BUFFERS),
                    Map.entry("--peer-discovery-url", CLOUD),
                    Map.entry("--token", CLOUD),
                    Map.entry("--host-root", NO_CONTAINER),
                    Map.entry("--proc-path", NO_CONTAINER),
                    Map.entry("--profile", DEBUGGING));

    private static final Map<String, String> SWITCHES =
            Map.ofEntries(
                    Map.entry("--expect-npc", CLUSTER),
                    Map.entry("--select-pods-only", CLUSTER),
                    Map.entry("--pkt-debug", DEBUGGING));

    private AbsentServices() {}

    /**
     * A line for each service that somebody asked for, such as {@code no effect, as peers are not
     * looked up in Weave Cloud: --token}. Who switches one off gets what was asked for, and no
     * line.
     *
     * @param arguments a whole command line
     */
    public static List<String> named(List<String> arguments) {
        boolean hasCluster = arguments.stream().anyMatch(one -> one.startsWith("--kubernetes"));
        Map<String, List<String>> flags = new TreeMap<>();
        for (String argument : arguments) {
            String name = argument.split("=", 2)[0];
            String reason = VALUES.getOrDefault(name, SWITCHES.get(name));
            boolean isOff = SWITCHES.containsKey(name) && argument.endsWith("=false");
            boolean isServed = hasCluster && CLUSTER.equals(reason);
            if (reason != null && !isOff && !isServed) {
                List<String> named = flags.computeIfAbsent(reason, _ -> new ArrayList<>());
                if (!named.contains(name)) {
                    named.add(name);
                }
            }
        }
        return flags.entrySet().stream()
                .map(e -> "no effect, as " + e.getKey() + ": " + String.join(", ", e.getValue()))
                .toList();
    }
}
