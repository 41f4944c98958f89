package weave.tools.workload;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.kernel.link.Links;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.AttachedContainers.Attached;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Tracks which containers hold the addresses of each namespace that {@code weave attach} connected,
 * and reports their end to the pool and the registry. A port disappears with the last container of
 * its namespace. The attachments are stored, so that an end is also noticed after a restart.
 *
 * <p>Addresses belong to a namespace. The pool has all of them under one ident, the keeper's: that
 * is the first container in it. When it ends and others go on, the next one becomes the keeper.
 */
final class AttachmentTracker {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final StateStore store;
    private final AddressPool pool;
    private final WorkloadRegistry registry;

    /** The ids of the containers that have processes in a namespace, by its inode. */
    private final LongFunction<List<String>> containersIn;

    /** By the index of each one's port. */
    private final Map<Integer, PluggedNamespace> namespaces = new TreeMap<>();

    /** Who they are, for those who must not wait. */
    private volatile List<String> present = List.of();

    AttachmentTracker(StateStore store, AddressPool pool, WorkloadRegistry registry) {
        this(store, pool, registry, AttachedContainers::inNamespace);
    }

    AttachmentTracker(
            StateStore store,
            AddressPool pool,
            WorkloadRegistry registry,
            LongFunction<List<String>> containersIn) {
        this.store = store;
        this.pool = pool;
        this.registry = registry;
        this.containersIn = containersIn;
    }

    /**
     * As whom somebody is attached.
     *
     * @param ident to whom names are given, and whose end is waited for
     * @param keeper under whom the pool has the addresses
     */
    record Place(String ident, String keeper) {}

    /** Who is attached, in order; any thread may ask. */
    List<String> present() {
        return present;
    }

    /**
     * Finds out as whom a container is attached, or is going to be.
     *
     * @param port that of its namespace, if it has one
     */
    synchronized Place place(Container container, OptionalInt port) {
        String ident = container.ident();
        PluggedNamespace known = port.isPresent() ? namespaces.get(port.getAsInt()) : null;
        if (known != null) {
            boolean isElsewhere = !known.knows(ident) && isPlugged(ident);
            return new Place(isElsewhere ? known.keeper() : ident, known.keeper());
        }
        long inode = container.namespace().inode();
        Set<String> idents = new LinkedHashSet<>();
        if (Identity.isContainerId(ident)) {
            idents.addAll(containersIn.apply(inode));
        }
        idents.add(ident);
        idents.removeIf(this::isPlugged);
        String keeper = idents.isEmpty() ? Identity.ofNamespace(inode) : idents.iterator().next();
        return new Place(idents.contains(ident) ? ident : keeper, keeper);
    }

    /**
     * Whether somebody is in a namespace that is on the switch. Who is not there any more, perhaps
     * because it was started again, has left it.
     */
    private boolean isPlugged(String ident) {
        for (int port : portsOf(ident)) {
            if (isThere(port) && namespaces.get(port).isIn(ident, containersIn)) {
                return true;
            }
            leave(ident, port);
        }
        return false;
    }

    /** Somebody is there, by this port. */
    synchronized void attached(
            Place place, Container container, int port, Collection<Cidr> addresses) {
        long inode = container.namespace().inode();
        namespaces
                .computeIfAbsent(port, _ -> new PluggedNamespace(inode, place.keeper))
                .give(place.ident, container.pid(), addresses);
        pool.started(place.keeper);
        write();
    }

    /**
     * Somebody gives addresses up. The name of a namespace stands for all who are in it.
     *
     * @return those of them that nobody else behind this port was given
     */
    synchronized List<Cidr> giveUp(Place place, int port, Collection<Cidr> addresses) {
        PluggedNamespace namespace = namespaces.get(port);
        List<Cidr> free = new ArrayList<>(addresses);
        if (namespace == null) {
            return free;
        }
        boolean isEverybody = !namespace.knows(place.ident) && !Identity.isContainerId(place.ident);
        for (String member : List.copyOf(namespace.members())) {
            if (isEverybody || member.equals(place.ident)) {
                namespace.takeFrom(member, addresses);
            } else if (namespace.isIn(member, containersIn)) {
                free.removeAll(namespace.addressesOf(member));
            }
        }
        write();
        return free;
    }

    /** What somebody was given who is behind this port. */
    synchronized Set<Cidr> given(Place place, int port) {
        PluggedNamespace namespace = namespaces.get(port);
        return namespace == null ? Set.of() : namespace.addressesOf(place.ident);
    }

    /** Nobody behind this port has an address any more. */
    synchronized void detached(int port) {
        if (namespaces.remove(port) != null) {
            write();
        }
    }

    /** The stored attachments: until {@link #begin}, those of the last run. */
    synchronized AttachmentRecord record() {
        return AttachmentRecord.read(store);
    }

    /** The inode of the namespace behind a port, if it is known. */
    synchronized OptionalLong namespace(int port) {
        PluggedNamespace known = namespaces.get(port);
        return known == null ? OptionalLong.empty() : OptionalLong.of(known.inode());
    }

    /**
     * Begins with those who are there; of whom the last run knew and who are not, are gone. What is
     * in use in a namespace is filed under its keeper from now on.
     */
    synchronized void begin(Collection<Attached> seen) {
        AttachmentRecord last = AttachmentRecord.read(store);
        Readmission readmission = new Readmission(seen, last, pool);
        for (Attached attached : seen) {
            // Whoever was attached since the start is known better.
            if (!namespaces.containsKey(attached.port())) {
                namespaces.put(attached.port(), readmission.admit(attached));
            }
        }
        for (String ident : last.idents()) {
            if (portsOf(ident).isEmpty()) {
                ended(ident);
            }
        }
        write();
    }

