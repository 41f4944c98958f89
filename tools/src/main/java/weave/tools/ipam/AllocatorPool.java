package weave.tools.ipam;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamException;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.mesh.ControlLoop;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.addressing.Ipv6Settings;

/**
 * The mesh's addresses as the host's work has them: asked on the control loop, waited for aside.
 */
final class AllocatorPool implements AddressPool {
    private static final Cidr EVERYTHING = new Cidr(0, 0);
    private static final Duration MOMENT = Duration.ofSeconds(1);
    private static final Duration CHECK_POLL = Duration.ofMillis(20);
    private static final Duration FOR_EVER = Duration.ofDays(365);

    private final ControlLoop loop;
    private final Allocator allocator;
    private final Supplier<Optional<String>> hold;
    private final UnaryOperator<String> names;
    private final Ipv6Settings ipv6;
    private final Duration patience;

    /**
     * @param hold what this peer waits for before it may use its name; asked on the loop
     * @param names puts what people call containers into refusals
     */
    AllocatorPool(
            ControlLoop loop,
            Allocator allocator,
            Supplier<Optional<String>> hold,
            UnaryOperator<String> names,
            Ipv6Settings ipv6) {
        this(loop, allocator, hold, names, ipv6, FOR_EVER);
    }

    private AllocatorPool(
            ControlLoop loop,
            Allocator allocator,
            Supplier<Optional<String>> hold,
            UnaryOperator<String> names,
            Ipv6Settings ipv6,
            Duration patience) {
        this.loop = loop;
        this.allocator = allocator;
        this.hold = hold;
        this.names = names;
        this.ipv6 = ipv6;
        this.patience = patience;
    }

    @Override
    public Cidr allocate(String ident, Optional<Cidr> subnet) {
        return beginAllocation(ident, subnet).get();
    }

    @Override
    public Supplier<Cidr> beginAllocation(String ident, Optional<Cidr> subnet) {
        Cidr within = subnet(subnet);
        Supplier<Cidr> pending =
                begin(ident, () -> allocator.allocate(ident, within, isContainer(ident)));
        return () -> inFamilyOf(subnet, pending.get());
    }

    @Override
    public void claim(String ident, Cidr address) {
        claim(ident, address, true);
    }

    private void claim(String ident, Cidr address, boolean isPatient) {
        Cidr filed = twins().inRing(address);
        if (filed.isIpv4()) {
            await(ident, () -> allocator.claim(ident, filed, isContainer(ident), isPatient));
        }
    }

    @Override
    public void restore(String ident, Cidr address) {
        claim(ident, address, false);
    }

    @Override
    public void adopt(String ident, Cidr address) {
        Cidr filed = twins().inRing(address);
        if (filed.isIpv4()) {
            loop.execute(() -> allocator.adopt(ident, filed, isContainer(ident)));
        }
    }

    @Override
    public List<Cidr> within(String ident, Optional<Cidr> subnet) {
        Cidr within = subnet(subnet);
        return ask(() -> allocator.lookup(ident, within.range())).stream()
                .map(address -> inFamilyOf(subnet, address))
                .toList();
    }

    @Override
    public List<Cidr> all(String ident) {
        return ask(() -> allocator.lookup(ident, EVERYTHING.range()));
    }

    @Override
    public void handOver(String from, String to, Cidr address) {
        Cidr filed = twins().inRing(address);
        if (filed.isIpv4()) {
            await(from, () -> allocator.handOver(from, to, filed.number()));
        }
    }

    @Override
    public void free(String ident, InetAddress address) {
        Cidr filed = twins().inRing(Cidr.ofOne(address));
        if (filed.isIpv4()) {
            // Also without a claim: one may be pending, with the address in use meanwhile.
            long number = filed.number();
            await(ident, () -> allocator.release(ident, number).exceptionally(_ -> null));
        }
    }

    @Override
    public void started(String ident) {
        loop.execute(() -> allocator.containerStarted(ident));
    }

    @Override
    public void died(String ident) {
        loop.execute(() -> allocator.containerDied(ident));
    }

    @Override
    public void destroyed(String ident) {
        loop.execute(() -> allocator.containerDestroyed(ident));
    }

    @Override
    public Set<String> containers() {
        return ask(allocator::containers);
    }

    @Override
    public List<Cidr> own() {
        return ask(allocator::own);
    }

    @Override
    public Optional<Cidr> range() {
        return Optional.of(allocator.range());
    }

    @Override
    public Optional<Cidr> defaultSubnet() {
        return Optional.of(allocator.defaultSubnet());
    }

