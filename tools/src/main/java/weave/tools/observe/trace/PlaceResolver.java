package weave.tools.observe.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
import weave.tools.support.http.Response;
import weave.tools.workload.WorkloadRegistry;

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
        List<NameEntry> names = dns.map(Nameserver::unordered).orElse(List.of());
        String domain = dns.map(Nameserver::domain).orElse("");
        Optional<IpamStatus> addresses = ring.map(Supplier::get);
        List<DataplaneStatus.MacEntry> macs = dataplane.status().macs();
        Supplier<Places> places =
                () ->
                        new Places(
                                mesh,
                                new ContainerLocator(
                                        registry.snapshot().all(),
                                        names,
                                        domain,
                                        new PodLocator(addresses)),
                                macs,
                                isHere,
                                address -> BridgeNeighbours.macOf(bridge, address));
        return CompletableFuture.supplyAsync(
                        () -> respond(places.get(), arguments, handler), Thread::startVirtualThread)
                .thenCompose(Function.identity());
    }

    private static CompletionStage<Response> respond(
            Places places,
            List<String> arguments,
            Function<List<PeerName>, CompletionStage<Response>> handler) {
        List<PeerName> peers = new ArrayList<>();
        try {
            for (String argument : arguments) {
                peers.add(places.find(argument));
            }
        } catch (UnknownPlaceException e) {
            return CompletableFuture.completedStage(
                    Response.refusal(Response.NOT_FOUND, e.getMessage()));
        }
        return handler.apply(peers);
    }
}
