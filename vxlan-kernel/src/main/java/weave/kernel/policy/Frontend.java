package weave.kernel.policy;

import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;

/**
 * An address and port of a service. Connections to it that the endpoint programs do not translate
 * always cross the bridge, where kube-proxy's rules apply. That includes SCTP, and clients that are
 * among the backends, whose source kube-proxy has to translate as well.
 *
 * @param backends chosen with equal probability. A translated UDP flow chooses again when its
 *     backend is no longer listed; a TCP connection keeps its backend
 * @param isTranslated whether new connections are translated; never without backends
 */
public record Frontend(
        AddressPrefix address,
        Protocol protocol,
        int port,
        List<Backend> backends,
        boolean isTranslated) {
    /**
     * A backend on the overlay.
     *
     * @param mac with its first byte in bits 40 to 47; 0 if unknown, and only if not translated
     */
    public record Backend(AddressPrefix address, int port, long mac) {}
}
