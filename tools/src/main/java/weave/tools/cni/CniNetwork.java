package weave.tools.cni;

import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.link.VethEnd;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.workload.AddressPool;
import weave.tools.workload.AttachException;
import weave.tools.workload.Cable;
import weave.tools.workload.ContainerInterface;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.ContainerRoute;
import weave.tools.workload.Exposures;
import weave.tools.workload.HostEnds;

/**
 * Plugs containers in and out as runtimes ask. Any number of threads may; calls about one interface
 * wait for each other.
 */
final class CniNetwork {
    /** Runtimes try again for minutes; who waits in line longer than this is better told why. */
    private static final Duration ADDRESS_WITHIN = Duration.ofSeconds(5);

    private static final Logger LOG = System.getLogger("weaved.cni");

    private final CniServer.Switch to;
    private final HostEnds host;
    private final AddressPool pool;
    private final AddressPool patient;
    private final PodNames pods;
    private final Exposures exposures;
    private final ContainerListener listener;
    private final Turns turns = new Turns();

    /**
     * @param pods learns whom runtimes plug in
     * @param listener hears who comes and goes
     */
    CniNetwork(
            CniServer.Switch to,
            AddressPool pool,
            PodNames pods,
            Exposures exposures,
            ContainerListener listener) {
        this.to = to;
        this.host = to.ports();
        this.pool = pool;
        this.pods = pods;
        this.patient = pool.within(ADDRESS_WITHIN);
        this.exposures = exposures;
        this.listener = listener;
        InterfaceSettings.withForwarding();
    }

    /**
     * Gives a container what it asks for.
     *
     * @param taken whether the result found somebody; else all is undone
     * @throws CniException if that cannot be; nothing is then left of it
     */
    void add(CniCall call, Predicate<CniResult> taken) {
        Attachment attachment = call.attachment();
        turns.take(attachment);
        try {
            if (attachment.isOurs()) {
                plugIn(call, taken);
            } else {
                lend(call, taken);
            }
        } catch (LinuxException refused) {
            throw new CniException(
                    CniException.IO_FAILURE, "cannot attach: " + refused.getMessage(), refused);
        } catch (AttachException refused) {
            int code =
                    refused.kind() == AttachException.Kind.FAILED
                            ? CniException.TRY_AGAIN_LATER
                            : CniException.TAKEN;
            throw new CniException(code, refused.getMessage(), refused);
        } finally {
            turns.end(attachment);
        }
    }

    /** Begins it. Whoever asks for the result waits until it is on the disk. */
    private Supplier<List<Cidr>> grant(CniCall call, NetworkWish wish) {
        String ident = call.attachment().ident();
        pods.expect(call);
        List<Supplier<Cidr>> begun =
                wish.addresses().stream().map(request -> patient.begin(ident, request)).toList();
        return () -> begun.stream().map(Supplier::get).toList();
    }

    /** Who has addresses already gets the same. */
    private void lend(CniCall call, Predicate<CniResult> taken) {
        NetworkWish wish = wish(call);
        String ident = call.attachment().ident();
        boolean isDone = !pool.all(ident).isEmpty();
        try {
            isDone |=
                    taken.test(
                            new CniResult(
                                    List.of(),
                                    grant(call, wish).get(),
                                    wish.gateway().orElse(null),
                                    wish.routes().orElse(List.of()),
                                    wish.dns()));
        } finally {
            if (!isDone) {
                remove(call.attachment());
            }
        }
    }

    private void plugIn(CniCall call, Predicate<CniResult> taken) {
        NetworkWish wish = wish(call);
        Attachment attachment = call.attachment();
        try (Namespace namespace = open(call.namespace())) {
            endEarlierLife(attachment, namespace);
            boolean isDone = false;
            Plugged plugged;
            try {
                plugged = plugIn(call, wish, namespace);
                isDone = taken.test(plugged.result);
            } finally {
                if (!isDone) {
                    remove(attachment);
                }
            }
            if (isDone) {
                announce(plugged);
            }
        }
    }

