package weave.kernel.vxlan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.kernel.link.Fdb;
import weave.kernel.link.FdbChange;
import weave.kernel.link.FdbEntry;
import weave.kernel.link.Link;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.TcConstants;

/**
 * Tells the BPF programs what is on the bridge: each MAC address that the bridge knows gets an
 * entry in their maps. Each port of the bridge gets the program that sends frames past the bridge,
 * unless frames have to go by the bridge, or others have traffic control at the port. Used by one
 * thread.
 */
final class BridgePorts implements AutoCloseable {
    private final String bridge;
    private final String tap;
    private final PortHooks hooks;
    private final List<MacMirror> mirrors;
    private final Refusals refusals;
    private final PortControls controls;
    private final Fdb fdb = new Fdb();

    /**
     * The names of the bridge's ports by index. They have the program if {@link #direct} and nobody
     * else has anything there, by {@link #controls}; else they have none.
     */
    private final Map<Integer, String> served = new HashMap<>();

    /**
     * The indexes of the ports to which the program still has to be attached, or from which it
     * still has to be removed: the kernel may have refused it.
     */
    private final Set<Integer> pending = new HashSet<>();

    /** Whether frames between containers and other hosts are to go past the bridge. */
    private volatile boolean directWanted;

    /** Whether frames go past the bridge now. */
    private boolean direct;

    /** The index of the bridge; 0 while there is no bridge. */
    private int bridgeIndex;

    BridgePorts(
            String bridge,
            String tap,
            PortHooks hooks,
            List<MacMirror> mirrors,
            Refusals refusals,
            PortControls controls) {
        this.bridge = bridge;
        this.tap = tap;
        this.hooks = hooks;
        this.mirrors = mirrors;
        this.refusals = refusals;
        this.controls = controls;
    }

    /**
     * Sets whether frames may go past the bridge. It takes effect at the next look. May be called
     * on any thread.
     */
    void bypass(boolean allowed) {
        directWanted = allowed;
    }

    /** Looks at everything anew: ports and MAC addresses. */
    void look() {
        turn();
        refusals.attempt(
                "inspect the bridge",
                () -> {
                    serve(hooks.links().all());
                    List<FdbEntry> entries = fdb.entries();
                    mirrors.forEach(MacMirror::removeAll);
                    entries.forEach(this::program);
                });
    }

    /**
     * Looks at the links: the bridge may have been made again, a port may have been added or
     * removed.
     */
    void lookAtLinks() {
        boolean isTurned = turn();
        refusals.attempt(
                "list the interfaces",
                () -> {
                    int before = bridgeIndex;
                    Set<Integer> added = serve(hooks.links().all());
                    boolean isOther = before != bridgeIndex;
                    if (isOther) {
                        mirrors.forEach(MacMirror::removeAll);
                    }
                    // The bridge may have reported a MAC address behind a port before we knew of
                    // the port.
                    if (!added.isEmpty() || isOther) {
                        fdb.entries().stream()
                                .filter(entry ->
                                        isTurned || isOther || added.contains(entry.linkIndex()))
                                .forEach(this::program);
                    }
                    // Entries that were not written anew are out of date.
                    if (isTurned && !direct) {
                        mirrors.forEach(MacMirror::removeDirect);
                    }
                });
    }

    /**
     * Looks at the traffic control of a port, which somebody has changed.
     *
     * @param linkIndex the index of any link, or {@link TcConstants#TCM_IFINDEX_MAGIC_BLOCK} for
     *     all ports
     */
    void lookAtControl(int linkIndex) {
        boolean isAll = linkIndex == TcConstants.TCM_IFINDEX_MAGIC_BLOCK;
        if (direct && (isAll || served.containsKey(linkIndex))) {
            List<Integer> ports = isAll ? List.copyOf(served.keySet()) : List.of(linkIndex);
            ports.forEach(index ->
                    refusals.attempt(
                            service(served.get(index)),
                            unlessGone(() ->
                                    hooks.links().byIndex(index).ifPresent(this::lookAtControl))));
        }
    }

    private void lookAtControl(Link port) {
        Surroundings surroundings = hooks.surroundings();
        boolean isOther = controls.look(port, surroundings);
        boolean isLost =
                !controls.isForeign(port.index()) && !isTap(port) && !hooks.isAttached(port);
        if (isOther || isLost || pending.contains(port.index())) {
            serve(port, surroundings);
        }
        if (isOther) {
            fdb.entries().stream()
                    .filter(entry -> entry.linkIndex() == port.index())
                    .forEach(this::program);
        }
    }

    /**
     * Changes over to the way that is wanted. Returns whether it is another one than before; then
     * each port has to be served anew.
     */
    private boolean turn() {
        boolean wanted = directWanted;
        boolean isTurned = wanted != direct;
        if (isTurned) {
            direct = wanted;
            served.clear();
        }
        return isTurned;
    }

