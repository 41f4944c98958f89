package weave.tools.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Policies;
import weave.core.policy.Workload;
import weave.kernel.endpoint.DomainStatus;
import weave.kernel.endpoint.DomainStatus.Counts;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.source.ResolverSettings;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Turns the kernel's counters of DNS learning into findings and metrics. It polls only while ports
 * may read DNS answers. Thread-safe.
 */
public final class DomainWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration FINDING_LIFETIME = Duration.ofMinutes(10);
    private static final int FINDINGS_MAX = 10;

    private final Supplier<DomainStatus> kernel;
    private final LongSupplier nanoTime;
    private final Task task =
            new Task("policy domains", this::poll).failsWith("cannot read the DNS counters");

    // Guarded by this.
    private final Map<Counter, Long> totals = new EnumMap<>(Counter.class);
    private final Map<Integer, Counts> lastCounts = new HashMap<>();
    private final Map<Event, Long> lastSeenNanos = new HashMap<>();
    private Map<Integer, Workload> localByPort = Map.of();
    private Set<AddressPrefix> trusted = Set.of();
    private Optional<String> unsupported = Optional.empty();
    private boolean isNeeded;

    /** The enforced and the audited ones. */
    private Policies policies = Policies.NONE;

    /** Whether the kernel's counters may still hold what an earlier daemon has reported. */
    private boolean areCountsInherited = true;

    /** What the kernel counts for each port. */
    public enum Counter {
        LEARNED,
        UNTRUSTED,
        INCOMPLETE,
        EVICTED,
        EVICTED_STANDBY;

        private long in(Counts counts) {
            return switch (this) {
                case LEARNED -> counts.learned();
                case UNTRUSTED -> counts.untrustedQueries();
                case INCOMPLETE -> counts.incompleteAnswers();
                case EVICTED -> counts.evicted();
                case EVICTED_STANDBY -> counts.evictedStandby();
            };
        }
    }

    private record Event(Counter counter, int port) {}

    DomainWatch(Supplier<DomainStatus> kernel, LongSupplier nanoTime) {
        this.kernel = kernel;
        this.nanoTime = nanoTime;
    }

    void begin(Scheduler scheduler) {
        scheduler.add(task);
    }

    /** Called after each change of the enforced policies. Does not block. */
    synchronized void follow(PolicyState state, Set<AddressPrefix> resolvers) {
        boolean wasNeeded = isNeeded;
        isNeeded = state.readsNames();
        policies = state.audit().ifEnforced();
        localByPort = state.localByPort();
        trusted = resolvers;
        if (!isNeeded) {
            areCountsInherited = false;
            lastSeenNanos.clear();
            unsupported = Optional.empty();
        } else if (!wasNeeded) {
            task.trigger();
        }
    }

    /** Reads the kernel's counters once. */
    void poll() {
        if (isNeeded()) {
            add(kernel.get());
            task.triggerAfter(INTERVAL);
        }
    }

    private synchronized boolean isNeeded() {
        return isNeeded;
    }

    private synchronized void add(DomainStatus status) {
        if (!isNeeded) {
            return;
        }
        unsupported = status.unsupported().filter(_ -> policies.hasDomainNames());
        if (!areCountsInherited) {
            status.counts().forEach(this::addIncreases);
        }
        areCountsInherited = false;
        lastCounts.clear();
        lastCounts.putAll(status.counts());
        long now = nanoTime.getAsLong();
        lastSeenNanos.values().removeIf(seen -> now - seen > FINDING_LIFETIME.toNanos());
        lastSeenNanos.keySet().removeIf(event -> !lastCounts.containsKey(event.port));
    }

    private void addIncreases(int port, Counts counts) {
        for (Counter counter : Counter.values()) {
            long value = counter.in(counts);
            long before = lastCounts.containsKey(port) ? counter.in(lastCounts.get(port)) : 0;
            // A lower value means that the counter has restarted from zero.
            long more = value >= before ? value - before : value;
            if (more > 0) {
                totals.merge(counter, more, Long::sum);
                lastSeenNanos.put(new Event(counter, port), nanoTime.getAsLong());
            }
        }
    }

    /** The sums since this daemon started; a counter without an entry is 0. */
    synchronized Map<Counter, Long> totals() {
        return Map.copyOf(totals);
    }

    synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>();
        unsupported.ifPresent(why ->
                all.add(
                        Finding.fail(
                                Reasons.DOMAIN_NAMES_UNSUPPORTED,
                                "kernel",
                                "rules with domainNames allow nothing on this host: " + why,
                                "use Linux 5.17 or later with net.core.bpf_jit_enable=1, and"
                                        + " restart the daemon; or allow the addresses with"
                                        + " networks")));
        for (Counter counter : Counter.values()) {
            Map<String, Finding> byName = new TreeMap<>();
            localByPort.forEach((port, workload) -> {
                if (lastSeenNanos.containsKey(new Event(counter, port))
                        && policies.side(workload, Direction.EGRESS).hasDomainNames()) {
                    finding(counter, workload.fullName(), lastCounts.get(port))
                            .ifPresent(one -> byName.put(one.subject(), one));
                }
            });
            byName.values().stream().limit(FINDINGS_MAX).forEach(all::add);
        }
        return all;
    }

    private Optional<Finding> finding(Counter counter, String container, Counts counts) {
        return switch (counter) {
            case LEARNED, EVICTED_STANDBY -> Optional.empty();
            case UNTRUSTED ->
                    counts.lastUntrusted()
                            .filter(server -> !trusted.contains(server))
                            .map(server -> untrusted(container, server));
            case INCOMPLETE ->
                    Optional.of(
                            Finding.warn(
                                    Reasons.DNS_ANSWER_INCOMPLETE,
                                    container,
                                    "some DNS answers to "
                                            + container
                                            + " could not be read completely, so not all their"
                                            + " addresses are allowed",
                                    "limit the resolver's UDP answers to 1232 bytes, and restart a"
                                            + " client that keeps a TCP connection to it; for other"
                                            + " causes see docs/operating/policy.md"));
            case EVICTED ->
                    Optional.of(
                            Finding.warn(
                                    Reasons.DOMAIN_ADDRESSES_EVICTED,
                                    container,
                                    container
                                            + " has resolved more addresses than its table holds,"
                                            + " so the oldest are blocked before they expire",
                                    "have it resolve a name again before it connects, use narrower"
                                            + " wildcards, or allow large ranges with networks"));
        };
    }

    private static Finding untrusted(String container, AddressPrefix server) {
        return Finding.warn(
                Reasons.RESOLVER_UNTRUSTED,
                container,
                "%s queries the DNS server %s, whose answers do not count for domainNames"
                        .formatted(container, server),
                "point the container at a trusted server, or append %s to %s (POLICY_RESOLVERS in"
                                .formatted(server, ResolverSettings.FLAG)
                        + " Kubernetes), by default cluster,weave, and restart the daemon");
    }

    @Override
    public void close() {
        task.cancel();
    }
}
