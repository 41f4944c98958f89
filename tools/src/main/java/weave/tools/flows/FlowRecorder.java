package weave.tools.flows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.FlowBatch;
import weave.kernel.endpoint.FlowSample;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowQuery;
import weave.tools.flows.model.Gateways;
import weave.tools.policy.report.LearnedNames;
import weave.tools.policy.report.PolicyState;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Moves the kernel's flow counts into the history, with the names and policies of that moment.
 * Thread-safe; blocks.
 */
final class FlowRecorder {
    private static final int FOLLOWERS_MAX = 32;
    static final long FOLLOWER_TIMEOUT_MILLIS = 60_000;

    private final Sources sources;
    private final FlowEnd host;
    private final EndTracker ends;
    private final FlowHistory history;
    private final long startNanos = System.nanoTime();

    /**
     * Local workloads as they were reported since the last interval; they may be gone by the next.
     */
    private final Queue<Workload> reported = new ConcurrentLinkedQueue<>();

    /** The time up to which each follower has received flows, the least recent first. */
    private final SequencedMap<String, Long> cursors = new LinkedHashMap<>();

    private PolicyAttribution previousPolicies =
            new PolicyAttribution(Optional.empty(), LearnedNames.NONE);
    private long now;

    /**
     * The inputs.
     *
     * @param kernel ends the kernel's interval
     * @param policy empty without network policy
     */
    record Sources(
            Supplier<FlowBatch> kernel,
            Supplier<WorkloadSnapshot> workloads,
            EndDirectory directory,
            Supplier<Optional<PolicyState>> policy,
            LearnedNames names) {}

    FlowRecorder(String nickname, Sources sources, BiConsumer<FlowKey, FlowCounts> listener) {
        this.sources = sources;
        this.host = FlowEnd.of(FlowEnd.Kind.HOST, nickname, List.of());
        this.ends = new EndTracker(sources.directory(), nickname);
        this.history = new FlowHistory(listener);
    }

    Sources sources() {
        return sources;
    }

    /** Notes a local workload for the next interval. Does not block. */
    void remember(Workload workload) {
        reported.add(workload);
    }

    /** Records one interval. */
    synchronized void record() {
        List<Workload> attached = new ArrayList<>();
        while (!reported.isEmpty()) {
            attached.add(reported.remove());
        }
        FlowBatch batch = sources.kernel().get();
        WorkloadSnapshot workloads = sources.workloads().get();
        workloads.local().forEach(one -> attached.add(named(one, workloads)));
        now = Math.max(now + 1, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        cursors.values().removeIf(time -> now - time > FOLLOWER_TIMEOUT_MILLIS);
        ends.advance(now, attached, address -> workloads.byAddress(inet(address)));
        history.advance(now, cursors.values());

        PolicyAttribution policies = new PolicyAttribution(sources.policy().get(), sources.names());
        SampleResolver resolver = new SampleResolver(ends, sources.directory(), batch.samples());
        for (FlowSample sample : batch.samples()) {
            var cause = policies.cause(sample).or(() -> previousPolicies.cause(sample));
            resolver.resolve(sample).ifPresent(key -> history.add(key, sample.totals(), cause));
        }
        previousPolicies = policies;
        history.addLost(batch.lostPackets());
        history.expireHandshakes();
        if (history.trimIfDue()) {
            ends.retain(history.ends());
        }
    }

    /** A pod that Weave Net attached has its name only from the API server, by its address. */
    private static Workload named(Workload local, WorkloadSnapshot workloads) {
        if (local.isPod()) {
            return local;
        }
        return local.addresses().stream()
                .flatMap(cidr -> workloads.byAddress(cidr.address()).stream())
                .filter(one -> one.id().equals(local.id()))
                .findFirst()
                .orElse(local);
    }

    /** An IPv4-mapped address becomes an IPv4 address. */
    private static InetAddress inet(AddressPrefix address) {
        try {
            return InetAddress.getByAddress(
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(address.high())
                            .putLong(address.low())
                            .array());
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** This host's flows in a query's period, up to this moment and unfiltered. */
    synchronized HostFlows read(FlowQuery query) {
        record();
        long start = start(query);
        long epochOffset = System.currentTimeMillis() - now;
        List<Flow> outbound = new ArrayList<>();
        List<Flow> inbound = new ArrayList<>();
        for (FlowHistory.Entry entry : history.after(start)) {
            (entry.key().isOutbound() ? outbound : inbound).add(flow(entry, epochOffset));
        }
        return new HostFlows(
                start + epochOffset,
                now + epochOffset,
                outbound,
                inbound,
                List.of(),
                0,
                history.lostPacketsAfter(start));
    }

    private long start(FlowQuery query) {
        long requested = Math.max(0, now - TimeUnit.SECONDS.toMillis(query.sinceSeconds()));
        if (query.follower().isEmpty()) {
            return requested;
        }
        Long cursor = cursors.putLast(query.follower(), now);
        if (cursors.size() > FOLLOWERS_MAX) {
            cursors.pollFirstEntry();
        }
        return cursor == null ? requested : cursor;
    }

    private Flow flow(FlowHistory.Entry entry, long epochOffset) {
        FlowKey key = entry.key();
        Optional<FlowEnd> masqueradedAs =
                key.isMasqueraded()
                        ? Optional.of(key.isOutbound() ? host : key.peer().end())
                        : Optional.empty();
        return new Flow(
                key.source().end(),
                key.destination().end(),
                masqueradedAs,
                key.service(),
                key.protocol(),
                key.port(),
                key.verdict(),
                entry.policies(),
                entry.counts(),
                entry.firstSeen() + epochOffset,
                entry.lastSeen() + epochOffset,
                key.forwardedTo().isPresent() ? Gateways.entering(key.own().end()) : Gateways.NONE,
                key.domain(),
                key.remarks());
    }
}