    /** Brings the ports up to date. Returns the indexes of new ones. */
    private Set<Integer> serve(List<Link> all) {
        bridgeIndex =
                all.stream()
                        .filter(link -> link.name().equals(bridge))
                        .mapToInt(Link::index)
                        .findFirst()
                        .orElse(0);
        List<Link> present = new ArrayList<>();
        if (bridgeIndex != 0) {
            all.stream().filter(this::isContainerPort).forEach(present::add);
        }
        if (!present.isEmpty()) {
            // Without containers nothing is bypassed, and nothing has to be watched.
            all.stream().filter(link -> isOnBridge(link) && isTap(link)).forEach(present::add);
        }
        forgetAllBut(present);
        Set<Integer> added = new HashSet<>();
        for (Link link : present) {
            if (served.putIfAbsent(link.index(), link.name()) == null) {
                added.add(link.index());
            }
        }
        pending.addAll(added);
        if (pending.isEmpty()) {
            return added;
        }
        Surroundings surroundings = hooks.surroundings();
        for (Link link : present) {
            if (pending.contains(link.index())) {
                refusals.attempt(
                        service(served.get(link.index())),
                        unlessGone(() -> {
                            if (direct) {
                                controls.look(link, surroundings);
                            }
                            serve(link, surroundings);
                        }));
            }
        }
        return added;
    }

    /** Containers end at any time; the next look forgets their ports. */
    private static Runnable unlessGone(Runnable service) {
        return () -> {
            try {
                service.run();
            } catch (LinuxException refused) {
                if (refused.errno() != Errno.ENODEV) {
                    throw refused;
                }
            }
        };
    }

    /**
     * Attaches the program or removes it. Removing is needed, too: a predecessor, or we ourselves,
     * may have attached one.
     */
    private void serve(Link port, Surroundings surroundings) {
        if (isTap(port)) {
            // Its program stays, and follows the entries for the addresses behind it.
            pending.remove(port.index());
            return;
        }
        pending.add(port.index());
        if (direct && !controls.isForeign(port.index())) {
            hooks.attach(port, surroundings);
        } else {
            hooks.detach(port);
        }
        pending.remove(port.index());
    }

    private boolean isContainerPort(Link link) {
        return isOnBridge(link) && !isTap(link) && !Devices.isStandIn(link);
    }

    private boolean isOnBridge(Link link) {
        return link.masterIndex() == bridgeIndex;
    }

    private boolean isTap(Link link) {
        return link.name().equals(tap);
    }

    private void forgetAllBut(List<Link> present) {
        List<Integer> indexes = present.stream().map(Link::index).toList();
        pending.retainAll(indexes);
        controls.retainAll(direct ? indexes : List.of());
        served.entrySet()
                .removeIf(port -> {
                    boolean isGone = !indexes.contains(port.getKey());
                    if (isGone) {
                        refusals.forget(service(port.getValue()));
                    }
                    return isGone;
                });
    }

    private static String service(String port) {
        return "serve " + port;
    }

    /** Follows a bridge that has learned or forgotten a MAC address. */
    void follow(FdbChange change) {
        FdbEntry entry = change.entry();
        if (!change.isGone()) {
            program(entry);
        } else if (isOfInterest(entry)) {
            remove(entry);
        }
    }

    private boolean isOfInterest(FdbEntry entry) {
        boolean isPortsOwn = entry.isPermanent() && entry.linkIndex() != bridgeIndex;
        return bridgeIndex != 0 && entry.bridgeIndex() == bridgeIndex && !isPortsOwn;
    }

    private void program(FdbEntry entry) {
        if (!isOfInterest(entry)) {
            return;
        }
        int index = entry.linkIndex();
        boolean isBridges = index == bridgeIndex;
        Optional<Link> port = isBridges ? Optional.empty() : hooks.links().byIndex(index);
        if (isBridges || port.filter(this::isServed).isPresent()) {
            int kind = kind(port);
            refusals.attempt(
                    "program MACs",
                    () -> mirrors.forEach(mirror -> mirror.put(entry.mac(), kind, index)));
        } else {
            remove(entry);
        }
    }

    private void remove(FdbEntry entry) {
        mirrors.forEach(mirror -> mirror.remove(entry.mac()));
    }

    /** Whether the addresses behind a port get entries. Those behind the TAP do for its bypass. */
    private boolean isServed(Link port) {
        boolean isKnown = served.containsKey(port.index());
        return isTap(port)
                ? direct && isKnown && !controls.isForeign(port.index())
                : !direct || isKnown;
    }

    /**
     * Returns how the programs deliver to a port, as a kind of {@link DatapathMaps}. Without a
     * port, they deliver to the bridge itself.
     */
    private int kind(Optional<Link> port) {
        if (port.isEmpty() || !direct) {
            return DatapathMaps.LOCAL_BRIDGE;
        }
        int index = port.get().index();
        if (isTap(port.get())) {
            return TapBypass.BEHIND_TAP;
        }
        if (port.get().peerNamespaceId() < 0 || controls.isForeign(index)) {
            return DatapathMaps.LOCAL_PORT;
        }
        return controls.isGuarded(index) ? DatapathMaps.LOCAL_GUARDED : DatapathMaps.LOCAL_PEER;
    }

    @Override
    public void close() {
        fdb.close();
    }
}
