package weave.tools.dns;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordData;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Keeps the DNS names of local workloads in step with the registry: a container's qualified host
 * name, and the aliases of its interfaces.
 *
 * <p>A rename removes only names that were derived here, never one that a user added. Which are
 * which is stored, because a container may be renamed while the daemon is stopped. All names of an
 * address go with the address, and all names of a container with its end. The sets of names are
 * used on the control loop only.
 */
final class WorkloadNames implements WorkloadListener {
    private static final Logger LOG = System.getLogger("weaved.dns");
    private static final String DERIVED_KEY = "derived-names";
    private static final String MANUAL_KEY = "manual-names";
    private static final String SEPARATOR = "\t";

    private final PeerName self;
    private final Nameserver names;
    private final Executor loop;
    private final StateStore store;
    private final WorkloadRegistry registry;
    private final UnaryOperator<String> hostnameRule;

    /** The names that this run has derived. */
    private final Set<Name> derived = new HashSet<>();

    /** The names that the last run derived, until it is known whether they still apply. */
    private final Set<Name> inherited;

    /** The names that users added for containers; some may be derived as well. */
    private final Set<Name> manual;

    private boolean isSaving;
    private boolean isDirty;

    private record Name(String id, String hostname, RecordData address) {}

    /**
     * @param hostnameRule how the Docker proxy derives a host name from a container's name
     */
    WorkloadNames(
            PeerName self,
            Nameserver names,
            Executor loop,
            StateStore store,
            WorkloadRegistry registry,
            UnaryOperator<String> hostnameRule) {
        this.self = self;
        this.names = names;
        this.loop = loop;
        this.store = store;
        this.registry = registry;
        this.hostnameRule = hostnameRule;
        this.inherited = load(store, DERIVED_KEY);
        this.manual = load(store, MANUAL_KEY);
    }

    /** Notes a name that a user has added, so that no rename removes it. On the control loop. */
    void addedByUser(String id, String hostname, RecordData data) {
        if (Identity.isContainerId(id)
                && data.isAddress()
                && isOurs(hostname)
                && manual.add(new Name(id, DnsName.qualified(hostname), data))) {
            save();
        }
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        String id = after.or(() -> before).orElseThrow().id();
        Set<Name> wanted = after.map(this::namesOf).orElse(Set.of());
        Set<RecordData> named =
                addresses(
                        after.stream()
                                .flatMap(one -> one.interfaces().stream())
                                .flatMap(one -> one.named().stream()));
        boolean isDescribed = after.flatMap(Workload::container).isPresent() || !wanted.isEmpty();
        List<Cidr> lost = before.map(this::lostAddresses).orElse(List.of());
        loop.execute(() -> {
            for (RecordData address : addresses(lost.stream())) {
                // A user adds names for a CNI container under the runtime's id.
                Stream.of(id, before.orElseThrow().containerId())
                        .distinct()
                        .forEach(owner -> removeAddress(owner, address));
            }
            Predicate<Name> isSettled =
                    name -> isDescribed && name.id.equals(id) && named.contains(name.address);
            List<Name> settled = inherited.stream().filter(isSettled).toList();
            List<Name> earlier = derived.stream().filter(name -> name.id.equals(id)).toList();
            settled.forEach(inherited::remove);
            boolean isChanged = false;
            for (Name name : wanted) {
                if (derived.add(name)) {
                    names.add(name.hostname, id, name.address);
                    isChanged = true;
                }
            }
            for (Name name : Stream.concat(settled.stream(), earlier.stream()).toList()) {
                if (!wanted.contains(name)) {
                    removeDerived(name);
                    isChanged = true;
                }
            }
            if (isChanged) {
                save();
            }
        });
    }

    /** A discovered port that a service then reports changes its id, but keeps its addresses. */
    private List<Cidr> lostAddresses(Workload before) {
        boolean wasDiscovered = before.interfaces().getFirst().source() == Source.DISCOVERED;
        List<Cidr> held =
                registry.snapshot().local().stream()
                        .filter(one -> wasDiscovered || one.id().equals(before.id()))
                        .flatMap(one -> one.addresses().stream())
                        .toList();
        return before.addresses().stream().filter(cidr -> !held.contains(cidr)).toList();
    }

    private Set<Name> namesOf(Workload workload) {
        Optional<String> own =
                workload.container().map(this::hostname).filter(WorkloadNames::isName);
        Set<Name> all = new HashSet<>();
        for (Workload.Interface one : workload.interfaces()) {
            Stream<String> aliases =
                    one.aliases().stream()
                            .map(name -> name.contains(".") ? name : name + "." + names.domain())
                            .filter(this::isOurs);
            for (String name : Stream.concat(own.stream(), aliases).toList()) {
                for (RecordData address : addresses(one.named().stream())) {
                    all.add(new Name(workload.id(), DnsName.qualified(name), address));
                }
            }
        }
        return all;
    }

    /** Docker does not change the host name in a rename, so a derived one is derived again. */
    private String hostname(RuntimeContainer container) {
        return container.hasDerivedHostname() && !container.domainname().isEmpty()
                ? hostnameRule.apply(container.name()) + "." + container.domainname()
                : container.fullName();
    }

