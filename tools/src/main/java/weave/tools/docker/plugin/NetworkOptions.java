package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import weave.gossip.store.StateStore;

/** The options of Docker's networks. Docker sends them only once, so they are saved. */
final class NetworkOptions {
    static final String MULTICAST = "works.weave.multicast";

    private static final Logger LOG = System.getLogger("weaved.plugin");

    /**
     * Lines of {@code <id> true} or {@code <id> false} for multicast, and of {@code <id> internal
     * true}, which older versions skip.
     */
    private static final String KEY = "docker-networks";

    private static final Set<String> TRUE = Set.of("", "1", "t", "true");
    private static final Set<String> FALSE = Set.of("0", "f", "false");

    private final StateStore store;
    private final Optional<Boolean> multicastOfAll;

    /** Whether a network's containers get a multicast route, by its id. */
    private final Map<String, Boolean> multicast = new TreeMap<>();

    private final Set<String> internal = new TreeSet<>();

    /**
     * @param multicastOfAll overrides the option of every network; a swarm has a single setting
     */
    NetworkOptions(StateStore store, Optional<Boolean> multicastOfAll) {
        this.store = store;
        this.multicastOfAll = multicastOfAll;
        String saved = new String(store.get(KEY).orElse(new byte[0]), StandardCharsets.UTF_8);
        for (String[] fields : saved.lines().map(line -> line.split(" ")).toList()) {
            if (fields.length == 2) {
                multicast.put(fields[0], fields[1].equals("true"));
            } else if (fields.length == 3 && fields[1].equals("internal")) {
                internal.add(fields[0]);
            }
        }
    }

    /**
     * Saves the options of a new network.
     *
     * @param options as in Docker's CreateNetwork request
     * @throws PluginException if one of ours has an invalid value
     */
    synchronized void add(String network, JsonNode options) {
        JsonNode given = options.path("com.docker.network.generic");
        List<String> unknown =
                given.properties().stream()
                        .map(Map.Entry::getKey)
                        .filter(name -> !name.equals(MULTICAST))
                        .toList();
        if (!unknown.isEmpty()) {
            LOG.log(Level.WARNING, "ignoring the network options {0}", String.join(", ", unknown));
        }
        JsonNode wanted = given.path(MULTICAST);
        if (!wanted.isMissingNode()) {
            String value = wanted.asText().toLowerCase(Locale.ROOT);
            if (!TRUE.contains(value) && !FALSE.contains(value)) {
                throw new PluginException(
                        "unrecognized value \"" + wanted.asText() + "\" for option " + MULTICAST);
            }
            multicast.put(network, TRUE.contains(value));
            save();
        }
        if (options.path("com.docker.network.internal").asBoolean()) {
            markInternal(network);
        }
    }

    synchronized void markInternal(String network) {
        if (internal.add(network)) {
            save();
        }
    }

    synchronized void remove(String network) {
        boolean wasInternal = internal.remove(network);
        if (multicast.remove(network) != null || wasInternal) {
            save();
        }
    }

    synchronized boolean hasMulticast(String network) {
        return multicastOfAll.orElseGet(() -> multicast.getOrDefault(network, false));
    }

    /** Whether a network was created with {@code --internal}. */
    synchronized boolean isInternal(String network) {
        return internal.contains(network);
    }

    private void save() {
        StringBuilder lines = new StringBuilder();
        multicast.forEach((network, isOn) -> lines.append(network + " " + isOn + "\n"));
        internal.forEach(network -> lines.append(network + " internal true\n"));
        try {
            store.put(KEY, lines.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "cannot save the network options: " + refused.getMessage());
        }
    }
}
