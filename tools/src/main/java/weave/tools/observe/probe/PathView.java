package weave.tools.observe.probe;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Namespace;
import weave.tools.host.OwnLinks;
import weave.tools.host.routing.RouteFault;
import weave.tools.observe.probe.FlowCapture.Sighting;
import weave.tools.observe.probe.Loss.Place;

/** What this host sees of a flow: in its source, on the host, and in a local destination. */
final class PathView implements AutoCloseable {
    private static final List<String> PORT_PREFIXES =
            List.of(OwnLinks.PORT_PREFIX, OwnLinks.CNI_PORT_PREFIX, OwnLinks.DOCKER_PORT_PREFIX);

    private final String bridge;
    private final ProbeFlow flow;
    private final Destination destination;
    private final Namespace own = Namespace.current();
    private final List<Station> stations = new ArrayList<>();

    PathView(String bridge, Namespace source, ProbeFlow flow, Destination destination) {
        this.bridge = bridge;
        this.flow = flow;
        this.destination = destination;
        try {
            stations.add(new Station(source, flow));
            stations.add(new Station(own, flow));
            if (destination instanceof Destination.Local local) {
                stations.add(new Station(local.namespace(), flow));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private Station source() {
        return stations.getFirst();
    }

    private Station host() {
        return stations.get(1);
    }

    private Optional<Station> localDestination() {
        return stations.stream().skip(2).findFirst();
    }

    /** See {@link Station#inspect}. Only later packets count. */
    void inspect() {
        Optional<InetAddress> underlay =
                destination instanceof Destination.Remote other
                        ? other.underlay()
                        : Optional.empty();
        source().inspect(Optional.empty());
        host().inspect(underlay);
        localDestination().ifPresent(there -> there.inspect(Optional.empty()));
        stations.forEach(Station::forgetSightings);
    }

    /** What is known of a destination that is a container. */
    Optional<Observation> atDestination(Optional<Observation> remote) {
        return localDestination().map(there -> Observation.of(host(), there)).or(() -> remote);
    }

    /**
     * Whether a local destination's refusal may be that of a rule in it.
     *
     * @param attempts since {@link #inspect}; 0 before
     */
    boolean mayDestinationReject(int attempts) {
        return localDestination()
                .filter(there ->
                        attempts == 0
                                ? there.hasRules()
                                : there.culprit(attempts, path(there)).isPresent())
                .isPresent();
    }

    /** The kinds seen on this host's links to other networks. */
    Set<PacketKind> forwarded() {
        List<Link> links = host().links();
        Set<Integer> overlay =
                links.stream()
                        .filter(link -> link.name().equals(bridge))
                        .flatMap(own ->
                                links.stream()
                                        .filter(one ->
                                                one == own || one.masterIndex() == own.index()))
                        .map(Link::index)
                        .collect(Collectors.toSet());
        return Observation.kinds(
                host().sightings().stream().filter(one -> !overlay.contains(one.link())).toList());
    }

    /**
     * Says where the flow stops.
     *
     * @param attempts since {@link #inspect}
     * @param isTemporary whether the destination is the probe's own
     */
    Verdict diagnose(
            Optional<Observation> remote, Attempt last, int attempts, boolean isTemporary) {
        if (last.result() == Attempt.Result.STALLED) {
            return stalled();
        }
        Loss loss =
                Loss.locate(
                        destination,
                        source().kinds(),
                        host().kinds(),
                        atDestination(remote),
                        forwarded());
        if (last.result() == Attempt.Result.REFUSED
                && atDestination(remote)
                        .filter(seen -> seen.container().contains(PacketKind.REPLY))
                        .isPresent()) {
            loss = new Loss(PacketKind.REQUEST, Place.DESTINATION);
        }
        return explain(loss, last, attempts, isTemporary);
    }

    /** The routing rule or route that stops a flow to this host or through it. */
    private Optional<Verdict> misrouted(Loss loss, boolean hasCulprit) {
        boolean isRouted =
                destination instanceof Destination.Host
                        || destination instanceof Destination.Outside;
        if (!isRouted || loss.place() != Place.THIS_HOST) {
            return Optional.empty();
        }
        FlowRouting routing = new FlowRouting(bridge, flow);
        // The request may have been translated before it was routed, so a seen drop comes first.
        boolean isUnexplained = loss.kind() != PacketKind.REPLY && !hasCulprit;
        Optional<RouteFault> ofRequest =
                isUnexplained && loss.kind() == PacketKind.REQUEST
                        ? routing.ofRequest()
                        : Optional.empty();
        return ofRequest
                .map(fault -> stops("the request stops on this host", fault))
                .or(() ->
                        routing.ofReply(destination, isUnexplained, host().sightings())
                                .map(fault ->
                                        stops(
                                                "the reply does not go to the bridge " + bridge,
                                                fault)));
    }

    private Verdict stops(String what, RouteFault fault) {
        String text = flow.label() + ": " + what + ", because of " + fault.cause();
        return new Verdict(Verdict.Outcome.STOPS, text, fault.remedy());
    }

    private Verdict explain(Loss loss, Attempt last, int attempts, boolean isTemporary) {
        long sent =
                source().sightings().stream()
                        .filter(one -> one.isSent() && one.kind() == sentFor(loss.kind()))
                        .count();
        int lost = sent == 0 ? attempts : (int) sent;
        // Without a trace of the packet on the other host, this one may have dropped it.
        Optional<Station> station =
                switch (loss.place()) {
                    case SOURCE -> Optional.of(source());
                    case THIS_HOST, BETWEEN -> Optional.of(host());
                    case DESTINATION -> localDestination();
                    case OTHER_HOST, BEYOND -> Optional.empty();
                };
        Optional<String> culprit = station.flatMap(one -> one.culprit(lost, path(one)));
        if (culprit.isEmpty() && loss.place() == Place.BETWEEN) {
            culprit = host().underlayCulprit();
        }
        boolean isCertain = culprit.filter(one -> !one.startsWith(Inspector.SUSPECT)).isPresent();
        Optional<Verdict> misrouted = misrouted(loss, isCertain);
        if (misrouted.isPresent()) {
            return misrouted.get();
        }
        if (culprit.isEmpty()
                && loss.kind() == PacketKind.SOLICITATION
                && destination instanceof Destination.Outside) {
            return new Verdict(
                    Verdict.Outcome.STOPS,
                    flow.label() + ": nobody answers " + what(loss.kind()),
                    "check that the address or the container's gateway exists, and that its host"
                            + " is connected");
        }
        Place place = loss.place() == Place.BETWEEN && isCertain ? Place.THIS_HOST : loss.place();
        // Inside a namespace's stack, a lost request and a lost reply look the same.
        boolean isInStack =
                loss.kind() == PacketKind.REQUEST
                        ? destination instanceof Destination.Host
                        : loss.kind() == PacketKind.REPLY && place == Place.DESTINATION;
        String text =
                flow.label()
                        + ": "
                        + (isInStack ? "it" : what(loss.kind()))
                        + " stops "
                        + where(place);
        if (culprit.isPresent()) {
            return blaming(text, culprit.get());
        }
        String error = last.error().isEmpty() ? "" : " (" + last.error() + ")";
        String seen = place == Place.THIS_HOST ? lastSeen(loss.kind()) : "";
        return new Verdict(Verdict.Outcome.STOPS, text + seen + error, advice(place, isTemporary));
    }

    /** Packets pass in both directions, so no place can be told from where they were seen. */
    private Verdict stalled() {
        String text = flow.label() + " connects, but full-size packets are lost";
        Optional<String> culprit =
                stations.stream().flatMap(one -> one.culprit(1, path(one)).stream()).findFirst();
        String way =
                destination instanceof Destination.Remote other
                        ? " on the way to " + other.host()
                        : "";
        return culprit.map(one -> blaming(text, one))
                .orElse(
                        new Verdict(
                                Verdict.Outcome.STOPS,
                                text + way,
                                "check that all hosts have the same --mtu, and the path MTU"));
    }

    private static Verdict blaming(String text, String culprit) {
        String at =
                culprit.startsWith(Inspector.SUSPECT)
                        ? Inspector.SUSPECT + "at " + culprit.substring(Inspector.SUSPECT.length())
                        : "at " + culprit;
        return new Verdict(Verdict.Outcome.STOPS, text + ", " + at, "change or remove that");
    }

    private static PacketKind sentFor(PacketKind kind) {
        return switch (kind) {
            case SOLICITATION, ADVERTISEMENT -> PacketKind.SOLICITATION;
            case REQUEST, REPLY, REVERSE_LOOKUP -> PacketKind.REQUEST;
        };
    }

    /** A station's links, without the ports of containers that have no part in the flow. */
    private Set<Integer> path(Station station) {
        Set<Integer> ends =
                Stream.concat(Stream.of(source()), localDestination().stream())
                        .flatMap(end -> end.links().stream())
                        .map(Link::peerIndex)
                        .collect(Collectors.toSet());
        return station.links().stream()
                .filter(link ->
                        ends.contains(link.index())
                                || PORT_PREFIXES.stream().noneMatch(link.name()::startsWith))
                .map(Link::index)
                .collect(Collectors.toSet());
    }

    private String lastSeen(PacketKind kind) {
        List<Sighting> seen =
                host().sightings().stream().filter(one -> one.kind() == kind).toList();
        return host().links().stream()
                .filter(link -> !seen.isEmpty() && link.index() == seen.getLast().link())
                .map(link ->
                        ", after it was %s on %s"
                                .formatted(
                                        seen.getLast().isSent() ? "sent" : "received", link.name()))
                .findFirst()
                .orElse("");
    }

    private String what(PacketKind kind) {
        String lookup = flow.isIpv6() ? "neighbour discovery" : "ARP";
        return switch (kind) {
            case REQUEST -> "the request";
            case REPLY -> "the reply";
            case SOLICITATION -> "the source's " + lookup + " request";
            case ADVERTISEMENT -> "the " + lookup + " reply";
            case REVERSE_LOOKUP -> "the destination's " + lookup;
        };
    }

    private String otherHost() {
        return destination instanceof Destination.Remote other ? other.host() : "";
    }

    private String where(Place place) {
        return switch (place) {
            case SOURCE -> "in the source container";
            case THIS_HOST -> "on this host";
            case BETWEEN -> "on " + otherHost() + ", or on the way between the hosts";
            case OTHER_HOST -> "on " + otherHost();
            case DESTINATION ->
                    "in the destination container"
                            + (otherHost().isEmpty() ? "" : " on " + otherHost());
            case BEYOND -> "outside the overlay, after it has left this host";
        };
    }

    private String advice(Place place, boolean isTemporary) {
        if (destination instanceof Destination.Remote other
                && (place == Place.BETWEEN
                        || place == Place.OTHER_HOST
                        || place == Place.DESTINATION)) {
            return "to name the rule or policy, run there: "
                    + (isTemporary ? "weave check --probe" : command(other.peer()));
        }
        return switch (place) {
            case SOURCE, DESTINATION -> "check the container's links, routes and firewall";
            case THIS_HOST, BETWEEN, OTHER_HOST ->
                    (host().hasUntraceableRules()
                                    ? "install nftables: without nft, only iptables rules are"
                                            + " seen, and not those of firewalld; also"
                                    : "no rule was seen to drop it;")
                            + " check the links, routes and BPF programs there";
            case BEYOND -> "check the destination, and that the host masquerades or is routed to";
        };
    }

    /** The same probe from a temporary container on the destination's host. */
    private String command(String peer) {
        String port =
                switch (flow.protocol()) {
                    case TCP -> "--port=" + flow.port() + " ";
                    case UDP -> "--port=udp/" + flow.port() + " ";
                    case ICMP -> "";
                };
        return "weave trace --probe " + port + peer + " " + Cidr.text(flow.destination());
    }

    @Override
    public void close() {
        stations.forEach(Station::close);
        own.close();
    }
}
