package weave.tools.cni;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The CNI configuration that weaved writes.
 *
 * @param hairpin the value of {@code hairpinMode}
 * @param chained those of {@link #CHAINABLE} that follow our plugin, in that order
 * @param offersNewestVersion whether runtimes may use version 1.1.0 of the specification
 * @param usesNftables whether portmap's backend is nftables; its default is any installed iptables
 */
record GeneratedConfiguration(
        boolean hairpin, List<String> chained, boolean offersNewestVersion, boolean usesNftables) {
    static final String PORTMAP = "portmap";
    static final String BANDWIDTH = "bandwidth";
    static final List<String> CHAINABLE = List.of(PORTMAP, BANDWIDTH);

    /** Tells our plugin that {@code bandwidth} will limit a container. */
    private static final String LIMITS_CAPABILITY = " \"bandwidth\": true,";

    private static final String NFTABLES = " \"backend\": \"nftables\",";

    /** Empty unless this or an earlier version has written exactly this text. */
    static Optional<GeneratedConfiguration> recognize(String text) {
        List<String> chained = new ArrayList<>(CHAINABLE);
        chained.removeIf(plugin -> !text.contains("\"type\": \"" + plugin + "\""));
        GeneratedConfiguration candidate =
                new GeneratedConfiguration(
                        text.contains("\"hairpinMode\": true"),
                        chained,
                        text.contains("\"cniVersions\""),
                        text.contains(NFTABLES));
        String generated = candidate.text();
        // Earlier versions wrote the same without one capability.
        return text.equals(generated) || text.equals(generated.replace(LIMITS_CAPABILITY, ""))
                ? Optional.of(candidate)
                : Optional.empty();
    }

    String text() {
        StringJoiner plugins = new StringJoiner(",\n    ");
        plugins.add(
                "{\"type\": \"weave-net\", \"hairpinMode\": "
                        + hairpin
                        + ", \"capabilities\": {\"ips\": true,"
                        + (chained.contains(BANDWIDTH) ? LIMITS_CAPABILITY : "")
                        + " \"mac\": true, \"io.kubernetes.cri.pod-annotations\": true}}");
        if (chained.contains(PORTMAP)) {
            plugins.add(
                    "{\"type\": \"portmap\", \"snat\": true,"
                            + (usesNftables ? NFTABLES : "")
                            + " \"capabilities\": {\"portMappings\": true}}");
        }
        if (chained.contains(BANDWIDTH)) {
            plugins.add("{\"type\": \"bandwidth\", \"capabilities\": {\"bandwidth\": true}}");
        }
        String versions = offersNewestVersion ? "\n  \"cniVersions\": [\"1.0.0\", \"1.1.0\"]," : "";
        return """
        {
          "cniVersion": "1.0.0",%s
          "name": "weave",
          "plugins": [
            %s
          ]
        }
        """
                .formatted(versions, plugins);
    }
}