    /** If a container's end was missed, its port is left, or goes any moment. */
    private void endEarlierLife(Attachment attachment, Namespace namespace) {
        try (Links links = new Links()) {
            Optional<Link> port = links.byName(attachment.port());
            if (port.isPresent()) {
                if (port.get().peerNamespaceId() == links.idOf(namespace)) {
                    throw isThere(attachment);
                }
                remove(attachment);
            }
        }
    }

    private static CniException isThere(Attachment attachment) {
        return new CniException(
                CniException.TAKEN,
                "the container has an interface "
                        + attachment.interfaceName()
                        + " already: delete it first");
    }

    /** The runtime goes on meanwhile: the container's program takes longer to start. */
    private void announce(Plugged plugged) {
        try {
            host.awaitReady(plugged.port.index());
            plugged.member.announce(plugged.result.addresses());
        } catch (LinuxException gone) {
            LOG.log(Level.DEBUG, "not announced: {0}", gone.getMessage());
        }
    }

    /** Somebody who is on the switch. */
    private record Plugged(Link port, ContainerInterface member, CniResult result) {}

    private Plugged plugIn(CniCall call, NetworkWish wish, Namespace namespace) {
        Supplier<List<Cidr>> granted = grant(call, wish);
        Cable cable = cable(call, wish, namespace);
        Link port = plugIn(call, cable);
        ContainerInterface member =
                ContainerInterface.withoutRules(namespace, port.otherEnd(cable.member()));
        List<Cidr> addresses = granted.get();
        InetAddress way = wish.gateway().orElseGet(() -> gateway(wish, addresses));
        List<ContainerRoute> routes =
                wish.routes()
                        .map(all -> all.stream().map(route -> by(route, way)).toList())
                        .orElseGet(() ->
                                way == null ? List.of() : List.of(ContainerRoute.byDefault(way)));
        List<ContainerRoute> added =
                member.begin(new ContainerInterface.Settings(addresses, routes, false));
        listener.attached(
                new ContainerListener.Arrival(
                        call.attachment().ident(),
                        port.index(),
                        call.podName(),
                        Optional.empty(),
                        addresses,
                        false,
                        Optional.empty()));
        CniResult result =
                new CniResult(
                        List.of(
                                end(cable.port(), cable.mtu(), ""),
                                end(cable.member(), cable.mtu(), call.namespace())),
                        addresses,
                        way,
                        added,
                        wish.dns());
        return new Plugged(port, member, result);
    }

    private Cable cable(CniCall call, NetworkWish wish, Namespace namespace) {
        Attachment attachment = call.attachment();
        VethEnd end = wish.end(attachment.interfaceName()).in(namespace);
        return new Cable(
                new VethEnd(attachment.port()).withMac(PodNames.macOfPort(end.mac())),
                end,
                wish.mtu().orElse(to.mtu()),
                wish.hairpin());
    }

    private Link plugIn(CniCall call, Cable cable) {
        try {
            Link port = host.plugIn(cable, call.podName());
            pods.plugged(call, cable.member().mac());
            return port;
        } catch (LinuxException refused) {
            throw refused.errno() == Errno.EEXIST ? isThere(call.attachment()) : refused;
        }
    }

    /** Without any where routes are configured that need none. */
    private InetAddress gateway(NetworkWish wish, List<Cidr> addresses) {
        boolean isNeeded = wish.routes().isEmpty() && addresses.stream().anyMatch(Cidr::isIpv4);
        return isNeeded ? exposures.gateway(addresses) : null;
    }

    private static ContainerRoute by(ContainerRoute route, InetAddress way) {
        boolean isSameFamily =
                way != null
                        && way.getAddress().length
                                == route.destination().address().getAddress().length;
        return route.gateway() == null && isSameFamily
                ? new ContainerRoute(route.destination(), way)
                : route;
    }

    private NetworkWish wish(CniCall call) {
        NetworkWish wish = NetworkWish.of(call, to.bridge(), pool.defaultSubnet());
        to.annotations().require(call, wish.addresses(), pool.range());
        return wish;
    }

    private static CniResult.Interface end(VethEnd end, int mtu, String sandbox) {
        return new CniResult.Interface(end.name(), PeerName.format(end.mac()), mtu, sandbox);
    }

