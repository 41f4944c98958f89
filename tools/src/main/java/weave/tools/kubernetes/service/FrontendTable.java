package weave.tools.kubernetes.service;

import static weave.tools.kubernetes.service.OverlayBindings.UNKNOWN_MAC;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.core.policy.Service.State;
import weave.kernel.endpoint.maps.Frontend;
import weave.tools.kubernetes.cluster.ClusterService;
import weave.tools.kubernetes.cluster.ClusterService.Target;
import weave.tools.kubernetes.cluster.ServiceFrontend;

/**
 * Derives the frontends for the endpoint programs from the cluster's services. It keeps each
 * service's result, and computes it again only when the service or the node's conditions change.
 *
 * <p>A ClusterIP that is not translated still lists its endpoints, because a translated UDP flow
 * ends when its backend no longer serves. Not thread-safe.
 */
final class FrontendTable {
    private Map<String, Entry> entries = Map.of();
    private Conditions conditions =
            new Conditions(false, Optional.empty(), OverlayBindings.NONE, HostAddresses.NONE);

    /**
     * The state of this node.
     *
     * @param mayTranslate false to leave all new connections to kube-proxy
     * @param selector empty while it is unknown which node this is
     */
    record Conditions(
            boolean mayTranslate,
            Optional<BackendSelector> selector,
            OverlayBindings bindings,
            HostAddresses addresses) {}

    /**
     * The table's content.
     *
     * @param frontends no two with the same address, protocol and port
     * @param translated the number of services with a translated frontend
     */
    record Content(List<Frontend> frontends, int services, int translated) {
        static final Content EMPTY = new Content(List.of(), 0, 0);
    }

    /**
     * The backends of a ClusterIP and port that the programs are able to translate.
     *
     * @param draining the other endpoints that serve, with which kube-proxy leaves UDP flows
     * @param isExact false if the targets are a superset of kube-proxy's
     */
    private record Selection(
            Key key, List<Target> targets, List<Target> draining, boolean isExact) {}

    /**
     * One service's result.
     *
     * @param selected a frontend for each selection
     * @param others the frontends that always belong to kube-proxy
     */
    private record Entry(
            ClusterService service,
            List<Selection> selections,
            List<Frontend> selected,
            List<Frontend> others) {}

    private record Key(AddressPrefix address, Protocol protocol, int port) {
        static Key of(Frontend frontend) {
            return new Key(frontend.address(), frontend.protocol(), frontend.port());
        }
    }

    /** Frontends that are unchanged since the previous call are the same objects. */
    Content update(List<ClusterService> services, Conditions now) {
        boolean isNodeSame =
                now.selector().equals(conditions.selector())
                        && now.addresses().equals(conditions.addresses());
        boolean isAllSame = now.equals(conditions);
        Map<String, Entry> updated = LinkedHashMap.newLinkedHashMap(services.size());
        for (ClusterService service : services) {
            String name = service.frontend().fullName();
            Entry before = entries.get(name);
            boolean isServiceSame = before != null && before.service().equals(service);
            List<Frontend> previous = before == null ? List.of() : before.selected();
            if (isServiceSame && isAllSame) {
                updated.put(name, before);
            } else if (isServiceSame && isNodeSame) {
                List<Frontend> selected = resolve(service, before.selections(), previous, now);
                updated.put(
                        name, new Entry(service, before.selections(), selected, before.others()));
            } else {
                List<Selection> selections = select(service, now.selector());
                List<Frontend> selected = resolve(service, selections, previous, now);
                List<Frontend> others = others(service.frontend(), now.addresses());
                updated.put(name, new Entry(service, selections, selected, others));
            }
        }
        entries = updated;
        conditions = now;
        return content();
    }

    /** Any service may claim any external IP, but that does not displace a ClusterIP. */
    private Content content() {
        Map<Key, Frontend> unique = LinkedHashMap.newLinkedHashMap(2 * entries.size());
        int translated = 0;
        for (Entry entry : entries.values()) {
            boolean isTranslated = false;
            for (Frontend frontend : entry.selected()) {
                unique.putIfAbsent(Key.of(frontend), frontend);
                isTranslated |= frontend.isTranslated();
            }
            translated += isTranslated ? 1 : 0;
        }
        for (Entry entry : entries.values()) {
            entry.others().forEach(frontend -> unique.putIfAbsent(Key.of(frontend), frontend));
        }
        return new Content(List.copyOf(unique.values()), entries.size(), translated);
    }

