package weave.tools.observe.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;
import weave.tools.support.task.Threads;
import weave.tools.workload.Attacher;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.namespace.AttachedNamespace;

/**
 * Serves the probes of other hosts, on the query channel {@value #CHANNEL}: it attaches a temporary
 * container as their destination, and reports which kinds of their packets it sees. It reveals no
 * rule, and changes none. See docs/protocol/queries.md.
 */
public final class ProbeAgent implements AutoCloseable {
    public static final String CHANNEL = "weaved-probe";

    /** The response while a container is being attached; the request is to be repeated. */
    public static final String PENDING = "pending";

    private static final Logger LOG = System.getLogger("weaved.host");
    private static final int CONTAINERS_MAX = 4;
    private static final int WATCHES_MAX = 4;
    private static final Duration LEASE = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(50);

    private static final Duration ALLOCATION = Duration.ofSeconds(10);

    /** Well below the 5 s of a query. */
    private static final Duration RESPONSE = Duration.ofSeconds(2);

    /** Ends a watch. A reply alone may be a retransmission, for a request from before it. */
    private static final Set<PacketKind> EXCHANGE = Set.of(PacketKind.REQUEST, PacketKind.REPLY);

    private static final Attacher.Options UNNAMED =
            new Attacher.Options(false, false, List.of(), false, Optional.empty());

    private final String bridge;
    private final Attacher attacher;
    private final BooleanSupplier hasRing;
    private final Semaphore watches = new Semaphore(WATCHES_MAX);
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    private record Target(Namespace namespace, List<Cidr> addresses) {}

    private record Lease(CompletableFuture<Target> target, CompletableFuture<Void> end) {}

    /**
     * @param hasRing whether addresses can be allocated without an election; on the control loop
     */
    public ProbeAgent(String bridge, Attacher attacher, BooleanSupplier hasRing) {
        this.bridge = bridge;
        this.attacher = attacher.within(ALLOCATION);
        this.hasRing = hasRing;
    }

    /** Called on the control loop, with untrusted bytes. */
    public CompletionStage<byte[]> respond(byte[] request) {
        String[] words = new String(request, UTF_8).split(" ", 2);
        String argument = words.length == 2 ? words[1] : "";
        CompletionStage<String> response =
                switch (words[0]) {
                    case "open" -> open(argument, false);
                    case "open-link-local" -> open(argument, true);
                    case "close" -> CompletableFuture.completedStage(end(argument));
                    case "watch" -> {
                        ProbeFlow flow = ProbeFlow.decode(argument);
                        yield CompletableFuture.supplyAsync(
                                () -> watch(flow), Threads.perJob("weaved-probe"));
                    }
                    default -> throw new IllegalArgumentException("unknown request");
                };
        return response.thenApply(text -> text.getBytes(UTF_8));
    }

    private CompletionStage<String> open(String token, boolean isLinkLocal) {
        Lease known = leases.get(token);
        Lease lease = known == null ? begin(token, isLinkLocal) : known;
        return lease.target
                .thenApply(target ->
                        target.addresses.stream()
                                .map(Cidr::toString)
                                .collect(Collectors.joining(" ")))
                .completeOnTimeout(PENDING, RESPONSE.toSeconds(), TimeUnit.SECONDS);
    }

    private Lease begin(String token, boolean isLinkLocal) {
        if (!isLinkLocal && !hasRing.getAsBoolean()) {
            throw new IllegalStateException("it allocates no addresses");
        }
        if (leases.size() >= CONTAINERS_MAX) {
            throw new IllegalStateException("too many probes are running");
        }
        List<AddressRequest> wanted =
                isLinkLocal
                        ? List.of(AddressRequest.parse(TemporaryAddress.linkLocal()))
                        : List.of();
        Lease lease = new Lease(new CompletableFuture<>(), new CompletableFuture<>());
        lease.end.completeOnTimeout(null, LEASE.toSeconds(), TimeUnit.SECONDS);
        leases.put(token, lease);
        Threads.start("weaved-probe", () -> hold(token, lease, wanted));
        return lease;
    }

    /** Keeps a temporary container until its lease ends. */
    private void hold(String token, Lease lease, List<AddressRequest> wanted) {
        try (Namespace namespace = Namespace.create();
                EchoServer _ = new EchoServer(namespace)) {
            String path = namespace.path().toString();
            lease.target.complete(new Target(namespace, attacher.attach(path, wanted, UNNAMED)));
            lease.end.join();
            detach(path);
        } catch (RuntimeException e) {
            lease.target.completeExceptionally(e);
        } finally {
            leases.remove(token);
        }
    }

    private void detach(String path) {
        try {
            attacher.detach(path, List.of());
        } catch (AttachException refused) {
            // Its port vanishes with the namespace, which releases its addresses.
            LOG.log(Level.DEBUG, refused.getMessage());
        }
    }

    private String end(String token) {
        Optional.ofNullable(leases.get(token)).ifPresent(lease -> lease.end.complete(null));
        return "";
    }

    private String watch(ProbeFlow flow) {
        if (!watches.tryAcquire()) {
            throw new IllegalStateException("too many probes are running");
        }
        try (Namespace own = Namespace.current();
                Namespace target = namespaceOf(flow);
                Station host = new Station(own, flow);
                Station container = new Station(target, flow)) {
            long end = System.nanoTime() + RESPONSE.toNanos();
            while (System.nanoTime() - end < 0 && !container.kinds().containsAll(EXCHANGE)) {
                LockSupport.parkNanos(POLL.toNanos());
                host.sightings();
            }
            // The reply is on its way from the container's link to the host's.
            LockSupport.parkNanos(POLL.toNanos());
            return Observation.of(host, container).encode();
        } finally {
            watches.release();
        }
    }

    private Namespace namespaceOf(ProbeFlow flow) {
        for (Lease lease : leases.values()) {
            if (lease.target.state() == Future.State.SUCCESS && !lease.end.isDone()) {
                Target target = lease.target.resultNow();
                if (target.addresses.stream()
                        .map(Cidr::address)
                        .anyMatch(flow.destination()::equals)) {
                    return Namespace.ofPath(target.namespace.path());
                }
            }
        }
        return AttachedNamespace.withAddress(bridge, flow.destination())
                .orElseThrow(() -> new IllegalArgumentException("no container has the address"));
    }

    @Override
    public void close() {
        leases.values().forEach(lease -> lease.end.complete(null));
    }
}
