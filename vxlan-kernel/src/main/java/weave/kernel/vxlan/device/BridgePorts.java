package weave.kernel.vxlan.device;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.endpoint.AttachedPrograms.Guard;
import weave.kernel.link.Fdb;
import weave.kernel.link.FdbChange;
import weave.kernel.link.FdbEntry;
import weave.kernel.link.Link;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.TcConstants;

/**
 * Tells the BPF programs what is on the bridge: each MAC address that the bridge knows gets an
 * entry in their maps. Each port of the bridge gets the program that sends frames past the bridge,
 * unless frames have to go by the bridge, or others have traffic control at the port. Used by one
 * thread.
 *
 * <p>The entries decide the path of both directions, so a port's program is attached before they
 * are written and detached afterwards. Entries are overwritten, never cleared first.
 */
public final class BridgePorts implements AutoCloseable {
    private final String bridge;
    private final String tap;
    private final PortHooks hooks;
    private final List<MacMirror> mirrors;
    private final Refusals refusals;
    private final PortControls controls;
    private final Fdb fdb = new Fdb();

    /** The names of the bridge's ports by index. */
    private final Map<Integer, String> served = new HashMap<>();

    /**
     * The indexes of the ports to which the program still has to be attached, or from which it
     * still has to be removed: the kernel may have refused it.
     */
    private final Set<Integer> pending = new HashSet<>();

    /** Of these, the ports that lose the program once their entries are written. */
    private final List<Link> leaving = new ArrayList<>();

    private volatile BypassMode wantedMode = BypassMode.OFF;
    private BypassMode mode = BypassMode.OFF;

    /** The index of the bridge; 0 while there is no bridge. */
    private int bridgeIndex;

