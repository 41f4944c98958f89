package weave.kernel.vxlan.maps;

import static weave.linux.bpf.BpfConstants.BPF_F_MMAPABLE;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_ARRAY;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_HASH;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_PERCPU_ARRAY;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import weave.core.bulk.BulkTable;
import weave.kernel.endpoint.maps.Clock;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfMapDescription;

/**
 * The maps by which user space tells the BPF programs what they have to know. They live as long as
 * a program that uses them is attached, and so outlive the process. All numbers are in the host's
 * byte order. The settings are those of this host.
 *
 * <pre>
 *   settings    [0]           | short id (4) | upcall TAP (4) | bridge's TAP (4) | plain port (4) |
 *   macs        {MAC}         | kind (4) | interface or short id (4) | order (4) | seconds (4) |
 *   peers       [short id]    | flags, 0 if unknown (4) | index of the next hop, or 0 (4) |
 *   neighbours  [0]           | 0 (8) | port of the stand-in (4) | 0 (28) |
 *               [index]       | IPv4 (4) | mark (4) | vxlan device (4) | carries (4) |
 *                             | link or 0 (4) | own IPv4 (4) | next hop's (4) | port, limit (4) |
 *                             | frame length max (4) | sum of the constant IPv4 header (4) |
 *   traffic     [short id]    | sent: frames (8) | bytes (8) | received: frames (8) | bytes (8) |
 *   ipv6        [index]       | neighbour's IPv6 address (16) | own (16) | in network order
 *   senders     {IPv6}        | 0 (4) | for each neighbour's address in that map
 *   lost        [short id]    see {@link LostEntries}
 *   dscp        [0]           see {@code OuterClass}
 *   flood       [0]           see {@link FloodEntry}
 *   host        [0]           | peer name (8) | state in probe responses (4) | password (4) |
 *   probes      [short id]    | token (4) | state (4) | peer name (8) | of the last response
 *   trial       [0]           a neighbour's entry, for the probe that tries its other path
 *   probed      [short id]    | index of this neighbour, or 0 (4) |
 *   counts      [index]       | frames sent (8) |
 *               [short id]                      | frames received (8) | their bytes (8) |
 *   lease       [0]           | when the {@code BypassLease} expires (4) |
 *   big_vxlan   [0]           | 1 if VXLAN carries {@code BigPackets} (4) |
 *   big_traffic [0]           as traffic, for those packets
 *   bulk        [0]           see {@link BulkTable}; mapped into the process
 *   admitted    {IP address}  | in plaintext, or in ESP (4) | with a password; IPv4 is mapped
 * </pre>
 *
 * A MAC address as a key is its six bytes, followed by two zero bytes. Each processor counts
 * traffic for itself. The last twelve maps are not adopted: each process creates its own.
 */
public final class DatapathMaps implements AutoCloseable {
    public static final int SELF = 0;
    public static final int UPCALL_DEVICE = 4;
    public static final int BRIDGE_DEVICE = 8;

    /** Offset of the plain device's UDP port, which is 0 if there is no such device. */
    public static final int PLAIN_PORT = 12;

    static final int SETTINGS_LENGTH = 16;

    public static final int MAC_LENGTH = 8;
    public static final int MAC_KIND = 0;
    public static final int MAC_TARGET = 4;

    /** In the place of the seconds, which only remote entries have; see {@link #LOCAL_TRACKED}. */
    public static final int MAC_IS_TRACKED = 12;

    /** In the same place; see {@link #LOCAL_HOST}. */
    public static final int MAC_IS_HOSTS = 12;

    /** When a remote entry was written, in seconds of the monotonic clock. */
    public static final int MAC_SECONDS = 12;

    public static final int MAC_ENTRY_LENGTH = 16;

    /** Kind of a MAC address at another peer. The entry's target is the short id of that peer. */
    public static final int REMOTE = 1;

    public static final int DSCP_LENGTH = 12;

    /**
     * Kind of a MAC address in a container. The entry's target is the index of the host's end of
     * its veth.
     */
    public static final int LOCAL_PEER = 2;

    /**
     * Kind of a MAC address behind an interface of the host. The entry's target is the index of
     * that interface.
     */
    public static final int LOCAL_PORT = 3;

    /** Kind of a MAC address that is reached through the bridge. */
    public static final int LOCAL_BRIDGE = 4;

    /**
     * Kind of a MAC address in a container whose port network policy guards. The entry's target is
     * the index of that port.
     */
    public static final int LOCAL_GUARDED = 5;

