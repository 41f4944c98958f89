package weave.tools.mesh.traversal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import weave.gossip.traversal.HostNetwork;

/** The advertised addresses. Names are resolved periodically, for dynamic DNS. */
final class AdvertisedAddresses {
    private static final Logger LOG = System.getLogger("weaved.mesh");

    private final List<InetSocketAddress> given;
    private final Map<InetSocketAddress, List<InetSocketAddress>> resolved =
            new ConcurrentHashMap<>();
    private volatile String trouble = "";

    AdvertisedAddresses(List<InetSocketAddress> given) {
        this.given = given;
    }

    /** Resolves every name; one that fails keeps its last addresses. May block. */
    void resolve() {
        String failure = "";
        for (InetSocketAddress name : given) {
            List<InetSocketAddress> addresses = lookUp(name);
            if (addresses.isEmpty()) {
                failure = "--advertise-address: " + name.getHostString() + " has no usable address";
            } else {
                resolved.put(name, addresses);
            }
        }
        if (!failure.isEmpty() && !failure.equals(trouble)) {
            LOG.log(Level.WARNING, failure);
        }
        trouble = failure;
    }

    List<InetSocketAddress> current() {
        return given.stream()
                .flatMap(name -> resolved.getOrDefault(name, List.of()).stream())
                .toList();
    }

    Optional<String> trouble() {
        return Optional.of(trouble).filter(text -> !text.isEmpty());
    }

    private static List<InetSocketAddress> lookUp(InetSocketAddress name) {
        try {
            return Arrays.stream(InetAddress.getAllByName(name.getHostString()))
                    .filter(HostNetwork::canBeAnotherHost)
                    .map(address -> new InetSocketAddress(address, name.getPort()))
                    .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