    public BridgePorts(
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

    /** Sets the mode, which takes effect at the next look. May be called on any thread. */
    public void bypass(BypassMode wanted) {
        wantedMode = wanted;
    }

    /** Looks at everything anew: ports and MAC addresses. */
    public void look() {
        turn();
        refusals.attempt(
                "inspect the bridge",
                () -> {
                    serve(hooks.links().all());
                    programAll();
                });
        detachLeaving();
    }

    private void programAll() {
        List<FdbEntry> entries = fdb.entries().stream().filter(this::isOfInterest).toList();
        Set<Long> macs = entries.stream().map(FdbEntry::mac).collect(Collectors.toSet());
        mirrors.forEach(mirror -> mirror.retainAll(macs));
        entries.forEach(this::program);
    }

    private void programPorts(Set<Integer> ports) {
        if (!ports.isEmpty()) {
            fdb.entries().stream()
                    .filter(entry -> ports.contains(entry.linkIndex()))
                    .forEach(this::program);
        }
    }

    /**
     * Looks at the links: the bridge may have been made again, a port may have been added or
     * removed.
     */
    public void lookAtLinks() {
        boolean isTurned = turn();
        refusals.attempt(
                "list the interfaces",
                () -> {
                    int before = bridgeIndex;
                    Set<Integer> added = serve(hooks.links().all());
                    if (isTurned || before != bridgeIndex) {
                        programAll();
                    } else {
                        // The bridge may have reported an address before we knew of its port.
                        programPorts(added);
                    }
                });
        detachLeaving();
    }

    /**
     * Looks at the traffic control of a port, which somebody has changed.
     *
     * @param linkIndex the index of any link, or {@link TcConstants#TCM_IFINDEX_MAGIC_BLOCK} for
     *     all ports
     */
    public void lookAtControl(int linkIndex) {
        boolean isAll = linkIndex == TcConstants.TCM_IFINDEX_MAGIC_BLOCK;
        if (!isBypassing() || !isAll && !served.containsKey(linkIndex)) {
            return;
        }
        List<Integer> ports = isAll ? List.copyOf(served.keySet()) : List.of(linkIndex);
        refusals.attempt(
                "inspect the ports",
                () -> {
                    Surroundings surroundings = hooks.surroundings();
                    Set<Integer> changed = new HashSet<>();
                    for (int index : ports) {
                        hooks.links()
                                .byIndex(index)
                                .ifPresent(port ->
                                        attempt(port, () -> inspect(port, surroundings, changed)));
                    }
                    programPorts(changed);
                });
        detachLeaving();
    }

    private void inspect(Link port, Surroundings surroundings, Set<Integer> changed) {
        boolean isOther = controls.look(port, surroundings);
        if (isOther) {
            changed.add(port.index());
        }
        boolean isLost = needsProgram(port) && !isTap(port) && !hooks.isKept(port);
        if (isOther || isLost || pending.contains(port.index())) {
            serve(port, surroundings);
        }
    }

    /** Changes to the wanted mode. Returns whether it is new; then each port is served again. */
    private boolean turn() {
        BypassMode wanted = wantedMode;
        boolean isTurned = wanted != mode;
        if (isTurned) {
            mode = wanted;
            served.clear();
        }
        return isTurned;
    }

    private boolean isBypassing() {
        return mode != BypassMode.OFF;
    }

    /** Whether frames from a port may bypass the bridge. */
    private boolean needsProgram(Link port) {
        Guard guard = controls.guard(port.index());
        return switch (mode) {
            case OFF -> false;
            case ALL -> !controls.isForeign(port.index());
            case PER_CONNECTION ->
                    !controls.isForeign(port.index())
                            && (guard == Guard.TRACKING || guard == Guard.BY_ADDRESS);
            case BY_ADDRESS -> !controls.isForeign(port.index()) && guard == Guard.BY_ADDRESS;
        };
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
                attempt(
                        link,
                        () -> {
                            if (isBypassing()) {
                                controls.look(link, surroundings);
                            }
                            serve(link, surroundings);
                        });
            }
        }
        return added;
    }

    private void attempt(Link port, Runnable work) {
        refusals.attempt(
                service(served.getOrDefault(port.index(), port.name())),
                () -> {
                    try {
                        work.run();
                    } catch (LinuxException refused) {
                        // Containers end at any time; the next look forgets their ports.
                        if (refused.errno() != Errno.ENODEV) {
                            throw refused;
                        }
                    }
                });
    }

    /**
     * Attaches the program, or schedules its removal: a predecessor, or we ourselves, may have
     * attached one.
     */
    private void serve(Link port, Surroundings surroundings) {
        if (isTap(port)) {
            // Its program stays, and follows the entries for the addresses behind it.
            pending.remove(port.index());
            return;
        }
        pending.add(port.index());
        if (needsProgram(port)) {
            hooks.attach(port, surroundings);
            pending.remove(port.index());
        } else {
            leaving.add(port);
        }
    }

    private void detachLeaving() {
        List<Link> ports = List.copyOf(leaving);
        leaving.clear();
        for (Link port : ports) {
            attempt(
                    port,
                    () -> {
                        hooks.detach(port);
                        pending.remove(port.index());
                    });
        }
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
        controls.retainAll(isBypassing() ? indexes : List.of());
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
                ? isBypassing() && isKnown && !controls.isForeign(port.index())
                : !isBypassing() || isKnown;
    }

    /**
     * Returns how the programs deliver to a port, as a kind of {@link DatapathMaps}. Without a
     * port, they deliver to the bridge itself.
     */
    private int kind(Optional<Link> port) {
        if (port.isEmpty()) {
            return DatapathMaps.LOCAL_HOST;
        }
        if (!isBypassing()) {
            return DatapathMaps.LOCAL_BRIDGE;
        }
        int index = port.get().index();
        if (isTap(port.get())) {
            return DatapathMaps.BEHIND_TAP;
        }
        if (mode.isPerConnection()) {
            boolean isTracked = port.get().leadsToNamespace() && needsProgram(port.get());
            return isTracked ? DatapathMaps.LOCAL_TRACKED : DatapathMaps.LOCAL_BRIDGE;
        }
        if (!port.get().leadsToNamespace() || controls.isForeign(index)) {
            return DatapathMaps.LOCAL_PORT;
        }
        return controls.guard(index) == Guard.NONE
                ? DatapathMaps.LOCAL_PEER
                : DatapathMaps.LOCAL_GUARDED;
    }

    @Override
    public void close() {
        fdb.close();
    }
}