    /** The kind of an address that the bridge has learned on the TAP, which is its target. */
    public static final int BEHIND_TAP = 6;

    /**
     * Like {@link #LOCAL_GUARDED}, in {@code BypassMode.PER_CONNECTION}. The map stores it as that
     * kind with {@link #MAC_IS_TRACKED} set: the programs of an earlier release, which adopts the
     * map after a rollback, would deliver an unknown kind past network policy.
     */
    public static final int LOCAL_TRACKED = 7;

    /**
     * Kind of the bridge's own address, which no frame moves. The map stores it as {@link
     * #LOCAL_BRIDGE} with {@link #MAC_IS_HOSTS} set.
     */
    public static final int LOCAL_HOST = 8;

    public static final int PEER_KNOWN = 0;
    public static final int PEER_NEXT_HOP = 4;
    public static final int PEER_LENGTH = 8;

    /** Flag at {@link #PEER_KNOWN}: frames of this peer are accepted. */
    static final int KNOWN = 1;

    /** Flag at {@link #PEER_KNOWN}: user space has no route, so the kernel floods and learns. */
    public static final int KERNEL_ONLY = 2;

    /** Flag at {@link #PEER_KNOWN}: the {@code SteeringProgram} leaves this peer's frames alone. */
    public static final int NOT_STEERED = 4;

    public static final int HOST_NAME = 0;
    public static final int HOST_STATE = 8;
    public static final int HOST_HAS_PASSWORD = 12;
    public static final int HOST_LENGTH = 16;

    public static final int PROBE_TOKEN = 0;
    public static final int PROBE_STATE = 4;
    public static final int PROBE_NAME = 8;
    public static final int PROBE_LENGTH = 16;

    public static final int NEIGHBOUR_IP = 0;
    public static final int NEIGHBOUR_MARK = 4;
    public static final int NEIGHBOUR_DEVICE = 8;
    public static final int NEIGHBOUR_CARRIES = 12;

    /** At {@link #NEIGHBOUR_CARRIES}, where 0 means never: frames go to this neighbour. */
    public static final int CARRYING = 1;

    /** At {@link #NEIGHBOUR_CARRIES}: frames go to it only if user space cannot send them. */
    static final int STANDING_BY = 2;

    /** At {@link #NEIGHBOUR_CARRIES}: carrying for {@code DirectSending}, otherwise standing by. */
    public static final int CARRYING_DIRECTLY = 3;

    /**
     * Offset of the first field of a {@link DirectWay}: its link, which is 0 if frames go by the
     * VXLAN device.
     */
    public static final int NEIGHBOUR_LINK = 16;

    public static final int NEIGHBOUR_SOURCE = 20;
    public static final int NEIGHBOUR_NEXT_HOP = 24;
    public static final int NEIGHBOUR_PORT = 28;

    /**
     * The upper half of that word is the longest packet for this neighbour, or 0 for no limit. The
     * programs of earlier releases ignore it.
     */
    public static final int NEIGHBOUR_LIMIT_SHIFT = Short.SIZE;

    public static final int NEIGHBOUR_LENGTH_MAX = 32;
    public static final int NEIGHBOUR_SUM = 36;
    public static final int NEIGHBOUR_LENGTH = 40;

    /**
     * In place of an IPv4 address. After a rollback, earlier programs send the frames for such a
     * neighbour to 0.0.0.0, so they do not leave the host.
     */
    public static final int OVER_IPV6 = 0;

    /** Where the entry of a neighbour {@link #OVER_IPV6} has its index in {@link #ipv6}. */
    public static final int NEIGHBOUR_IPV6_INDEX = NEIGHBOUR_SUM;

    public static final int IPV6_LENGTH = 16;
    static final int IPV6_PAIR_LENGTH = 2 * IPV6_LENGTH;

    /** A value of {@link #admitted}: all neighbours at this address are unencrypted. */
    public static final int IN_PLAINTEXT = 1;

    /** A value of {@link #admitted}: only decrypted packets count. */
    static final int IN_ESP = 2;

    public static final int SENT_FRAMES = 0;
    static final int SENT_BYTES = 8;
    public static final int RECEIVED_FRAMES = 16;
    static final int RECEIVED_BYTES = 24;
    static final int TRAFFIC_LENGTH = 32;

    public static final int COUNT_SENT = 0;
    public static final int COUNT_RECEIVED = 8;
    public static final int COUNT_BYTES = 16;
    static final int COUNT_LENGTH = 24;

