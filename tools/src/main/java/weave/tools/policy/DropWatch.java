package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Remote;
import weave.core.policy.Workload;
import weave.kernel.policy.Drop;
import weave.linux.LinuxException;
import weave.tools.support.http.EventStream;

/**
 * Tells what policy has kept from passing: to whoever listens within a second, and as counts. The
 * programs count; nothing is told packet by packet.
 */
public final class DropWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final long LISTENED_MILLIS = 1_000;
    private static final long ALONE_MILLIS = 10_000;

    /** A scan of ports must not make a series for each. */
    private static final int SERIES_MAX = 500;

    private final Supplier<List<Drop>> drops;
    private final Supplier<PolicyState> state;
    private final EventStream stream = new EventStream();
    private final Map<Kind, Long> seen = new HashMap<>();
    private final Map<Blocked, Long> byPort = new ConcurrentHashMap<>();
    private final Map<String, Long> byPolicy = new ConcurrentHashMap<>();
    private final Thread thread =
            Thread.ofVirtual().name("weaved-policy-drops").unstarted(this::run);

    /** What tells one count of the kernel's from the others. */
    private record Kind(Drop without) {
        static Kind of(Drop drop) {
            return new Kind(
                    new Drop(
                            drop.port(),
                            drop.isKnown(),
                            drop.other(),
                            drop.direction(),
                            drop.protocol(),
                            drop.destination(),
                            0,
                            0));
        }
    }

    /** What was meant to be reached; port 0 stands for all others, too. */
    public record Blocked(String protocol, int port) {}

    public DropWatch(Supplier<List<Drop>> drops, Supplier<PolicyState> state) {
        this.drops = drops;
        this.state = state;
    }

    public void begin() {
        thread.start();
    }

    /** A line for each kind of packet that was dropped since the last one. */
    public EventStream stream() {
        return stream;
    }

    /** How many packets were dropped, by where they were to go. */
    public Map<Blocked, Long> byPort() {
        return Map.copyOf(byPort);
    }

    /** How many packets were dropped, by the policies that allow them not. */
    public Map<String, Long> byPolicy() {
        return Map.copyOf(byPolicy);
    }

    private void run() {
        try {
            long waited = 0;
            while (true) {
                Thread.sleep(LISTENED_MILLIS);
                waited += LISTENED_MILLIS;
                if (stream.isRead() || waited >= ALONE_MILLIS) {
                    waited = 0;
                    look();
                }
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Looks now. */
    synchronized void look() {
        try {
            Map<Kind, Long> now = new HashMap<>();
            Map<Drop, Long> news = new LinkedHashMap<>();
            for (Drop drop : drops.get()) {
                Kind kind = Kind.of(drop);
                now.put(kind, drop.packets());
                long before = seen.getOrDefault(kind, 0L);
                // The kernel may have forgotten it in between, and begun anew.
                long more = drop.packets() >= before ? drop.packets() - before : drop.packets();
                if (more > 0) {
                    news.put(drop, more);
                }
            }
            seen.clear();
            seen.putAll(now);
            if (!news.isEmpty()) {
                tell(news, state.get());
            }
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, "drops are not told: {0}", refused.getMessage());
        }
    }

    /** A scan of ports makes thousands of kinds at once, and there may be as many containers. */
    private void tell(Map<Drop, Long> news, PolicyState now) {
        Map<AddressPrefix, Workload> known = now.byAddress();
        news.forEach((drop, packets) ->
                tell(
                        drop,
                        packets,
                        now,
                        new Remote(drop.other(), Optional.ofNullable(known.get(drop.other())))));
    }

    private void tell(Drop drop, long packets, PolicyState now, Remote other) {
        String protocol =
                Protocol.of(drop.protocol()).map(Enum::name).orElseGet(() -> name(drop.protocol()));
        Blocked blocked = new Blocked(protocol, drop.destination());
        boolean isRoom = byPort.size() < SERIES_MAX || byPort.containsKey(blocked);
        byPort.merge(isRoom ? blocked : new Blocked(protocol, 0), packets, Long::sum);
        Workload here = now.localByPort().get(drop.port());
        String reason = reason(drop, now, here, other);
        byPolicy.merge(reason, packets, Long::sum);
        if (stream.isRead()) {
            stream.offer("drop", line(drop, protocol, packets, here, other, reason));
        }
    }

    private static String name(int protocol) {
        return switch (protocol) {
            case 0 -> "unreadable";
            case 1, 58 -> "ICMP";
            default -> "protocol " + protocol;
        };
    }

    private static String reason(Drop drop, PolicyState now, Workload here, Remote other) {
        if (here == null) {
            return "a container that is not known yet";
        }
        PortSet port =
                Protocol.of(drop.protocol())
                        .map(one -> PortSet.of(one, drop.destination(), drop.destination()))
                        .orElse(PortSet.WITHOUT_PORTS);
        Judgement judgement = now.policies().side(here, drop.direction()).judge(other, port);
        return judgement.policies().isEmpty() || judgement.isAllowed()
                ? "policies of before"
                : String.join(", ", PolicyStatus.listed(judgement.policies()));
    }

    private static String line(
            Drop drop, String protocol, long packets, Workload here, Remote other, String reason) {
        String inside = here == null ? "port " + drop.port() : here.fullName();
        String outside =
                other.workload().map(Workload::fullName).orElseGet(() -> drop.other().toString());
        boolean isLeaving = drop.direction() == Direction.EGRESS;
        return "blocked "
                + protocol
                + " from "
                + (isLeaving ? inside : outside)
                + " to "
                + (isLeaving ? outside : inside)
                + (drop.destination() == 0 ? "" : " port " + drop.destination())
                + ", "
                + packets
                + (packets == 1 ? " packet" : " packets")
                + " "
                + (isLeaving ? "leaving" : "arriving")
                + ", by "
                + reason;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