    @Override
    public Ipv6Settings ipv6() {
        return ipv6;
    }

    @Override
    public Optional<Cidr> formerRange() {
        while (ask(allocator::isChecking)) {
            try {
                Thread.sleep(CHECK_POLL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AttachException(Kind.FAILED, "the request was cancelled", e);
            }
        }
        return ask(allocator::formerRange);
    }

    @Override
    public AddressPool within(Duration atMost) {
        return new AllocatorPool(loop, allocator, hold, names, ipv6, atMost);
    }

    private String waitingFor(String ident) {
        IpamStatus status = ask(allocator::status);
        return Stream.concat(status.allocations().stream(), status.claims().stream())
                .filter(waiting -> waiting.ident().equals(ident))
                .map(IpamStatus.Waiting::reason)
                .findFirst()
                .orElse("a response from the IP address allocator");
    }

    /**
     * Reports only what affects the whole host. A short wait for another peer does not, nor does a
     * container that waits for an address of a subnet of its own.
     */
    @Override
    public Optional<String> trouble() {
        Optional<String> held = ask(hold);
        if (held.isPresent()) {
            return held.map(reason -> "weaved is waiting for " + reason);
        }
        IpamStatus before = ask(allocator::status);
        if (before.trouble() != null) {
            return Optional.of("addresses cannot be saved: " + before.trouble());
        }
        if (hostWide(before).isEmpty()) {
            return Optional.empty();
        }
        try {
            Thread.sleep(MOMENT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return hostWide(ask(allocator::status)).stream()
                .filter(before.allocations()::contains)
                .findFirst()
                .map(waiting -> "an IP address allocation is waiting for " + waiting.reason());
    }

    private static List<IpamStatus.Waiting> hostWide(IpamStatus status) {
        String subnet = status.defaultSubnet().toString();
        return status.allocations().stream()
                .filter(waiting -> status.entries().isEmpty() || waiting.cidr().equals(subnet))
                .toList();
    }

    private static boolean isContainer(String ident) {
        return !ident.equals(EXPOSE);
    }

    private Cidr subnet(Optional<Cidr> subnet) {
        Cidr wanted = subnet.orElseGet(allocator::defaultSubnet);
        if (wanted.isIpv4()) {
            return wanted;
        }
        Ipv6Mapping mapping =
                mapping()
                        .orElseThrow(
                                () -> unmapped(wanted, "IPv6 allocation requires --ipv6-prefix"));
        return mapping.block().isWithin(wanted)
                ? mapping.range()
                : mapping.toIpv4(wanted)
                        .orElseThrow(() -> unmapped(wanted, "want a subnet of " + mapping.block()));
    }

    private static AttachException unmapped(Cidr subnet, String reason) {
        return new AttachException(Kind.MISUSE, subnet + ": " + reason);
    }

    private Cidr inFamilyOf(Optional<Cidr> subnet, Cidr address) {
        return subnet.filter(one -> !one.isIpv4())
                .flatMap(_ -> twins().ipv6(address))
                .orElse(address);
    }

    private <T> T ask(Supplier<T> question) {
        return CompletableFuture.supplyAsync(question, loop).join();
    }

    private <T> T await(String ident, Supplier<CompletableFuture<T>> operation) {
        return begin(ident, operation).get();
    }

    private <T> Supplier<T> begin(String ident, Supplier<CompletableFuture<T>> operation) {
        CompletableFuture<CompletableFuture<T>> begun =
                CompletableFuture.supplyAsync(operation, loop);
        return () -> await(ident, begun);
    }

    /** Whoever is interrupted gives up, and so does whoever has lost patience. */
    private <T> T await(String ident, CompletableFuture<CompletableFuture<T>> begun) {
        try {
            return begun.thenCompose(Function.identity())
                    .get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            String reason = waitingFor(ident);
            begun.thenAcceptAsync(answer -> answer.cancel(false), loop);
            throw new AttachException(
                    Kind.FAILED, "no address yet: weaved is waiting for " + reason);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            begun.thenAcceptAsync(answer -> answer.cancel(false), loop);
            throw new AttachException(Kind.FAILED, "the request was cancelled");
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case IpamException refused ->
                        new AttachException(
                                refused.isTransient() ? Kind.FAILED : Kind.CONFLICT,
                                names.apply(refused.getMessage()),
                                refused);
                case CancellationException _ -> new AttachException(Kind.FAILED, "cancelled", e);
                default -> new IllegalStateException(e.getCause());
            };
        }
    }
}
