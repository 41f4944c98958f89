package weave.tools.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.namespace.Traffic;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Lists the attached interfaces for {@code weave ps} and the container metrics. Names come from the
 * registry, and each port's current state from the kernel: it includes addresses that a container
 * has configured itself, and ports whose registration is waiting for an unresponsive runtime.
 * Addresses that a container has moved to a guest come from the registry too. Thread-safe; all
 * methods block.
 *
 * @param bridge its name
 */
public record LocalInterfaces(String bridge, WorkloadRegistry registry, ContainerFinder finder) {
    /**
     * @param owner a pod's name, the short id of the namespace's first container, or the
     *     namespace's name; {@link AddressPool#EXPOSE} for the host
     * @param namespace its inode; 0 for the host
     * @param name of the interface in that namespace
     * @param mac 48 bits
     */
    public record Entry(
            String owner,
            long namespace,
            String name,
            long mac,
            List<Cidr> addresses,
            Traffic traffic) {}

    /**
     * The bridge, and then the interfaces of containers.
     *
     * @param wanted these containers only; none means all
     * @throws AttachException if one of them cannot be found, or the kernel refuses
     */
    List<Entry> list(List<String> wanted) {
        List<Entry> all = new ArrayList<>();
        host().ifPresent(all::add);
        all.addAll(containers());
        Set<Long> namespaces = new HashSet<>();
        for (String name : wanted) {
            List<Entry> named = all.stream().filter(one -> one.owner.equals(name)).toList();
            named.forEach(one -> namespaces.add(one.namespace));
            if (named.isEmpty() && !name.equals(AddressPool.EXPOSE)) {
                namespaces.add(namespace(name));
            }
        }
        return all.stream()
                .filter(one -> wanted.isEmpty() || namespaces.contains(one.namespace))
                .toList();
    }

    /**
     * @throws AttachException if the kernel refuses
     */
    List<Entry> containers() {
        try {
            Map<Integer, String> names = new HashMap<>();
            Map<Integer, List<Cidr>> given = new HashMap<>();
            for (Workload one : registry.snapshot().local()) {
                for (Workload.Interface own : one.interfaces()) {
                    names.put(own.port(), cniName(one, own.source()));
                    given.computeIfAbsent(own.port(), _ -> new ArrayList<>())
                            .addAll(own.addresses());
                }
            }
            return new AttachedContainers(bridge)
                    .list().stream()
                            .map(found ->
                                    found.withMoved(given.getOrDefault(found.port(), List.of())))
                            .map(found -> entry(names.getOrDefault(found.port(), ""), found))
                            .toList();
        } catch (LinuxException refused) {
            throw failed(refused);
        }
    }

    /** Empty for other containers, which scripts expect to be listed by id. */
    private static String cniName(Workload one, Source source) {
        boolean isNamed = one.isPod() || (source == Source.CNI && !one.name().isEmpty());
        return isNamed ? one.displayName() : "";
    }

    private static Entry entry(String cniName, AttachedContainers.Attached found) {
        return new Entry(
                Identity.shown(cniName.isEmpty() ? found.ident() : cniName),
                found.inode(),
                found.name(),
                found.mac(),
                found.addresses(),
                found.traffic());
    }

    /** Whether the text is an address of a listed interface, or denotes its namespace. */
    boolean isHere(String place) {
        try {
            List<Entry> all = list(List.of());
            if (all.stream()
                    .flatMap(one -> one.addresses.stream())
                    .anyMatch(address -> address.addressText().equals(place))) {
                return true;
            }
            long namespace = namespace(place);
            return all.stream().anyMatch(one -> one.namespace == namespace);
        } catch (AttachException unknown) {
            return false;
        }
    }

    private long namespace(String name) {
        try (Container container = finder.find(name)) {
            return container.namespace().inode();
        }
    }

    private Optional<Entry> host() {
        try (Links links = new Links()) {
            List<Cidr> own = ContainerInterface.of(bridge);
            return links.byName(bridge)
                    .map(link ->
                            new Entry(
                                    AddressPool.EXPOSE, 0, bridge, link.mac(), own, Traffic.NONE));
        } catch (LinuxException refused) {
            throw failed(refused);
        }
    }

    private static AttachException failed(LinuxException refused) {
        return new AttachException(
                Kind.FAILED, "cannot list containers: " + refused.getMessage(), refused);
    }
}
