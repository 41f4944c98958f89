package weave.tools.tune;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import weave.core.fastdp.FastMtu;

/**
 * A few full-size packets to a gateway or peer. A short ping uses no offload, so it also passes a
 * NIC whose segmentation or checksums are broken.
 *
 * @param length of each IP packet
 */
public record Burst(String address, Kind kind, int length) {
    /** What is sent. */
    public enum Kind {
        /** The reply is as long, so it tests reception too. */
        PING("ping"),
        /** Uses UDP segmentation and the checksum offload. */
        UDP("UDP"),
        /** Uses TSO and the checksum offload, without a connection. */
        TCP("TCP"),
        /** The same on a connection to weaved, for firewalls that pass nothing else. */
        TCP_CONNECTION("TCP");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /** The hosts share this one's NICs, so more would add traffic and no evidence. */
    private static final int ADDRESSES_MAX = 8;

    /** The most that TCP puts into one packet while the peer's window is 64 KB. */
    private static final int BYTES_MAX = 32_000;

    private static final int PACKETS_MAX = 8;

    /** Each may take another member of a bond, or another next hop. */
    private static final int FLOWS = 4;

    /** For a path that cannot be measured. Nearly every path carries it. */
    private static final int LENGTH_UNMEASURED = 1400;

    /** Below TCP's first retransmission timeout. */
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    /** A host answers UDP to a closed port once a second. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The bursts that the first of these hosts confirm reliably now. */
    public static List<Burst> passing(List<String> addresses) {
        List<Burst> candidates =
                Concurrently.map(addresses.stream().limit(ADDRESSES_MAX).toList(), Burst::to)
                        .stream()
                        .flatMap(List::stream)
                        .toList();
        return Concurrently.map(candidates, Burst::reliable).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static List<Burst> to(String address) {
        return resolve(address).stream()
                .map(peer -> fullLength(new DatagramProbe(peer, 0)))
                .flatMap(length ->
                        Stream.of(Kind.PING, Kind.UDP, Kind.TCP)
                                .map(kind -> new Burst(address, kind, length)))
                .toList();
    }

    private static int fullLength(DatagramProbe probe) {
        int ceiling = Math.clamp(probe.routeMtu(), PathMtuSearch.SHORT, FastMtu.JUMBO_MAX);
        PathMtuSearch.Result measured = PathMtuProbe.search(probe, ceiling);
        return measured.isExact()
                ? measured.mtu()
                : Math.clamp(measured.mtu(), Math.min(ceiling, LENGTH_UNMEASURED), ceiling);
    }

    /** A connection is the last resort, because the peer's weaved logs it. */
    private Optional<Burst> reliable() {
        if (passesTwice()) {
            return Optional.of(this);
        }
        return Optional.of(new Burst(address, Kind.TCP_CONNECTION, length))
                .filter(connection -> kind == Kind.TCP && connection.passesTwice());
    }

    private boolean passesTwice() {
        if (!passes() && !(kind == Kind.UDP && passes())) {
            return false;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
        return passes();
    }

    /** Sends at most 128 KB. */
    boolean passes() {
        return resolve(address).filter(this::passes).isPresent();
    }

    private boolean passes(InetAddress peer) {
        int packets = Math.min(PACKETS_MAX, BYTES_MAX / length);
        return switch (kind) {
            case PING -> new DatagramProbe(peer, 0).isEchoed(length, TIMEOUT);
            case UDP -> new DatagramProbe(peer, 0).isRejected(length, packets, TIMEOUT);
            case TCP ->
                    IntStream.range(0, FLOWS)
                            .allMatch(_ -> TcpProbe.isReset(peer, length, packets, TIMEOUT));
            case TCP_CONNECTION -> TcpProbe.isAcknowledged(peer, length, packets, TIMEOUT);
        };
    }

    /** A link-local address names its interface, which may be gone. */
    private static Optional<InetAddress> resolve(String address) {
        try {
            return Optional.of(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Such as "full-size UDP and TCP". */
    public static String text(List<Burst> bursts) {
        return bursts.stream()
                .map(Burst::kind)
                .sorted()
                .map(kind -> kind.text)
                .distinct()
                .collect(Collectors.joining(", ", "full-size ", ""))
                .replaceFirst(", (\\w+)$", " and $1");
    }

    /** Such as "192.0.2.2 to full-size TCP", for each address. */
    static List<String> textByAddress(List<Burst> bursts) {
        Map<String, List<Burst>> groups =
                bursts.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Burst::address, LinkedHashMap::new, Collectors.toList()));
        return groups.entrySet().stream()
                .map(group -> group.getKey() + " to " + text(group.getValue()))
                .toList();
    }
}
