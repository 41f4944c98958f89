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
import java.util.stream.Collectors;
import weave.gossip.store.StateStore;

/**
 * What users have chosen for networks. Docker tells it once, when a network is made; so it is kept
 * in the state.
 */
public final class NetworkOptions {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final String MULTICAST = "works.weave.multicast";

    /** One line a network, {@code <id> true} or {@code <id> false}. */
    private static final String KEY = "docker-networks";

    private static final Set<String> TRUE = Set.of("", "1", "t", "true");
    private static final Set<String> FALSE = Set.of("0", "f", "false");

    private final StateStore store;
    private final Optional<Boolean> multicastOfAll;

    /** Whether containers of a network send multicast to the switch, by its id. */
    private final Map<String, Boolean> multicast = new TreeMap<>();

    /**
     * @param multicastOfAll what counts for all networks, whatever each says; a swarm has one
     *     choice
     */
    public NetworkOptions(StateStore store, Optional<Boolean> multicastOfAll) {
        this.store = store;
        this.multicastOfAll = multicastOfAll;
        store.get(KEY)
                .ifPresent(lines ->
                        new String(lines, StandardCharsets.UTF_8)
                                .lines()
                                .map(line -> line.split(" "))
                                .filter(parts -> parts.length == 2)
                                .forEach(
                                        parts -> multicast.put(parts[0], parts[1].equals("true"))));
    }

    /**
     * A network is made.
     *
     * @param given by its user; others than ours mean nothing
     * @throws PluginException if one of ours has no value that it can have
     */
    synchronized void learn(String network, JsonNode given) {
        List<String> unknown =
                given.properties().stream()
                        .map(Map.Entry::getKey)
                        .filter(name -> !name.equals(MULTICAST))
                        .toList();
        if (!unknown.isEmpty()) {
            LOG.log(Level.WARNING, "no effect: network options {0}", String.join(", ", unknown));
        }
        JsonNode wished = given.path(MULTICAST);
        if (!wished.isMissingNode()) {
            String value = wished.asText().toLowerCase(Locale.ROOT);
            if (!TRUE.contains(value) && !FALSE.contains(value)) {
                throw new PluginException(
                        "unrecognized value \"" + wished.asText() + "\" for option " + MULTICAST);
            }
            multicast.put(network, TRUE.contains(value));
            write();
        }
    }

    synchronized void forget(String network) {
        if (multicast.remove(network) != null) {
            write();
        }
    }

    synchronized boolean hasMulticast(String network) {
        return multicastOfAll.orElseGet(() -> multicast.getOrDefault(network, false));
    }

    private void write() {
        String lines =
                multicast.entrySet().stream()
                        .map(one -> one.getKey() + " " + one.getValue() + "\n")
                        .collect(Collectors.joining());
        try {
            store.put(KEY, lines.getBytes(StandardCharsets.UTF_8));
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "options of networks are not kept: " + refused.getMessage());
        }
    }
}
