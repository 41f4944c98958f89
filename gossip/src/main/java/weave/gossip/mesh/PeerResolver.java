package weave.gossip.mesh;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Makes direct peers of what people write. Used once for some texts, on the control loop. */
final class PeerResolver {
    private final List<DirectPeer> located = new ArrayList<>();
    private final List<DirectPeer> named = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private int open;

    PeerResolver(Collection<String> given) {
        for (String text : given) {
            Optional<PeerText> parsed = PeerText.parse(text);
            if (parsed.isEmpty()) {
                errors.add("invalid peer name \"" + text + "\", should be host[:port]");
                continue;
            }
            DirectPeer peer = new DirectPeer(parsed.get());
            if (peer.address() == null) {
                named.add(peer);
            } else if (!UnderlayRoutes.needsScope(peer.address())) {
                located.add(peer);
            } else {
                errors.add("peer \"" + peer.given() + "\" is link-local: want a routable address");
            }
        }
    }

    /** The peers that were given by an address. */
    List<DirectPeer> located() {
        return List.copyOf(located);
    }

    /** The peers that were given by a name. */
    List<DirectPeer> named() {
        return List.copyOf(named);
    }

    /** One line for each text that is no peer. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /**
     * Looks all names up, and then calls {@code done}. Those that are nowhere are named no more,
     * but in an error.
     */
    void lookUp(HostNames names, LongSupplier nanoTime, Runnable done) {
        open = named.size();
        for (DirectPeer peer : List.copyOf(named)) {
            names.lookUp(
                    peer.host(),
                    answer -> {
                        peer.answered(answer, nanoTime.getAsLong());
                        open--;
                        if (open == 0) {
                            refuseNowhere();
                            done.run();
                        }
                    });
        }
    }

    private void refuseNowhere() {
        for (DirectPeer peer : List.copyOf(named)) {
            if (peer.address() == null) {
                named.remove(peer);
                errors.add("cannot resolve peer \"" + peer.given() + "\": " + peer.trouble());
            }
        }
    }
}