    /** The number of possible short ids, which have 12 bits. */
    public static final int PEERS = 4096;

    /** The index of no neighbour. Its entry only names the port of the {@code StandIn}. */
    public static final int STAND_IN = 0;

    /** There can be as many neighbours as peers. */
    static final int NEIGHBOURS = 4096;

    /** As many MAC addresses as user space keeps. */
    public static final int MACS_MAX = 65_536;

    private static final String PREFIX = "wv_";

    private final Map<String, BpfMap> byName;
    private int clock;

    private DatapathMaps(Map<String, BpfMap> byName) {
        this.byName = new ConcurrentHashMap<>(byName);
    }

    /**
     * Makes new maps.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static DatapathMaps create() {
        return complete(new HashMap<>());
    }

    /** Creates the maps that are missing; closes all of them if that fails. */
    private static DatapathMaps complete(Map<String, BpfMap> made) {
        try {
            Stream.of(Spec.REQUIRED, Spec.OPTIONAL, Spec.OF_PROCESS)
                    .flatMap(List::stream)
                    .forEach(spec -> made.computeIfAbsent(spec.name(), _ -> spec.make()));
            return new DatapathMaps(made);
        } catch (RuntimeException e) {
            made.values().forEach(BpfMap::close);
            throw e;
        }
    }

    /**
     * Takes over the maps that a program of a predecessor uses.
     *
     * @param ids the ids of these maps, as the kernel lists them for the program
     * @return empty if a map is missing or does not have today's layout
     */
    public static Optional<DatapathMaps> adopt(List<Integer> ids) {
        Map<String, BpfMap> found = new HashMap<>();
        for (int id : ids) {
            BpfMap map = BpfMap.ofId(id);
            Optional<Spec> spec = Spec.of(map.description());
            if (spec.isEmpty() || found.putIfAbsent(spec.get().name(), map) != null) {
                map.close();
            }
        }
        if (Spec.REQUIRED.stream().map(Spec::name).allMatch(found::containsKey)) {
            return Optional.of(complete(found));
        }
        found.values().forEach(BpfMap::close);
        return Optional.empty();
    }

    /** Whether this is the map of that name among those that each process creates. */
    public static boolean isMap(BpfMapDescription map, String name) {
        return Stream.concat(Spec.OF_PROCESS.stream(), Spec.OF_ROUTING.stream())
                .anyMatch(spec -> spec.name().equals(name) && spec.fits(map));
    }

    /**
     * Creates the maps of direct routing. Programs that are assembled afterwards include its code.
     */
    public void addRouting() {
        Spec.OF_ROUTING.forEach(spec -> byName.put(spec.name(), spec.make()));
    }

    /**
     * Creates the map of the {@code SenderCheck}. Programs that are assembled afterwards include
     * its code.
     */
    public void addAdmitted() {
        byName.put(Spec.ADMITTED.name(), Spec.ADMITTED.make());
    }

    /** Empty without a password. */
    public Optional<BpfMap> admitted() {
        return Optional.ofNullable(byName.get(Spec.ADMITTED.name()));
    }

    /** Empty without direct routing. */
    public Optional<RoutingMaps> routing() {
        return Optional.ofNullable(byName.get("dr_bindings"))
                .map(bindings ->
                        new RoutingMaps(
                                bindings,
                                byName.get("dr_routes"),
                                byName.get("dr_leases"),
                                byName.get("dr_traffic"),
                                byName.get(RoutingMaps.MIRROR_MAP)));
    }

    /** The key of a MAC address. The programs load the first of its six bytes as the lowest. */
    public static long macKey(long mac) {
        return Long.reverseBytes(mac) >>> Short.SIZE;
    }

    public BpfMap settings() {
        return byName.get("settings");
    }

    public BpfMap macs() {
        return byName.get("macs");
    }

    public BpfMap peers() {
        return byName.get("peers");
    }

    public BpfMap neighbours() {
        return byName.get("neighbours");
    }

    public BpfMap ipv6() {
        return byName.get("ipv6");
    }

    public BpfMap senders() {
        return byName.get("senders");
    }

    public BpfMap lost() {
        return byName.get("lost");
    }

    public BpfMap traffic() {
        return byName.get("traffic");
    }

    public BpfMap dscp() {
        return byName.get("dscp");
    }

    public BpfMap flood() {
        return byName.get("flood");
    }

    public BpfMap host() {
        return byName.get("host");
    }

    public BpfMap probes() {
        return byName.get("probes");
    }

    public BpfMap lease() {
        return byName.get("lease");
    }

