package weave.tools.observe.probe;

import static weave.tools.observe.probe.PacketKind.ADVERTISEMENT;
import static weave.tools.observe.probe.PacketKind.REPLY;
import static weave.tools.observe.probe.PacketKind.REQUEST;
import static weave.tools.observe.probe.PacketKind.REVERSE_LOOKUP;
import static weave.tools.observe.probe.PacketKind.SOLICITATION;

import java.util.Optional;
import java.util.Set;

/** The kind of packet that did not arrive, and the part of the path that lost it. */
record Loss(PacketKind kind, Place place) {
    enum Place {
        SOURCE,
        THIS_HOST,
        /** From this host's datapath to the other host's, or back. */
        BETWEEN,
        OTHER_HOST,
        DESTINATION,
        /** Outside the overlay. */
        BEYOND
    }

    /**
     * Follows a request and its reply.
     *
     * @param source the kinds seen on the source's links
     * @param host the kinds seen on this host's links
     * @param atDestination empty unless the destination is a container that could be observed
     * @param forwarded the kinds seen on this host's links to other networks
     */
    static Loss locate(
            Destination destination,
            Set<PacketKind> source,
            Set<PacketKind> host,
            Optional<Observation> atDestination,
            Set<PacketKind> forwarded) {
        boolean isResolving = isResolving(source, atDestination);
        PacketKind out = isResolving ? SOLICITATION : REQUEST;
        PacketKind back = isResolving ? ADVERTISEMENT : REPLY;
        if (!source.contains(out) || !host.contains(out)) {
            return new Loss(out, Place.SOURCE);
        }
        Loss onReturn = new Loss(back, source.contains(back) ? Place.SOURCE : Place.THIS_HOST);
        boolean isRemote = destination instanceof Destination.Remote;
        if (atDestination.isPresent()) {
            Observation seen = atDestination.get();
            if (!seen.host().contains(out)) {
                return new Loss(out, Place.BETWEEN);
            }
            if (!seen.container().contains(out)) {
                return new Loss(out, isRemote ? Place.OTHER_HOST : Place.THIS_HOST);
            }
            if (seen.container().contains(back) && seen.host().contains(back)) {
                return host.contains(back) ? onReturn : new Loss(back, Place.OTHER_HOST);
            }
            if (!seen.container().contains(REVERSE_LOOKUP)) {
                return new Loss(back, Place.DESTINATION);
            }
            return new Loss(REVERSE_LOOKUP, isRemote ? Place.BETWEEN : Place.THIS_HOST);
        }
        if (isRemote) {
            return host.contains(back) ? onReturn : new Loss(out, Place.BETWEEN);
        }
        if (destination instanceof Destination.Outside && forwarded.contains(REQUEST)) {
            return forwarded.contains(REPLY) ? onReturn : new Loss(REQUEST, Place.BEYOND);
        }
        // A reply that no destination sent is a rule's rejection.
        return new Loss(out, Place.THIS_HOST);
    }

    /**
     * Whether ARP or neighbour discovery holds the requests back. The source's neighbour entry can
     * expire during a probe, and another host watches only a part of it: that the source sent
     * requests does not mean that the destination could have seen one.
     */
    private static boolean isResolving(
            Set<PacketKind> source, Optional<Observation> atDestination) {
        Set<PacketKind> arrived = atDestination.map(Observation::container).orElse(Set.of());
        boolean hasExpired =
                !source.contains(ADVERTISEMENT)
                        && arrived.contains(SOLICITATION)
                        && !arrived.contains(REQUEST);
        return source.contains(SOLICITATION) && (!source.contains(REQUEST) || hasExpired);
    }
}
