package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.Workload;
import weave.kernel.endpoint.maps.Drop;
import weave.linux.LinuxException;
import weave.tools.policy.report.Judgements;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.report.PolicyStatus;
import weave.tools.policy.report.RuleText;
import weave.tools.support.Plural;
import weave.tools.support.http.EventStream;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Reports packets dropped by policy: as counters, and within a second to clients of the log stream.
 * The BPF programs only count drops; nothing is reported per packet.
 */
public final class DropWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Without a client of the stream, the counters are read once in this many intervals. */
    private static final int IDLE_INTERVALS = 10;

    /** A port scan must not create a metric series for each port. */
    private static final int SERIES_MAX = 500;

    /** Each tiered rule is a reason of its own, and status has a line for each. */
    private static final int REASONS_MAX = 200;

    private final Supplier<List<Drop>> drops;
    private final LongSupplier total;
    private final Supplier<PolicyState> state;
    private final EventStream stream = new EventStream();
    private final Map<CounterKey, Long> lastCounts = new HashMap<>();
    private final Map<Blocked, Long> byPort = new ConcurrentHashMap<>();
    private final Map<String, Long> byPolicy = new ConcurrentHashMap<>();
    private final SpoofedDrops spoofed;
    private final Task task = new Task("policy drops", this::pollIfDue).every(INTERVAL);
    private int intervals;

    /** The packets in all reports so far. */
    private long reported;

    /** Identifies one of the kernel's drop counters. */
    private record CounterKey(Drop withoutCounts) {
        static CounterKey of(Drop drop) {
            return new CounterKey(
                    new Drop(
                            drop.port(),
                            drop.isKnown(),
                            drop.other(),
                            drop.direction(),
                            drop.protocol(),
                            drop.destination(),
                            0,
                            0,
                            drop.isSpoofed()));
        }
    }

    /** The destination of dropped packets; port 0 also collects those beyond the series limit. */
    public record Blocked(String protocol, int port) {}

    /**
     * @param total the number of all drops, also of kinds that the kernel has evicted
     * @param portNames the name of the link with an index; empty if it is gone
     */
    public DropWatch(
            Supplier<List<Drop>> drops,
            LongSupplier total,
            Supplier<PolicyState> state,
            IntFunction<Optional<String>> portNames) {
        this.spoofed = new SpoofedDrops(System::nanoTime, portNames);
        this.drops = drops;
        this.total = total;
        this.state = state;
    }

    public void begin(Scheduler scheduler) {
        scheduler.add(task);
    }

    /** One line for each kind of packet dropped since the previous poll. */
    public EventStream stream() {
        return stream;
    }

    /** Counts of dropped packets, by destination. */
    public Map<Blocked, Long> byPort() {
        return Map.copyOf(byPort);
    }

    /** Counts of dropped packets, by the policies that blocked them. */
    public Map<String, Long> byPolicy() {
        return Map.copyOf(byPolicy);
    }

    SpoofedDrops spoofed() {
        return spoofed;
    }

    private void pollIfDue() {
        if (stream.isRead() || ++intervals >= IDLE_INTERVALS) {
            intervals = 0;
            poll();
        }
    }

    /** Reads the kernel's counters once. */
    synchronized void poll() {
        try {
            // First, so that each packet in it is in a counter unless that was evicted.
            long all = total.getAsLong();
            Map<CounterKey, Long> now = new HashMap<>();
            Map<Drop, Long> increases = new LinkedHashMap<>();
            for (Drop drop : drops.get()) {
                CounterKey kind = CounterKey.of(drop);
                now.put(kind, drop.packets());
                long before = lastCounts.getOrDefault(kind, 0L);
                // The kernel may have evicted the counter and restarted it from zero.
                long more = drop.packets() >= before ? drop.packets() - before : drop.packets();
                if (more > 0) {
                    increases.put(drop, more);
                }
            }
            lastCounts.clear();
            lastCounts.putAll(now);
            if (!increases.isEmpty()) {
                report(increases, state.get());
            }
            reported += increases.values().stream().mapToLong(Long::longValue).sum();
            if (all > reported) {
                reportEvicted(all - reported);
                reported = all;
            }
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, "cannot read the drop counters: {0}", refused.getMessage());
        }
    }

    private void reportEvicted(long packets) {
        byPolicy.merge("policies, of too many kinds to list", packets, Long::sum);
        byPort.merge(new Blocked("unknown", 0), packets, Long::sum);
        if (stream.isRead()) {
            stream.offer(
                    "drop",
                    "blocked "
                            + Plural.count(packets, "more packet")
                            + ", of too many kinds to list");
        }
    }

    private void report(Map<Drop, Long> increases, PolicyState now) {
        increases.forEach((drop, packets) ->
                report(drop, packets, now, now.enforced().network().remote(drop.other())));
    }

    private void report(Drop drop, long packets, PolicyState now, Remote other) {
        if (drop.isSpoofed()) {
            Optional<Workload> sender = Optional.ofNullable(now.localByPort().get(drop.port()));
            String line = spoofed.add(drop.port(), sender, other, packets);
            byPolicy.merge(SpoofedDrops.REASON, packets, Long::sum);
            if (stream.isRead()) {
                stream.offer("drop", line);
            }
            return;
        }
        String protocol =
                Protocol.of(drop.protocol()).map(Enum::name).orElseGet(() -> name(drop.protocol()));
        Blocked blocked = new Blocked(protocol, drop.destination());
        boolean hasRoom = byPort.size() < SERIES_MAX || byPort.containsKey(blocked);
        byPort.merge(hasRoom ? blocked : new Blocked(protocol, 0), packets, Long::sum);
        Workload local = now.localByPort().get(drop.port());
        String reason = reason(drop, now, local, other);
        boolean isListed = byPolicy.size() < REASONS_MAX || byPolicy.containsKey(reason);
        byPolicy.merge(isListed ? reason : "other policies", packets, Long::sum);
        if (stream.isRead()) {
            stream.offer("drop", line(drop, protocol, packets, local, other, reason));
        }
    }

    private static String name(int protocol) {
        return switch (protocol) {
            case 0 -> "unreadable";
            case 1, 58 -> "ICMP";
            default -> "protocol " + protocol;
        };
    }

    private static String reason(Drop drop, PolicyState now, Workload local, Remote other) {
        if (local == null) {
            return "a container that is not known yet";
        }
        PortSet port = PortSet.ofPacket(drop.protocol(), drop.destination());
        Side side = now.policies().side(local, drop.direction());
        return Judgements.behind(
                        /* isAllowed= */ false, side, now.enforced().network(), other, port)
                .map(denial -> reason(denial, other))
                .orElse("policies of before");
    }

    private static String reason(Judgement denial, Remote other) {
        return denial.decision()
                .map(rule -> RuleText.withCause(rule, other))
                .orElseGet(() -> String.join(", ", PolicyStatus.listed(denial.policies())));
    }

    private static String line(
            Drop drop, String protocol, long packets, Workload local, Remote other, String reason) {
        String inside = local == null ? "port " + drop.port() : local.fullName();
        String outside =
                other.workload().map(Workload::fullName).orElseGet(() -> drop.other().toString());
        boolean isEgress = drop.direction() == Direction.EGRESS;
        return "blocked "
                + protocol
                + " from "
                + (isEgress ? inside : outside)
                + " to "
                + (isEgress ? outside : inside)
                + (drop.destination() == 0 ? "" : " port " + drop.destination())
                + ", "
                + Plural.count(packets, "packet")
                + " "
                + (isEgress ? "leaving" : "arriving")
                + ", by "
                + reason;
    }

    @Override
    public void close() {
        task.cancel();
    }
}
