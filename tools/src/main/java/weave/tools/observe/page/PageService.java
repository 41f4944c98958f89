package weave.tools.observe.page;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import weave.core.policy.Workload;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.dns.Nameserver;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.support.Version;
import weave.tools.support.http.Routes;
import weave.tools.workload.AddressPool;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.Exposed;
import weave.tools.workload.RuntimeContainer;

/** The live page: gathers what the daemon's parts know. */
public final class PageService implements Service, ContainerListener {
    private final MeshRouter mesh;
    private final NettyControlLoop loop;
    private final Sources sources;
    private final LivePage page;

    /** Who is here, by their idents. */
    private final Map<String, Here> here = new HashMap<>();

    /**
     * Who knows what the page shows. All but the exposed addresses are asked on the control loop.
     *
     * @param isReady whether the start is complete
     * @param findings the daemon's list
     * @param cluster whom network policies speak of
     * @param links what hosts tell of their connections
     * @param exposed the host's own addresses
     */
    public record Sources(
            BooleanSupplier isReady,
            Supplier<List<FindingReport>> findings,
            Optional<ContainerDirectory> directory,
            Optional<Nameserver> names,
            Optional<Supplier<IpamStatus>> addresses,
            Optional<Supplier<Collection<Workload>>> cluster,
            Optional<LinksService> links,
            Supplier<List<Exposed>> exposed) {}

    /** A container of this host. */
    private static final class Here {
        private final Set<Cidr> addresses = new LinkedHashSet<>();
        private String who = "";
    }

    /**
     * Makes it.
     *
     * @param range the allocation range; empty without IPAM
     * @param domain the DNS domain; empty with {@code --no-dns}
     * @return empty if nobody may look at it
     */
    public static Optional<PageService> of(
            NodeConfig config,
            Optional<Cidr> range,
            Optional<String> domain,
            MeshRouter mesh,
            NettyControlLoop loop,
            Sources sources) {
        boolean isServed =
                config.page().isAt(config.httpAddress())
                        || config.page().isAt(config.statusAddress());
        DaemonInfo about =
                new DaemonInfo(
                        Version.current(),
                        range.map(Cidr::toString).orElse(""),
                        domain.orElse(""),
                        config.bridge(),
                        System.currentTimeMillis());
        return isServed
                ? Optional.of(new PageService(about, mesh, loop, sources))
                : Optional.empty();
    }

    private PageService(DaemonInfo about, MeshRouter mesh, NettyControlLoop loop, Sources sources) {
        this.mesh = mesh;
        this.loop = loop;
        this.sources = sources;
        this.page = new LivePage(this::known, about);
    }

    @Override
    public String name() {
        return "page";
    }

    @Override
    public void begin() {
        page.begin();
    }

    @Override
    public void addPages(Routes routes) {
        page.addTo(routes);
    }

    private CompletionStage<DaemonSnapshot> known(Optional<Set<String>> looks) {
        return CompletableFuture.supplyAsync(
                () ->
                        new DaemonSnapshot(
                                System.currentTimeMillis(),
                                sources.isReady().getAsBoolean(),
                                hosts(mesh),
                                mesh.ownStatus(),
                                sources.links().map(links -> links.reports(looks)).orElse(Map.of()),
                                sources.findings().get(),
                                sources.addresses().map(Supplier::get),
                                looks.isPresent() ? Optional.of(stock()) : Optional.empty()),
                loop);
    }

    /** Without those of whom nothing is known but that somebody has a connection to them. */
    private static List<DaemonSnapshot.Host> hosts(MeshRouter mesh) {
        return mesh.peers().all().stream()
                .filter(peer -> peer.uid() != 0)
                .map(peer -> new DaemonSnapshot.Host(peer.name(), peer.nickName(), peer.connections()))
                .toList();
    }

    private DaemonSnapshot.Inventory stock() {
        return new DaemonSnapshot.Inventory(
                sources.directory().map(ContainerDirectory::byHost).orElse(Map.of()),
                residents(),
                sources.names().map(Nameserver::unordered).orElse(List.of()),
                sources.cluster().map(Supplier::get).orElse(List.of()));
    }

    private List<DaemonSnapshot.Resident> residents() {
        List<DaemonSnapshot.Resident> all = new ArrayList<>();
        List<String> own = sources.exposed().get().stream().map(one -> text(one.cidr())).toList();
        if (!own.isEmpty()) {
            all.add(new DaemonSnapshot.Resident(AddressPool.EXPOSE, "", own, true));
        }
        synchronized (here) {
            here.forEach((ident, one) ->
                    all.add(
                            new DaemonSnapshot.Resident(
                                    ident,
                                    one.who,
                                    one.addresses.stream().map(PageService::text).toList(),
                                    false)));
        }
        return all;
    }

    private static String text(Cidr cidr) {
        return NetUtil.toAddressString(cidr.address());
    }

    @Override
    public Optional<ContainerListener> containers() {
        return Optional.of(this);
    }

    @Override
    public void attached(Arrival arrival) {
        synchronized (here) {
            Here one = here.computeIfAbsent(arrival.ident(), _ -> new Here());
            one.addresses.addAll(arrival.addresses());
            String who =
                    arrival.who().isEmpty()
                            ? arrival.docker().map(RuntimeContainer::name).orElse("")
                            : arrival.who();
            one.who = who.isEmpty() ? one.who : who;
        }
    }

    @Override
    public void detached(String ident, List<Cidr> addresses) {
        synchronized (here) {
            Here one = here.get(ident);
            if (one != null && one.addresses.removeAll(addresses) && one.addresses.isEmpty()) {
                here.remove(ident);
            }
        }
    }

    @Override
    public void ended(String ident) {
        synchronized (here) {
            here.remove(ident);
        }
    }

    @Override
    public void close() {
        page.close();
    }
}
