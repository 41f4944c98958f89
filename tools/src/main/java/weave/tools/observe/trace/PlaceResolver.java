package weave.tools.observe.trace;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.dataplane.Dataplane;
import weave.core.dataplane.DataplaneStatus;
import weave.core.peer.PeerName;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.mesh.MeshStatus;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Neighbours;
import weave.linux.LinuxException;
import weave.tools.support.http.Response;
import weave.tools.support.task.Threads;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Collects the data for {@link Places} on the control loop, and searches it on another thread.
 *
 * @param dns empty if DNS is off
 * @param ring empty if IPAM is off
 * @param isHere see {@link Places#isHere}
 */
public record PlaceResolver(
        String bridge,
        Dataplane dataplane,
        WorkloadRegistry registry,
        Optional<Nameserver> dns,
        Optional<Supplier<IpamStatus>> ring,
        Predicate<String> isHere) {
    /**
     * Resolves a request's arguments to peers. Call on the control loop.
     *
     * @param handler runs on another thread; an unknown or ambiguous argument yields a 404 instead
     */
    CompletionStage<Response> resolve(
            MeshStatus mesh,
            List<String> arguments,
            Function<List<PeerName>, CompletionStage<Response>> handler) {
        return search(mesh, places -> handler.apply(arguments.stream().map(places::find).toList()));
    }

    /** The same for a handler that searches by itself. */
    CompletionStage<Response> search(
            MeshStatus mesh, Function<Places, CompletionStage<Response>> handler) {
        List<NameEntry> names = dns.map(Nameserver::allTypes).orElse(List.of());
        String domain = dns.map(Nameserver::domain).orElse("");
        Optional<IpamStatus> addresses = ring.map(Supplier::get);
        List<DataplaneStatus.MacEntry> macs = dataplane.status().macs();
        Supplier<CompletionStage<Response>> search =
                () -> {
                    ContainerLocator containers =
                            new ContainerLocator(
                                    registry.snapshot().all(),
                                    names,
                                    domain,
                                    new PodLocator(addresses));
                    return handler.apply(
                            new Places(mesh, containers, macs, isHere, this::neighbourMac));
                };
        return CompletableFuture.supplyAsync(search, Threads.perJob("weaved-place"))
                .thenCompose(Function.identity());
    }

    /**
     * Searches the bridge's ARP and neighbour cache, which has the addresses that this host itself
     * has contacted. Empty if the address is not cached or the lookup fails.
     */
    private OptionalLong neighbourMac(InetAddress address) {
        try (Links links = new Links();
                Neighbours neighbours = new Neighbours()) {
            Optional<Link> link = links.byName(bridge);
            return link.isEmpty() ? OptionalLong.empty() : neighbours.macOf(link.get(), address);
        } catch (LinuxException refused) {
            return OptionalLong.empty();
        }
    }
}