    private static Namespace open(String path) {
        try {
            if (path.startsWith("/")) {
                Namespace namespace = Namespace.ofPath(Path.of(path));
                if (!namespace.isOwn()) {
                    return namespace;
                }
                namespace.close();
                throw new CniException(
                        CniException.BAD_ENVIRONMENT,
                        "CNI_NETNS is \"" + path + "\", the host's own: want a container's");
            }
        } catch (LinuxException refused) {
            throw new CniException(
                    CniException.BAD_ENVIRONMENT,
                    "CNI_NETNS is \"" + path + "\": " + refused.getMessage(),
                    refused);
        } catch (InvalidPathException _) {
            // Refused like a relative one.
        }
        throw new CniException(
                CniException.BAD_ENVIRONMENT,
                "CNI_NETNS is \"" + path + "\": want the absolute path of a network namespace");
    }

    /** Takes back what a container has; nothing happens if that is nothing. */
    void delete(Attachment attachment) {
        turns.take(attachment);
        try {
            remove(attachment);
        } finally {
            turns.end(attachment);
        }
    }

    /**
     * The same for one whose port seems to be gone.
     *
     * @return whether it was so; a call that is just about it knows better
     */
    boolean deleteIfUnplugged(Attachment attachment) {
        if (!turns.takeIfFree(attachment)) {
            return false;
        }
        try {
            boolean isGone =
                    !pool.all(attachment.ident()).isEmpty() && !Links.isThere(attachment.port());
            if (isGone) {
                remove(attachment);
            }
            return isGone;
        } finally {
            turns.end(attachment);
        }
    }

    private void remove(Attachment attachment) {
        // An interrupted caller must not keep this from happening.
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (attachment.isOurs()) {
                host.unplug(attachment.port());
            }
        } catch (LinuxException refused) {
            throw new CniException(
                    CniException.IO_FAILURE, "cannot detach: " + refused.getMessage(), refused);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        if (!pool.all(attachment.ident()).isEmpty()) {
            listener.ended(attachment.ident());
        }
        pool.destroyed(attachment.ident());
        pods.forget(attachment);
    }

    /**
     * Compares what a container has with what it was given.
     *
     * @throws CniException if something is missing
     */
    void check(CniCall call) {
        Attachment attachment = call.attachment();
        turns.take(attachment);
        try {
            List<Cidr> own = pool.all(attachment.ident());
            if (own.isEmpty()) {
                throw missing("no address is noted for it");
            }
            if (attachment.isOurs()) {
                check(call, own);
            }
        } catch (LinuxException refused) {
            throw new CniException(CniException.IO_FAILURE, refused.getMessage(), refused);
        } finally {
            turns.end(attachment);
        }
    }

    private void check(CniCall call, Collection<Cidr> own) {
        String name = call.attachment().interfaceName();
        try (Namespace namespace = open(call.namespace())) {
            ContainerInterface member = ContainerInterface.withoutRules(namespace, name);
            Link link = member.find().orElseThrow(() -> missing("it has no interface " + name));
            if (!link.isUp()) {
                throw missing(name + " is down");
            }
            List<Cidr> gone = new ArrayList<>(own);
            gone.removeAll(member.addresses());
            if (!gone.isEmpty()) {
                throw missing(name + " has no address " + gone.getFirst());
            }
            for (ContainerRoute route : routesBefore(call)) {
                if (!member.has(route)) {
                    throw missing("it has no route " + route);
                }
            }
        }
        try (Links links = new Links()) {
            Optional<Link> port = links.byName(call.attachment().port());
            if (port.isEmpty()) {
                throw missing(name + " is not plugged into " + to.bridge());
            }
        }
    }

    /** As the last plugin of the runtime's chain left them; of the main table, as ours are. */
    private static List<ContainerRoute> routesBefore(CniCall call) {
        ArrayNode routes = JsonNodeFactory.instance.arrayNode();
        for (JsonNode route : call.configuration().path("prevResult").path("routes")) {
            if (route.path("table").asInt(RT_TABLE_MAIN) == RT_TABLE_MAIN) {
                routes.add(route);
            }
        }
        return NetworkWish.routes("prevResult.routes", routes);
    }

    private static CniException missing(String what) {
        return new CniException(CniException.MISSING, "the container's network is broken: " + what);
    }
}