    /** Who is behind a port, for names: each with the addresses it was given. */
    synchronized Map<String, Set<Cidr>> behind(int port) {
        PluggedNamespace namespace = namespaces.get(port);
        Map<String, Set<Cidr>> behind = new TreeMap<>();
        if (namespace != null) {
            namespace.members().forEach(ident -> behind.put(ident, namespace.addressesOf(ident)));
        }
        return behind;
    }

    /** Under whom the pool has the addresses of those behind a port that somebody has. */
    synchronized String keeper(int port) {
        return namespaces.get(port).keeper();
    }

    /** The indexes of everybody's ports. */
    synchronized List<Integer> ports() {
        return List.copyOf(namespaces.keySet());
    }

    synchronized void portGone(int port) {
        if (namespaces.containsKey(port)) {
            close(port);
        }
    }

    /** Somebody runs, perhaps again; whether attached is another matter. */
    synchronized void started(String ident) {
        pool.started(ident);
    }

    /** Somebody has ended, and may come back. */
    synchronized void ended(String ident) {
        if (end(ident)) {
            pool.died(ident);
        }
    }

    /** Somebody will never come back. */
    synchronized void destroyed(String ident) {
        if (end(ident)) {
            pool.destroyed(ident);
        }
    }

    /**
     * Looks who of those that have addresses does not run.
     *
     * @param running whether they run, of all containers that Docker has; there may be others than
     *     Docker's, which are known by their ports
     */
    synchronized void compare(Map<String, Boolean> running) {
        for (String ident : pool.containers()) {
            if (!Identity.isContainerId(ident) || running.getOrDefault(ident, false)) {
                continue;
            }
            List<Integer> ports = portsOf(ident);
            boolean isKnown = running.containsKey(ident);
            if (!isKnown && ports.stream().noneMatch(port -> isIn(ident, port))) {
                // The kernel takes its time to remove a namespace, and the port with it.
                destroyed(ident);
            } else if (ports.stream().anyMatch(AttachmentTracker::isThere)) {
                ports.forEach(port -> leaveToOthers(ident, port));
            } else if (isKnown) {
                ended(ident);
            } else {
                destroyed(ident);
            }
        }
    }

    private boolean isIn(String ident, int port) {
        return namespaces.get(port).isIn(ident, containersIn);
    }

    /** For one that is said not to run, while its namespace is there. */
    private void leaveToOthers(String ident, int port) {
        PluggedNamespace namespace = namespaces.get(port);
        if (!namespace.isIn(ident, containersIn)
                && !namespace.others(ident, containersIn).isEmpty()) {
            leave(ident, port);
            registry.ended(ident);
        }
    }

    /** Returns whether it is so: one that was started and attached again is told of late. */
    private boolean end(String ident) {
        List<Integer> ports = portsOf(ident);
        for (int port : ports) {
            long inode = namespaces.get(port).inode();
            if (isThere(port) && containersIn.apply(inode).contains(ident)) {
                return false;
            }
        }
        ports.forEach(port -> leave(ident, port));
        registry.ended(ident);
        return true;
    }

    /** Somebody is in a namespace no more; others may be. */
    private void leave(String ident, int port) {
        PluggedNamespace namespace = namespaces.get(port);
        List<String> others =
                isThere(port) ? namespace.others(ident, containersIn) : List.<String>of();
        if (others.isEmpty()) {
            close(port);
            return;
        }
        String before = namespace.keeper();
        namespace.remove(ident);
        if (before.equals(ident)) {
            String next =
                    others.stream()
                            .filter(other -> portsOf(other).stream().allMatch(own -> own == port))
                            .findFirst()
                            .orElseGet(() -> Identity.ofNamespace(namespace.inode()));
            pool.all(ident).forEach(cidr -> pool.handOver(ident, next, cidr));
            namespace.keeper(next);
        }
        registry.handOver(ident, namespace.keeper(), port);
        LOG.log(
                Level.INFO,
                "{0} is gone; its addresses stay with {1}",
                Identity.shown(ident),
                Identity.shown(namespace.keeper()));
        write();
    }

    /** Nobody is in a namespace any more. */
    private void close(int port) {
        PluggedNamespace namespace = namespaces.remove(port);
        HostEnds.remove(port);
        for (String ident : namespace.shown()) {
            registry.ended(ident);
            LOG.log(Level.INFO, Identity.shown(ident) + " is gone");
        }
        if (portsOf(namespace.keeper()).isEmpty()) {
            pool.died(namespace.keeper());
        }
        write();
    }

    private List<Integer> portsOf(String ident) {
        return namespaces.entrySet().stream()
                .filter(one -> one.getValue().knows(ident))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean isThere(int port) {
        try (Links links = new Links()) {
            return links.byIndex(port).isPresent();
        }
    }

    private void write() {
        present =
                namespaces.values().stream()
                        .flatMap(namespace -> namespace.shown().stream())
                        .distinct()
                        .sorted()
                        .toList();
        try {
            AttachmentRecord.write(store, namespaces.values());
        } catch (ClosedByInterruptException _) {
            // The daemon ends; the next one looks who is there.
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot store the list of attached containers: " + e.getMessage());
        }
    }
}
