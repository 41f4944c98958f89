package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;

/**
 * Reads what policies say of a pod. One that has ended keeps its address in the API server while
 * others may have got it, and one on its host's network is that host: neither is there for them.
 */
final class PodParser {
    private static final Set<String> ENDED = Set.of("Succeeded", "Failed");

    /** The server leaves out those that have ended; clusters keep thousands of them. */
    private static final String ALIVE =
            "fieldSelector=status.phase%21%3DSucceeded%2Cstatus.phase%21%3DFailed&";

    /** More than Kubernetes is made for. */
    private static final int PODS_MAX = 300_000;

    private final Interner interner;
    private final List<Workload.NamedPort> ports = new ArrayList<>();
    private final List<AddressPrefix> addresses = new ArrayList<>();
    private Metadata metadata = Metadata.NONE;
    private boolean isOnHost;
    private boolean hasEnded;

    private PodParser(Interner interner) {
        this.interner = interner;
    }

    /** All pods of the cluster. */
    static ObjectWatch.Kind<Workload> kind(Interner interner) {
        return new ObjectWatch.Kind<>(
                "pods",
                "/api/v1/pods",
                ALIVE,
                ObjectWatch.Kind.PAGE_USUAL,
                PODS_MAX,
                in -> read(in, interner));
    }

    /** Reads the pod that begins here. */
    static ObjectWatch.Item<Workload> read(JsonParser in, Interner interner) throws IOException {
        PodParser pod = new PodParser(interner);
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "metadata" -> pod.metadata = Metadata.read(in, interner);
                        case "spec" -> pod.spec(in);
                        case "status" -> pod.status(in);
                        default -> {
                            // What it is.
                        }
                    }
                });
        return pod.item();
    }

    private ObjectWatch.Item<Workload> item() {
        return new ObjectWatch.Item<>(
                metadata.namespace(),
                metadata.name(),
                metadata.version(),
                isOnHost || hasEnded || metadata.name().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new Workload(
                                        metadata.namespace(),
                                        metadata.name(),
                                        metadata.labels(),
                                        List.copyOf(addresses),
                                        interner.intern(List.copyOf(ports)))));
    }

    private void spec(JsonParser in) throws IOException {
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "hostNetwork" -> isOnHost = in.getValueAsBoolean();
                        case "containers" -> Fields.each(in, () -> container(in, false));
                        case "initContainers" -> Fields.each(in, () -> container(in, true));
                        default -> {
                            // Not needed.
                        }
                    }
                });
    }

    /**
     * Takes the ports of a container that runs as long as the pod.
     *
     * @param isFirst whether it runs before the others, and ends if it does not say otherwise
     */
    private void container(JsonParser in, boolean isFirst) throws IOException {
        List<Workload.NamedPort> own = new ArrayList<>();
        boolean[] staysOn = {!isFirst};
        Fields.of(
                in,
                field -> {
                    if (field.equals("ports")) {
                        // A number needs no container that declares it.
                        NamedPorts.all(in, "containerPort", interner).stream()
                                .filter(port -> !port.name().isEmpty())
                                .forEach(own::add);
                    } else if (field.equals("restartPolicy") && isFirst) {
                        staysOn[0] = in.getValueAsString("").equals("Always");
                    }
                });
        if (staysOn[0]) {
            ports.addAll(own);
        }
    }

    private void status(JsonParser in) throws IOException {
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "phase" -> hasEnded = ENDED.contains(in.getValueAsString(""));
                        case "podIP" -> address(in.getValueAsString(""));
                        case "podIPs" ->
                                Fields.each(
                                        in, () -> Fields.text(in, "ip").ifPresent(this::address));
                        default -> {
                            // Not needed.
                        }
                    }
                });
    }

    /** The first address stands in both fields. */
    private void address(String text) {
        AddressPrefix.parse(text)
                .filter(address -> !addresses.contains(address))
                .ifPresent(addresses::add);
    }
}
