package weave.bench.hosts.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.bench.report.Environment;

/**
 * A host's hardware and settings.
 *
 * @param usesEsp whether a weaved already encrypts in the kernel to the other host
 * @param inspection the output of {@code weave tune --json} for the route to the other host
 * @param trafficCpus those of {@code --cpus}; empty without
 * @param installed the daemon that the operator runs; null if none responds
 */
public record HostDescription(
        String hostname,
        String address,
        String version,
        boolean allowsDisruption,
        boolean usesEsp,
        Environment environment,
        JsonNode inspection,
        List<Integer> trafficCpus,
        DaemonState installed) {
    public HostDescription {
        // An older result lacks them.
        trafficCpus = trafficCpus == null ? List.of() : trafficCpus;
    }

    /** How a temporary daemon with these flags would affect this host's other traffic. */
    public Optional<String> disruption(TuningFlags flags) {
        if (usesEsp && flags.usesEsp()) {
            return Optional.of(
                    "replaces the running weaved's IPsec policy for the other host, so that"
                            + " connection falls back to encrypted sleeve for seconds");
        }
        return flags.disruption();
    }

    private JsonNode route() {
        return inspection.path("routes").path(0);
    }

    /** The interface that routes to the other host. */
    public String device() {
        return route().path("device").asText();
    }

    /** All interfaces that route to the other host; several with ECMP. */
    public List<String> devices() {
        return routes().map(route -> route.path("device").asText()).distinct().toList();
    }

    private Stream<JsonNode> routes() {
        return inspection.path("routes").valueStream();
    }

    /** The lowest MTU that is set for the routes to the other host. */
    public int routeMtu() {
        return routes().mapToInt(route -> route.path("mtu").asInt()).min().orElse(0);
    }

    public boolean sharesSubnet() {
        return route().path("gateway").asText().isEmpty();
    }

    /** The NICs at or below {@link #devices}; of a synthetic NIC, only its virtual function. */
    public List<JsonNode> nics() {
        return inspection
                .path("nics")
                .valueStream()
                .filter(nic -> nic.path("lower").isEmpty())
                .toList();
    }

    /** Whether a bond uses only one of the NICs at a time. */
    public boolean hasStandbyNics() {
        return inspection
                .path("devices")
                .valueStream()
                .anyMatch(device -> device.path("bondMode").asText().startsWith("active-backup"));
    }

    public boolean allNics(Predicate<JsonNode> condition) {
        return !nics().isEmpty() && nics().stream().allMatch(condition);
    }

    public List<JsonNode> advice() {
        return inspection.path("advice").valueStream().toList();
    }
}
