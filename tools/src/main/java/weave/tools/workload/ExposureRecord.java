package weave.tools.workload;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;

/**
 * The host's exposed addresses in the state file.
 *
 * @param gateway the one of them that was allocated automatically, as the gateway of CNI containers
 */
record ExposureRecord(List<Exposed> all, Optional<Cidr> gateway) {
    private static final Logger LOG = System.getLogger("weaved.host");

    /** A line for each. */
    private static final String EXPOSED = "exposed";

    private static final String GATEWAY = "exposed-gateway";
    private static final String CNI = "cni";

    static ExposureRecord read(StateStore store) {
        List<Exposed> all = new ArrayList<>();
        for (String line : text(store, EXPOSED).orElse("").lines().toList()) {
            try {
                all.add(Exposed.parse(line));
            } catch (IllegalArgumentException e) {
                LOG.log(Level.WARNING, "an exposed address in the state is damaged and left aside");
            }
        }
        Optional<String> marked = text(store, GATEWAY);
        // Earlier releases did not mark it: there it is the only address of a host that serves CNI.
        boolean isUnmarkedGateway =
                marked.isEmpty()
                        && store.get(CNI).isPresent()
                        && all.size() == 1
                        && all.getFirst().masqueraded()
                        && all.getFirst().names().isEmpty();
        Optional<Cidr> gateway =
                all.stream()
                        .map(Exposed::cidr)
                        .filter(cidr ->
                                isUnmarkedGateway || marked.equals(Optional.of(cidr.toString())))
                        .findFirst();
        return new ExposureRecord(all, gateway);
    }

    void write(StateStore store) throws IOException {
        String lines = all.stream().map(Exposed::text).collect(Collectors.joining("\n"));
        String marked = gateway.map(Cidr::toString).orElse("");
        store.putAll(
                Map.of(
                        EXPOSED, lines.getBytes(StandardCharsets.UTF_8),
                        GATEWAY, marked.getBytes(StandardCharsets.UTF_8)));
    }

    private static Optional<String> text(StateStore store, String key) {
        return store.get(key).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }
}