    private static boolean isSupported(ServiceFrontend.Port port) {
        return port.protocol() != Protocol.SCTP;
    }

    private static List<Selection> select(ClusterService service, Optional<BackendSelector> node) {
        List<Selection> selections = new ArrayList<>();
        boolean isLocal = service.frontend().isInternalLocal();
        for (AddressPrefix address : service.frontend().clusterIps()) {
            for (ServiceFrontend.Port port : service.frontend().ports()) {
                if (isSupported(port)) {
                    Key key = new Key(address, port.protocol(), port.port());
                    selections.add(
                            select(key, service.targets(port, address.isIpv4()), isLocal, node));
                }
            }
        }
        return selections;
    }

    private static Selection select(
            Key key, List<Target> all, boolean isLocal, Optional<BackendSelector> node) {
        List<Target> serving = BackendSelector.where(all, one -> one.state() != State.UNREADY);
        if (node.isEmpty() && BackendSelector.dependsOnNode(all, isLocal)) {
            return new Selection(key, serving, List.of(), false);
        }
        List<Target> selected = node.orElse(new BackendSelector("", "")).select(all, isLocal);
        Set<Target> chosen = new HashSet<>(key.protocol() == Protocol.UDP ? selected : serving);
        List<Target> draining = serving.stream().filter(one -> !chosen.contains(one)).toList();
        return new Selection(key, selected, draining, true);
    }

    private static List<Frontend> resolve(
            ClusterService service,
            List<Selection> selections,
            List<Frontend> previous,
            Conditions now) {
        boolean isEligible =
                now.mayTranslate()
                        && !service.frontend().hasAffinity()
                        && !service.frontend().hasOtherProxy();
        Map<Key, Frontend> earlier = new HashMap<>();
        previous.forEach(frontend -> earlier.put(Key.of(frontend), frontend));
        List<Frontend> frontends = new ArrayList<>(selections.size());
        for (Selection selection : selections) {
            Optional<Frontend> before = Optional.ofNullable(earlier.get(selection.key()));
            Frontend after = frontend(selection, isEligible, now);
            frontends.add(before.filter(after::equals).orElse(after));
        }
        return frontends;
    }

    private static Frontend frontend(Selection selection, boolean isEligible, Conditions now) {
        List<Frontend.Backend> backends = new ArrayList<>(selection.targets().size());
        boolean areMacsKnown = true;
        for (Target target : selection.targets()) {
            long mac = now.bindings().macOf(target.endpoint());
            areMacsKnown &= mac != UNKNOWN_MAC;
            backends.add(new Frontend.Backend(target.endpoint().address(), target.port(), mac));
        }
        List<Frontend.Backend> draining =
                selection.draining().stream()
                        .map(one ->
                                new Frontend.Backend(
                                        one.endpoint().address(), one.port(), UNKNOWN_MAC))
                        .toList();
        Key key = selection.key();
        boolean isTranslated =
                isEligible
                        && selection.isExact()
                        && areMacsKnown
                        && !backends.isEmpty()
                        && !now.addresses().all().contains(key.address());
        return new Frontend(
                key.address(),
                key.protocol(),
                key.port(),
                List.copyOf(backends),
                draining,
                isTranslated);
    }

    private static List<Frontend> others(ServiceFrontend service, HostAddresses host) {
        List<Frontend> frontends = new ArrayList<>();
        for (ServiceFrontend.Port port : service.ports()) {
            for (AddressPrefix address : service.clusterIps()) {
                if (!isSupported(port)) {
                    frontends.add(untranslated(address, port.protocol(), port.port()));
                }
            }
            for (AddressPrefix address : service.externalIps()) {
                frontends.add(untranslated(address, port.protocol(), port.port()));
            }
            if (port.nodePort() != 0) {
                for (AddressPrefix address : host.withNodePorts()) {
                    frontends.add(untranslated(address, port.protocol(), port.nodePort()));
                }
            }
        }
        return frontends;
    }

    /** A frontend without backends. */
    static Frontend untranslated(AddressPrefix address, Protocol protocol, int port) {
        return new Frontend(address, protocol, port, List.of(), false);
    }
}
