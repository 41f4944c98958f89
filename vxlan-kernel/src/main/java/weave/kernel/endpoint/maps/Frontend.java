package weave.kernel.endpoint.maps;

import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;

/**
 * An address and port of a service. Connections to it that the endpoint programs do not translate
 * always cross the bridge, where kube-proxy's rules apply. That includes SCTP, and clients that are
 * among the backends, whose source kube-proxy has to translate as well.
 *
 * @param backends chosen with equal probability
 * @param draining endpoints that get no new connections but still serve. A translated UDP flow
 *     chooses again when its backend is in neither list; a TCP connection keeps its backend
 * @param isTranslated whether new connections are translated; never without backends
 */
public record Frontend(
        AddressPrefix address,
        Protocol protocol,
        int port,
        List<Backend> backends,
        List<Backend> draining,
        boolean isTranslated) {
    /** A frontend without draining endpoints. */
    public Frontend(
            AddressPrefix address,
            Protocol protocol,
            int port,
            List<Backend> backends,
            boolean isTranslated) {
        this(address, protocol, port, backends, List.of(), isTranslated);
    }

    /** The same, with new connections left to kube-proxy. */
    public Frontend untranslated() {
        return new Frontend(address, protocol, port, backends, draining, false);
    }

    /**
     * A backend on the overlay.
     *
     * @param mac with its first byte in bits 40 to 47; 0 if unknown, and only if not translated
     */
    public record Backend(AddressPrefix address, int port, long mac) {}
}