    /** The helper that reads the lease's clock. */
    public int clock() {
        if (clock == 0) {
            clock = Clock.findHelper();
        }
        return clock;
    }

    public BpfMap bigVxlan() {
        return byName.get("big_vxlan");
    }

    public BpfMap bigTraffic() {
        return byName.get("big_traffic");
    }

    public BpfMap bulk() {
        return byName.get("bulk");
    }

    public BpfMap trial() {
        return byName.get("trial");
    }

    public BpfMap probed() {
        return byName.get("probed");
    }

    public BpfMap counts() {
        return byName.get("counts");
    }

    @Override
    public void close() {
        byName.values().forEach(BpfMap::close);
    }

    /** The properties with which a map is made. */
    private record Spec(
            String name, int type, int keyLength, int valueLength, int entries, int flags) {
        static final List<Spec> REQUIRED =
                List.of(
                        array("settings", SETTINGS_LENGTH, 1),
                        hash("macs", MAC_LENGTH, MAC_ENTRY_LENGTH, MACS_MAX),
                        array("peers", PEER_LENGTH, PEERS),
                        array("neighbours", NEIGHBOUR_LENGTH, NEIGHBOURS),
                        perCpu("traffic", TRAFFIC_LENGTH, PEERS));

        /** Adopted if the predecessor has them. */
        static final List<Spec> OPTIONAL =
                List.of(
                        array("lost", LostEntries.LENGTH, PEERS),
                        array("ipv6", IPV6_PAIR_LENGTH, NEIGHBOURS),
                        hash("senders", IPV6_LENGTH, Integer.BYTES, NEIGHBOURS));

        static final List<Spec> OF_PROCESS =
                List.of(
                        array("dscp", DSCP_LENGTH, 1),
                        array("flood", FloodEntry.LENGTH, 1),
                        array("host", HOST_LENGTH, 1),
                        array("lease", Integer.BYTES, 1),
                        array("big_vxlan", Integer.BYTES, 1),
                        perCpu("big_traffic", TRAFFIC_LENGTH, 1),
                        array("bulk", BulkTable.LENGTH, 1).withFlags(BPF_F_MMAPABLE),
                        array("trial", NEIGHBOUR_LENGTH, 1),
                        array("probed", Integer.BYTES, PEERS),
                        perCpu("counts", COUNT_LENGTH, PEERS),
                        array("probes", PROBE_LENGTH, PEERS));

        static final Spec ADMITTED = hash("admitted", IPV6_LENGTH, Integer.BYTES, NEIGHBOURS);

        static final List<Spec> OF_ROUTING =
                List.of(
                        hash(
                                "dr_bindings",
                                RoutingMaps.KEY_LENGTH,
                                RoutingMaps.BINDING_LENGTH,
                                RoutingMaps.BINDINGS_MAX),
                        array("dr_routes", RoutingMaps.ROUTE_LENGTH, PEERS),
                        array("dr_leases", RoutingMaps.LEASE_LENGTH, PEERS),
                        perCpu("dr_traffic", TRAFFIC_LENGTH, 1),
                        array(RoutingMaps.MIRROR_MAP, RoutingMaps.MIRROR_LENGTH, 1));

        private static Spec array(String name, int valueLength, int entries) {
            return new Spec(name, BPF_MAP_TYPE_ARRAY, Integer.BYTES, valueLength, entries, 0);
        }

        private static Spec perCpu(String name, int length, int entries) {
            return new Spec(name, BPF_MAP_TYPE_PERCPU_ARRAY, Integer.BYTES, length, entries, 0);
        }

        private static Spec hash(String name, int keyLength, int valueLength, int entries) {
            return new Spec(name, BPF_MAP_TYPE_HASH, keyLength, valueLength, entries, 0);
        }

        private Spec withFlags(int mapFlags) {
            return new Spec(name, type, keyLength, valueLength, entries, mapFlags);
        }

        static Optional<Spec> of(BpfMapDescription map) {
            return Stream.concat(REQUIRED.stream(), OPTIONAL.stream())
                    .filter(spec -> spec.fits(map))
                    .findFirst();
        }

        private boolean fits(BpfMapDescription map) {
            return map.name().equals(PREFIX + name)
                    && map.type() == type
                    && map.keySize() == keyLength
                    && map.valueSize() == valueLength
                    && map.entriesMax() == entries;
        }

        BpfMap make() {
            return BpfMap.create(PREFIX + name, type, keyLength, valueLength, entries, flags);
        }
    }
}
