package weave.tools.kubernetes.cluster;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressRanges;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;
import weave.tools.flows.directory.ClusterMetadata.Pod;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectCache;
import weave.tools.kubernetes.api.ObjectWarning;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.policy.file.AuditedPolicies;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PolicySource;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.support.task.Threads;

/**
 * The cluster's network policies and the pods, namespaces and services they refer to. A policy that
 * cannot be parsed isolates the pods it selects and allows nothing.
 *
 * <pre>
 *   pods, namespaces ─────────▶ ClusterPods ─────────┐
 *   networkpolicies ──▶ ObjectWatch ─▶ ObjectCache ──┼─▶ snapshot(), identify()
 *   clusternetworkpolicies ───▶ ClusterTiers ────────┤
 *   services, endpoints ──────▶ ClusterServices ─────┘
 * </pre>
 */
public final class ClusterPolicies implements PolicySource {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** Changes within this interval are reported together. */
    private static final Duration COALESCE_INTERVAL = Duration.ofMillis(20);

    /** How long a starting pod waits for its lookup at the API server. */
    private static final Duration POD_LOOKUP_TIMEOUT = Duration.ofSeconds(2);

    /** How long lookups are skipped after one has failed. */
    private static final Duration LOOKUP_BACKOFF = Duration.ofSeconds(5);

    private static final Pattern POD = Pattern.compile("([a-z0-9-]+)/([a-z0-9.-]+)");

    private final ApiClient api;
    private final Task notifier =
            new Task("cluster policies", this::notifyChanges).pause(COALESCE_INTERVAL);
    private final Interner interner = new Interner();
    private final Runnable podsListener = notifier::trigger;
    private final ObjectCache<ClusterPolicy, PolicyView> policies =
            new ObjectCache<>(_ -> true, PolicyView::of, notifier::trigger);
    private final ObjectWatch<ClusterPolicy> watch;
    private final ClusterTiers tiers;
    private final ServiceRanges serviceRanges;
    private final ClusterPods pods;
    private final ClusterServices services;
    private volatile Runnable listener = () -> {};

    private volatile UnaryOperator<List<Workload>> withAddresses =
            all -> all.stream().filter(pod -> !pod.addresses().isEmpty()).toList();

    /** A {@link System#nanoTime} value. */
    private volatile long backoffUntilNanos = System.nanoTime();

    /** Kept so that a repeated error is logged only once. */
    private volatile String lastLookupError = "";

    public ClusterPolicies(ApiClient api) {
        this(api, ObjectWatch.Timeouts.DEFAULT);
    }

    /** With watches that it shares with others. */
    public ClusterPolicies(ApiClient api, ClusterServices services, ClusterPods pods) {
        this(api, ObjectWatch.Timeouts.DEFAULT, services, pods);
    }

    ClusterPolicies(ApiClient api, ObjectWatch.Timeouts times) {
        this(api, times, new ClusterServices(api, times), new ClusterPods(api, times));
    }

    private ClusterPolicies(
            ApiClient api, ObjectWatch.Timeouts times, ClusterServices services, ClusterPods pods) {
        this.api = api;
        this.services = services;
        this.pods = pods;
        watch = new ObjectWatch<>(api, ClusterPolicy.kind(interner), times, policies);
        tiers = new ClusterTiers(api, times, interner, notifier::trigger);
        serviceRanges = new ServiceRanges(api, services, notifier::trigger);
        services.addListener(notifier::trigger);
    }

    /** Sets the function that corrects the pods' addresses, and omits the pods without any. */
    public ClusterPolicies joinedBy(UnaryOperator<List<Workload>> join) {
        withAddresses = join;
        return this;
    }

    /** Keeps the ClusterNetworkPolicies for the next daemon, in case it cannot read them. */
    public ClusterPolicies savingTiersIn(StateStore store) {
        tiers.saveIn(store);
        return this;
    }

    /** The node of a pod; empty if it has none. */
    public Optional<String> nodeOf(Workload pod) {
        return pods.find(pod.namespace(), pod.name()).map(Pod::node);
    }

    /**
     * All policies.
     *
     * @param trouble describes the policies that could not be parsed
     */
    private record PolicyView(
            List<ClusterPolicy> objects,
            List<NamespacePolicy> enforced,
            List<NamespacePolicy> audited,
            Optional<String> trouble) {
        static PolicyView of(Stream<ClusterPolicy> read) {
            List<ClusterPolicy> all = read.toList();
            Map<Boolean, List<ClusterPolicy>> byAudit =
                    all.stream().collect(Collectors.partitioningBy(one -> one.meta().isAudited()));
            return new PolicyView(
                    all,
                    byAudit.get(false).stream().map(ClusterPolicy::policy).toList(),
                    byAudit.get(true).stream().map(ClusterPolicy::policy).toList(),
                    ClusterPolicy.summary(
                            byAudit.get(false).stream().map(ClusterPolicy::parseError),
                            "it allows nothing until corrected"));
        }
    }

