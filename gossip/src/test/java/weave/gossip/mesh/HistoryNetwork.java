package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/**
 * The hosts of a {@link NetworkHistory}, the underlay between them, and the checkers that watch
 * them while time passes.
 */
final class HistoryNetwork {
    private static final int STEPS_SHOWN = 400;

    final Random random;
    final VirtualLoop loop = new VirtualLoop();
    final InMemoryNetwork wires;
    final boolean discovers;
    final List<HistoryHost> hosts = new ArrayList<>();
    final MembershipLedger ledger = new MembershipLedger(this);
    final MembershipChecker members = new MembershipChecker(this);
    final DocumentChecker documents = new DocumentChecker(this);
    final DuplicateChecker duplicates = new DuplicateChecker(this);

    /** How often each kind of step and of outcome has occurred. */
    final Map<String, Integer> counts = new TreeMap<>();

    private final Deque<String> story = new ArrayDeque<>();

    /** Kept for later, because the mesh and futures catch what their callbacks throw. */
    private Throwable violation;

    HistoryNetwork(Random random, boolean discovers) {
        this.random = random;
        this.discovers = discovers;
        this.wires = new InMemoryNetwork(loop, random);
    }

    List<HistoryHost> hosts(Predicate<HistoryHost> condition) {
        return hosts.stream().filter(condition).toList();
    }

    /** The hosts that share one range. */
    List<HistoryHost> inside() {
        return hosts(it -> it.isInNetwork);
    }

    /** The running hosts with a certificate, valid or not. */
    List<HistoryHost> certified() {
        return hosts(it -> it.isUp() && it.identity != null);
    }

    /** The running hosts that take themselves for administrators. */
    List<HistoryHost> administrators() {
        return certified().stream()
                .filter(it -> !ledger.viewOf(it).appointmentsOf(it.key()).isEmpty())
                .toList();
    }

    void start(HistoryHost host) {
        note("start", host);
        host.start();
        members.started(host);
        documents.started(host);
        duplicates.started(host);
    }

    void kill(HistoryHost host) {
        host.kill();
        duplicates.observe();
    }

    /** Replaces a host with a new installation, which the others no longer dial. */
    void reinstall(HistoryHost host) {
        host.erase();
        hosts.forEach(it -> it.forget(host));
        documents.erased(host);
        start(host);
    }

    void partition(ToIntFunction<HistoryHost> sideOf) {
        hosts.forEach(host -> host.side = sideOf.applyAsInt(host));
        note(isPartitioned() ? "partition" : "heal", hosts.stream().map(it -> it.side).toList());
        for (HistoryHost one : hosts) {
            for (HistoryHost other : hosts) {
                if (one.side == other.side) {
                    wires.mend(one.address(), other.address());
                } else {
                    wires.cut(one.address(), other.address());
                }
            }
        }
        duplicates.observe();
    }

    /** The hosts find each other again at their next attempts. */
    void heal() {
        partition(_ -> 0);
    }

    boolean isPartitioned() {
        return hosts.stream().anyMatch(it -> it.side != hosts.getFirst().side);
    }

    boolean canDial(HistoryHost from, HistoryHost to) {
        return from.isUp() && to.isUp() && from.side == to.side && !to.isBehindNat;
    }

    /** A host behind NAT accepts no connection. */
    Transport transportOf(HistoryHost host) {
        Transport direct = wires.transport(host.address());
        return new Transport() {
            @Override
            public Listener listen(InetSocketAddress address, Consumer<Wire> accepted)
                    throws IOException {
                return direct.listen(address, accepted);
            }

            @Override
            public void connect(InetAddress source, InetSocketAddress to, DialHandler handler) {
                if (hosts(it -> it.isBehindNat && it.address().equals(to.getAddress())).isEmpty()) {
                    direct.connect(source, to, handler);
                } else {
                    loop.execute(() -> handler.failed("connection timed out"));
                }
            }
        };
    }

    void pass(double seconds) {
        passUntil(seconds, () -> false);
    }

    /** Checks what must hold after every task of the loop. Returns whether the wait has ended. */
    boolean passUntil(double seconds, BooleanSupplier condition) {
        boolean hasEnded =
                loop.runUntil(
                        seconds,
                        () -> {
                            if (violation != null) {
                                throw new AssertionError(violation.getMessage(), violation);
                            }
                            members.checkConnections();
                            return condition.getAsBoolean();
                        });
        duplicates.observe();
        return hasEnded;
    }

    /** Fails unless the trouble ends in time. */
    void await(double seconds, Supplier<Optional<String>> trouble) {
        for (double left = seconds; left > 0 && trouble.get().isPresent(); left -= 0.5) {
            pass(0.5);
        }
        assertEquals(Optional.empty(), trouble.get());
    }

    /** Runs a check inside a callback of the product. */
    void guard(Runnable check) {
        try {
            check.run();
        } catch (AssertionError | RuntimeException e) {
            violation = violation == null ? e : violation;
        }
    }

    <T> Optional<T> any(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    void count(String kind) {
        counts.merge(kind, 1, Integer::sum);
    }

    void note(String kind, Object... details) {
        count(kind);
        story.add(loop.nanoTime() / 1_000_000 + " ms: " + kind + " " + List.of(details));
        if (story.size() > STEPS_SHOWN) {
            story.removeFirst();
        }
    }

    /** The last steps, and the state of each host. */
    String describe() {
        return Stream.concat(story.stream(), hosts(HistoryHost::isUp).stream().map(this::describe))
                .collect(Collectors.joining("\n"));
    }

    private String describe(HistoryHost host) {
        return "%s, key %s, sees %s, has %s\n  %s\n  %s\n  %s"
                .formatted(
                        host,
                        host.identity,
                        hosts(host::sees),
                        host.machine.interfaces,
                        host.router().ownStatus().connections(),
                        host.allocator().status(),
                        host.allocator().problems());
    }
}
