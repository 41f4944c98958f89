package weave.tools.kubernetes.setup;

import java.util.Arrays;
import java.util.List;

/**
 * The flags that new Kubernetes installations get, and their names in the cluster's record. A later
 * release may add entries; existing ones never change.
 */
public final class Safeguards {
    private record Safeguard(String name, String flag) {}

    public static final String AUTOMATIC_MTU = "--mtu=auto";
    private static final String BULK_FLOWS = "--encrypted-datapath=auto";

    /** These protect nothing, so they are never applied as a precaution. */
    private static final List<String> FOR_SPEED = List.of(AUTOMATIC_MTU, BULK_FLOWS);

    private static final List<Safeguard> KNOWN =
            List.of(
                    new Safeguard("http-read-only", "--http-read-only=true"),
                    new Safeguard("refuse-container-peers", "--refuse-container-peers=true"),
                    new Safeguard("min-protocol-version", "--min-protocol-version=2"),
                    new Safeguard("address-annotations", "--address-annotations=range"),
                    new Safeguard("strict-sources", "--strict-sources=true"),
                    new Safeguard("select-pods-only", "--select-pods-only=true"),
                    new Safeguard("automatic-mtu", AUTOMATIC_MTU),
                    new Safeguard("bulk-flows", BULK_FLOWS));

    /** The record of an installation that begins with this release. */
    public static final String ALL = String.join(",", KNOWN.stream().map(Safeguard::name).toList());

    private Safeguards() {}

    /** The flags for a record. Names that only a later release knows are skipped. */
    public static List<String> flags(String record) {
        List<String> names = names(record);
        return KNOWN.stream()
                .filter(safeguard -> names.contains(safeguard.name()))
                .map(Safeguard::flag)
                .toList();
    }

    /** The flags of a node that cannot read the record, and would propose this one. */
    static List<String> provisional(String proposal) {
        return flags(ALL).stream()
                .filter(flag -> !FOR_SPEED.contains(flag) || flags(proposal).contains(flag))
                .toList();
    }

    /** The names in a record that this release does not know. */
    public static List<String> unknown(String record) {
        List<String> known = names(ALL);
        return names(record).stream().filter(name -> !known.contains(name)).toList();
    }

    private static List<String> names(String record) {
        return Arrays.stream(record.split("[,\\s]+")).filter(name -> !name.isEmpty()).toList();
    }
}
