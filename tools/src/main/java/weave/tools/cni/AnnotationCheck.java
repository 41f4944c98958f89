package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;

/**
 * Applies {@code --address-annotations}. A pod's author writes its annotations; addresses from the
 * network configuration are the operator's, and are not limited.
 */
final class AnnotationCheck {
    private final Optional<AnnotationLimits> limits;
    private volatile boolean hasSeenAnnotations;

    /**
     * @param limits empty to allow everything
     */
    AnnotationCheck(Optional<AnnotationLimits> limits) {
        this.limits = limits;
    }

    /** Whether a runtime has passed a pod's annotations, of any kind. */
    boolean hasSeenAnnotations() {
        return hasSeenAnnotations;
    }

    /**
     * @param requests the addresses that the configuration asks for
     * @throws CniException if annotations chose them, and the pod's namespace may not
     */
    void require(CniRequest request, List<AddressRequest> requests, AddressPool pool) {
        JsonNode annotations =
                request.configuration().at("/runtimeConfig/io.kubernetes.cri.pod-annotations");
        if (annotations.isObject()) {
            hasSeenAnnotations = true;
        }
        Optional<String> annotation =
                List.of(CniConfig.ADDRESS_ANNOTATION, CniConfig.SUBNET_ANNOTATION).stream()
                        .filter(name -> !annotations.path(name).asText("").isBlank())
                        .findFirst();
        if (limits.isEmpty() || annotation.isEmpty()) {
            return;
        }
        String namespace = request.arguments().getOrDefault("K8S_POD_NAMESPACE", "");
        Optional<Cidr> range = pool.range();
        for (AddressRequest address : requests) {
            if (address instanceof AddressRequest.Given(Cidr cidr)
                    && forms(cidr, pool)
                            .noneMatch(one -> limits.get().allowsAddress(namespace, one, range))) {
                throw refusal(annotation.get(), namespace, cidr, range);
            }
            if (address instanceof AddressRequest.InSubnet(Cidr subnet)
                    && forms(subnet, pool)
                            .noneMatch(one -> limits.get().allowsSubnet(namespace, one, range))) {
                throw refusal(annotation.get(), namespace, subnet, range);
            }
        }
    }

    /** A grant for IPv4 covers the twins, unless their prefix length reaches beyond the range. */
    private static Stream<Cidr> forms(Cidr chosen, AddressPool pool) {
        Optional<Cidr> twin =
                pool.mapping()
                        .filter(mapping -> chosen.isWithin(mapping.block()))
                        .flatMap(mapping -> mapping.toIpv4(chosen));
        return Stream.concat(Stream.of(chosen), twin.stream());
    }

    private CniException refusal(
            String annotation, String namespace, Cidr chosen, Optional<Cidr> range) {
        List<String> allowed = limits.orElseThrow().subnets(namespace, range);
        return new CniException(
                CniException.NOT_PERMITTED,
                ("annotation %s: %s is not allowed: %s may choose %s; change or remove the"
                                + " annotation, or add %s to weaved's %s")
                        .formatted(
                                annotation,
                                chosen,
                                namespace.isEmpty() ? "pods" : "pods of namespace " + namespace,
                                allowed.isEmpty()
                                        ? "no address"
                                        : "only within " + String.join(", ", allowed),
                                (namespace.isEmpty() ? "" : namespace + "=") + chosen.network(),
                                AnnotationLimits.FLAG));
    }
}
