package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import weave.linux.bpf.BpfMap;

/**
 * The BPF maps of direct routing. No successor adopts them: their entries expire, and VXLAN needs
 * none. Times are nanoseconds of the monotonic clock; MACs and addresses are as in the packet.
 *
 * <pre>
 *   bindings  {host's MAC, 0 for this host (8) | address, IPv4-mapped (16)}
 *                         | container's MAC (8) | local: version, remote: short id (4) | 0 (4) |
 *   routes    [short id]  | link (4) | acknowledged version, 0 while not sending (4) |
 *                         | neighbour's MAC (8) | own MAC (8) | accept until (8) |
 *                         | neighbour's IPv4, host order (4) | 0 (4) |
 *   leases    [short id]  | send until (8) | token (4) | is used (4) | source, destination (8) |
 *   traffic   [0]         as {@link DatapathMaps#traffic}
 *   mirror    [0]         see {@code CaptureMirror}
 * </pre>
 *
 * Only the programs extend a lease. Its addresses are those of the first packet since the last
 * probe response.
 */
public record RoutingMaps(
        BpfMap bindings, BpfMap routes, BpfMap leases, BpfMap traffic, BpfMap mirror) {
    /** The map of {@code CaptureMirror}'s request. */
    public static final String MIRROR_MAP = "dr_mirror";

    /** When the request expires, in nanoseconds of the monotonic clock. */
    public static final int MIRROR_UNTIL = 0;

    public static final int MIRROR_DEVICE = 8;
    public static final int MIRROR_LENGTH = 16;

    public static final int KEY_ADDRESS = 8;
    public static final int KEY_MAPPED_PREFIX = 16;
    public static final int KEY_IPV4 = 20;
    public static final int KEY_LENGTH = 24;

    /** The 32 bits before the IPv4 address in an IPv4-mapped one. */
    public static final int MAPPED_PREFIX = 0xFFFF;

    public static final int BINDING_MAC = 0;
    public static final int BINDING_TAG = 8;
    public static final int BINDING_LENGTH = 16;
    static final int BINDINGS_MAX = DatapathMaps.MACS_MAX;

    public static final int ROUTE_LINK = 0;
    public static final int ROUTE_VERSION = 4;
    public static final int ROUTE_REMOTE_MAC = 8;
    public static final int ROUTE_LOCAL_MAC = 16;
    public static final int ROUTE_ACCEPT_UNTIL = 24;
    public static final int ROUTE_REMOTE_IP = 32;
    static final int ROUTE_LENGTH = 40;

    public static final int LEASE_UNTIL = 0;
    public static final int LEASE_TOKEN = 8;
    public static final int LEASE_IS_USED = 12;
    public static final int LEASE_ADDRESSES = 16;
    static final int LEASE_LENGTH = 24;

    /** How long a probe response allows sending on an idle path. */
    public static final long IDLE_LEASE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** The first packet shortens the lease to this, which therefore bounds an outage. */
    public static final long BUSY_LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A host responds only if it will accept packets for longer than the resulting lease. */
    public static final long RESPONSE_MARGIN_NANOS = IDLE_LEASE_NANOS + TimeUnit.SECONDS.toNanos(1);

    /** How long a host accepts a neighbour's packets after it last wrote the route. */
    public static final long ACCEPT_NANOS = 2 * RESPONSE_MARGIN_NANOS;

    /**
     * An entry of {@link #routes}.
     *
     * @param version of the local bindings that the neighbour has; 0 to receive only
     */
    public record RouteEntry(int shortId, NeighbourLink link, long remoteMac, int version) {
        public RouteEntry withVersion(int other) {
            return new RouteEntry(shortId, link, remoteMac, other);
        }
    }

    /**
     * An entry of {@link #leases}.
     *
     * @param token of the last probe response
     * @param sample the first packet since then; empty on an idle path
     */
    public record Lease(int token, Optional<AddressPair> sample) {}

    public void write(RouteEntry route, long nowNanos) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ROUTE_LENGTH, Long.BYTES);
            entry.set(JAVA_INT, ROUTE_LINK, route.link().index());
            entry.set(JAVA_INT, ROUTE_VERSION, route.version());
            entry.set(JAVA_LONG, ROUTE_REMOTE_MAC, DatapathMaps.macKey(route.remoteMac()));
            entry.set(JAVA_LONG, ROUTE_LOCAL_MAC, DatapathMaps.macKey(route.link().mac()));
            entry.set(JAVA_LONG, ROUTE_ACCEPT_UNTIL, nowNanos + ACCEPT_NANOS);
            entry.set(JAVA_INT, ROUTE_REMOTE_IP, route.link().remoteIp());
            routes.update(arena.allocateFrom(JAVA_INT, route.shortId()), entry);
        }
    }

    /** Ends a lease, and marks it as used so that the next round probes. */
    public void revokeLease(int shortId) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment key = arena.allocateFrom(JAVA_INT, shortId);
            MemorySegment entry = arena.allocate(LEASE_LENGTH, Long.BYTES);
            leases.lookup(key, entry);
            entry.set(JAVA_LONG, LEASE_UNTIL, 0);
            entry.set(JAVA_INT, LEASE_IS_USED, 1);
            leases.update(key, entry);
        }
    }

    public Lease lease(int shortId) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(LEASE_LENGTH, Long.BYTES);
            leases.lookup(arena.allocateFrom(JAVA_INT, shortId), entry);
            ByteBuffer addresses = entry.asSlice(LEASE_ADDRESSES).asByteBuffer();
            return new Lease(
                    entry.get(JAVA_INT, LEASE_TOKEN),
                    entry.get(JAVA_INT, LEASE_IS_USED) == 0
                            ? Optional.empty()
                            : Optional.of(new AddressPair(addresses.getInt(), addresses.getInt())));
        }
    }
}