    private static boolean isName(String name) {
        return name.contains(".")
                && name.chars().noneMatch(Character::isISOControl)
                && DnsName.wire(name).isPresent();
    }

    private boolean isOurs(String name) {
        return isName(name) && DnsName.isWithin(names.domain(), DnsName.qualified(name));
    }

    private static Set<RecordData> addresses(Stream<Cidr> cidrs) {
        return cidrs.flatMap(cidr -> RecordData.address(cidr.address().getHostAddress()).stream())
                .collect(Collectors.toSet());
    }

    @Override
    public void containerEnded(String id) {
        loop.execute(() -> removeContainer(id));
    }

    /** Removes the names of containers that ended or lost addresses while events were missed. */
    @Override
    public void runtimeSynchronized() {
        try {
            Set<String> ids = CompletableFuture.supplyAsync(this::namedContainers, loop).get();
            Set<String> withProcesses = ids.isEmpty() ? Set.of() : Identity.runningContainers();
            ids.forEach(id -> settle(id, withProcesses.contains(id)));
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug);
        }
    }

    private Set<String> namedContainers() {
        Stream<String> registered =
                names.allTypes().stream()
                        .filter(entry -> entry.isLive() && entry.origin().equals(self))
                        .map(NameEntry::containerId);
        Stream<String> stored = Stream.concat(inherited.stream(), manual.stream()).map(Name::id);
        return Stream.concat(registered, stored)
                .filter(Identity::isContainerId)
                .collect(Collectors.toSet());
    }

    /**
     * @param hasProcess whether the kernel shows it running; it may belong to another runtime
     */
    private void settle(String id, boolean hasProcess) {
        Optional<RuntimeContainer> container;
        try {
            container = registry.container(id).filter(RuntimeContainer::isRunning);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "the names of {0} stay: {1}", id, e.getMessage());
            return;
        }
        Stream<Cidr> listed =
                container.stream()
                        .flatMap(one -> one.endpoints().stream())
                        .flatMap(endpoint -> endpoint.addresses().stream());
        Set<RecordData> held = addresses(listed);
        loop.execute(() -> {
            Optional<Workload> attached = registry.snapshot().local(id);
            boolean isAttached =
                    registry.snapshot().local().stream()
                            .anyMatch(one -> one.containerId().equals(id));
            if (!isAttached && container.isEmpty() && !hasProcess) {
                removeContainer(id);
                return;
            }
            Set<RecordData> own = addresses(attached.stream().flatMap(w -> w.addresses().stream()));
            inherited.stream()
                    .filter(name -> name.id.equals(id))
                    .map(Name::address)
                    .filter(address -> !held.contains(address) && !own.contains(address))
                    .toList()
                    .forEach(address -> removeAddress(id, address));
        });
    }

    private void removeDerived(Name name) {
        derived.remove(name);
        if (!manual.contains(name)) {
            names.delete(
                    Optional.of(name.hostname), Optional.of(name.id), Optional.of(name.address));
        }
    }

    private void removeAddress(String id, RecordData address) {
        names.delete(Optional.empty(), Optional.of(id), Optional.of(address));
        forget(name -> name.id.equals(id) && name.address.equals(address));
    }

    private void removeContainer(String id) {
        names.containerDied(id);
        forget(name -> name.id.equals(id));
    }

    private void forget(Predicate<Name> gone) {
        boolean isChanged = derived.removeIf(gone);
        isChanged |= inherited.removeIf(gone);
        isChanged |= manual.removeIf(gone);
        if (isChanged) {
            save();
        }
    }

    /** One write is in progress at a time; the next one takes all changes made meanwhile. */
    private void save() {
        isDirty = isSaving;
        if (isSaving) {
            return;
        }
        isSaving = true;
        Map<String, byte[]> values =
                Map.of(
                        DERIVED_KEY,
                        encode(Stream.concat(derived.stream(), inherited.stream())),
                        MANUAL_KEY,
                        encode(manual.stream()));
        store.putAllApart("weaved-derived-names", () -> values, loop, this::saved);
    }

    private void saved(String failure) {
        isSaving = false;
        if (failure != null) {
            // The state service reports an unwritable disk.
            LOG.log(Level.DEBUG, "cannot store the derived names: {0}", failure);
        }
        if (isDirty) {
            save();
        }
    }

    /** One line for each name: the container's id, the name and the address, between tabs. */
    private static byte[] encode(Stream<Name> all) {
        return all.map(name -> String.join(SEPARATOR, name.id, name.hostname, name.address.text()))
                .sorted()
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static Set<Name> load(StateStore store, String key) {
        Set<Name> all = new HashSet<>();
        String text = new String(store.get(key).orElse(new byte[0]), StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            String[] parts = line.split(SEPARATOR, -1);
            if (parts.length == 3) {
                RecordData.address(parts[2])
                        .ifPresent(address -> all.add(new Name(parts[0], parts[1], address)));
            }
        }
        return all;
    }
}