    /**
     * A warning for each policy that is not enforced as written.
     *
     * @param shortfalls why this node cannot enforce valid policies, by their names
     */
    public List<ObjectWarning> warnings(Map<String, Finding> shortfalls) {
        return Stream.concat(
                        tiers.all().flatMap(one -> one.warnings(shortfalls)),
                        policies.view().objects().stream().flatMap(one -> one.warnings(shortfalls)))
                .toList();
    }

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        listener = changed;
        scheduler.add(notifier);
        pods.subscribe(podsListener);
        watch.start();
        tiers.start(scheduler);
        services.start();
        serviceRanges.start(scheduler);
    }

    private void notifyChanges() {
        if (isReady()) {
            listener.run();
        }
    }

    /** Enforcing policies before the pods and services they allow are known would block those. */
    @Override
    public boolean isReady() {
        return pods.isSynced() && policies.isSynced() && tiers.isReady() && services.isSynced();
    }

    @Override
    public Snapshot snapshot() {
        if (!isReady()) {
            return Snapshot.EMPTY;
        }
        // One read of each, so that a policy whose annotation changes is in exactly one list.
        PolicyView plain = policies.view();
        Map<Boolean, List<TieredPolicy>> tieredByAudit =
                tiers.all()
                        .collect(
                                Collectors.partitioningBy(
                                        one -> one.meta().isAudited(),
                                        Collectors.mapping(
                                                TieredObject::policy, Collectors.toList())));
        return new Snapshot(
                plain.enforced(),
                pods.namespaces(),
                withAddresses.apply(pods.all()),
                services.served(),
                List.of(),
                tieredByAudit.get(false),
                new AuditedPolicies(plain.audited(), tieredByAudit.get(true)));
    }

    @Override
    public AddressRanges ranges() {
        return new AddressRanges(List.of(), serviceRanges.all());
    }

    /** Looks the pod up by name: the API server learns its addresses only after it has started. */
    @Override
    public Optional<Workload> identify(LocalEndpoint endpoint) {
        Matcher pod = POD.matcher(endpoint.name());
        if (!pod.matches()) {
            return Optional.empty();
        }
        return pods.find(pod.group(1), pod.group(2))
                .map(Pod::workload)
                .or(() -> lookUp(pod.group(1), pod.group(2)))
                .map(found -> found.at(endpoint.addresses()));
    }

    /** Queries the API server directly, because the watch may be lagging or broken. */
    private Optional<Workload> lookUp(String namespace, String name) {
        if (System.nanoTime() - backoffUntilNanos < 0) {
            return Optional.empty();
        }
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + name;
        FutureTask<Optional<Workload>> lookup =
                new FutureTask<>(() ->
                        api.find(
                                        path,
                                        in -> {
                                            in.nextToken();
                                            return PodParser.read(in, interner);
                                        })
                                .flatMap(ObjectWatch.Item::object)
                                .map(Pod::workload));
        Threads.start("weaved-pod", lookup);
        String reason;
        try {
            Optional<Workload> found =
                    lookup.get(POD_LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            lastLookupError = "";
            return found;
        } catch (ExecutionException e) {
            reason = ApiClient.oneLine(String.valueOf(e.getCause().getMessage()));
        } catch (TimeoutException _) {
            reason = "the request to the API server timed out";
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            reason = "interrupted";
        }
        lookup.cancel(true);
        backoffUntilNanos = System.nanoTime() + LOOKUP_BACKOFF.toNanos();
        if (!reason.equals(lastLookupError)) {
            LOG.log(
                    Level.WARNING,
                    "cannot get labels of pod " + namespace + "/" + name + ": " + reason);
        }
        lastLookupError = reason;
        return Optional.empty();
    }

    @Override
    public Optional<String> trouble() {
        return pods.trouble()
                .or(watch::trouble)
                .or(services::trouble)
                .or(() -> policies.view().trouble())
                .or(tiers::trouble);
    }

    @Override
    public List<Finding> findings() {
        return tiers.findings();
    }

    @Override
    public void close() {
        pods.unsubscribe(podsListener);
        watch.close();
        tiers.close();
        services.close();
        serviceRanges.close();
        notifier.cancel();
    }
}
