package weave.tools.tune;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.uplink.DeviceGraph;
import weave.kernel.uplink.UplinkPath;
import weave.kernel.uplink.UplinkResolver;
import weave.linux.LinuxException;

/** Reads the uplinks of the calling thread's network namespace. A refusal yields no results. */
final class KernelUplinks implements HostAccess.Uplinks {
    @Override
    public List<UplinkPath> paths(InetAddress peer) {
        return query(
                (resolver, links) -> resolver.paths(peer, Optional.empty(), DeviceGraph.of(links)));
    }

    @Override
    public List<UplinkPath> defaultPaths() {
        return query((resolver, links) ->
                resolver.defaultRoutes(DeviceGraph.of(links)).stream()
                        .flatMap(List::stream)
                        .toList());
    }

    @Override
    public List<Link> nics(String device, Predicate<Link> isNic) {
        return query((_, links) ->
                links.byName(device)
                        .map(top -> DeviceGraph.of(links).nics(top, isNic))
                        .orElse(List.of()));
    }

    private static <T> List<T> query(BiFunction<UplinkResolver, Links, List<T>> query) {
        try (UplinkResolver resolver = new UplinkResolver();
                Links links = new Links()) {
            return query.apply(resolver, links);
        } catch (LinuxException _) {
            return List.of();
        }
    }
}
