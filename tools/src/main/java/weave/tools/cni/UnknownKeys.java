package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds keys that have no effect in weaved's own part of a CNI configuration. */
final class UnknownKeys {
    private static final List<String> PLUGIN = List.of("mtu", "hairpinMode", "ipam", "dns");
    private static final List<String> IPAM = List.of("type", "subnet", "ips", "gateway", "routes");
    private static final List<String> ROUTE = List.of("dst", "gw");

    /** Keys of the specification, Weave Net's that {@link CniConfig} checks, and rare ones. */
    private static final Set<String> STANDARD =
            Set.of(
                    "cniVersion",
                    "cniVersions",
                    "name",
                    "type",
                    "capabilities",
                    "runtimeConfig",
                    "args",
                    "prevResult",
                    "bridge",
                    "isGateway",
                    "ipMasq",
                    BandwidthChain.KEY);

    private static final int SHOWN_MAX = 5;
    private static final int KEY_LENGTH_MAX = 40;

    private UnknownKeys() {}

    /**
     * A warning that names the unknown keys; empty if there are none.
     *
     * @param isMainPlugin false if another plugin has delegated only {@code ipam}
     */
    static Optional<String> warning(JsonNode configuration, boolean isMainPlugin) {
        List<String> found = new ArrayList<>();
        if (isMainPlugin) {
            find(configuration, "", PLUGIN, found);
        }
        if (!Delegation.isConfigured(configuration)) {
            JsonNode ipam = configuration.path("ipam");
            find(ipam, "ipam.", IPAM, found);
            ipam.path("routes").forEach(route -> find(route, "ipam.routes.", ROUTE, found));
        }
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of("the CNI configuration has " + String.join("; ", found));
    }

    private static void find(JsonNode part, String path, List<String> known, List<String> found) {
        part.fieldNames()
                .forEachRemaining(key -> {
                    // The specification reserves keys like cni.dev/x and example.com/x.
                    boolean isForeign =
                            path.isEmpty() && (STANDARD.contains(key) || key.contains("/"));
                    if (!isForeign && !known.contains(key) && found.size() < SHOWN_MAX) {
                        found.add(
                                "the unknown key \"%s%s\", which is ignored: want %s"
                                        .formatted(path, shown(key), String.join(", ", known)));
                    }
                });
    }

    private static String shown(String key) {
        return key.substring(0, Math.min(key.length(), KEY_LENGTH_MAX)).replaceAll("[^ -~]", "?");
    }
}
