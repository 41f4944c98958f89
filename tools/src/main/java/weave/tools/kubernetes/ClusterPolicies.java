package weave.tools.kubernetes;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Workload;
import weave.tools.policy.PolicyControl;
import weave.tools.policy.PolicySource;
import weave.tools.policy.Tenant;

/**
 * The network policies of a cluster, and whom they speak of. A policy that is not understood
 * isolates those that it selects and allows nothing.
 *
 * <pre>
 *   pods ─────────────▶ ObjectWatch ─▶ KnownObjects ─┐
 *   namespaces ───────▶ ObjectWatch ─▶ KnownObjects ─┼─▶ now(), identify()
 *   networkpolicies ──▶ ObjectWatch ─▶ KnownObjects ─┤
 *   services, endpoints ──────▶ ClusterServices ─────┘
 * </pre>
 */
public final class ClusterPolicies implements PolicySource {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** Changes that come together are told together. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** How long a pod that starts may wait to be known. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** How long nobody waits any more for a server that has not answered. */
    private static final Duration REST = Duration.ofSeconds(5);

    private static final Pattern POD = Pattern.compile("([a-z0-9-]+)/([a-z0-9.-]+)");

    private final ApiClient api;
    private final Semaphore news = new Semaphore(0);
    private final Twins twins = new Twins();
    private final KnownObjects<Workload, List<Workload>> pods =
            new KnownObjects<>(pod -> !pod.addresses().isEmpty(), Stream::toList, news::release);
    private final KnownObjects<Map<String, String>, Map<String, Map<String, String>>> namespaces =
            new KnownObjects<>(_ -> true, ClusterPolicies::byName, news::release);
    private final KnownObjects<ClusterPolicy, Wishes> policies =
            new KnownObjects<>(_ -> true, Wishes::of, news::release);
    private final List<ObjectWatch<?>> watches;
    private final ClusterServices services;
    private Thread teller;

    /** By the clock of {@link System#nanoTime}. */
    private volatile long restUntil = System.nanoTime();

    /** Why it did not answer; told once. */
    private volatile String silence = "";

    public ClusterPolicies(ApiClient api) {
        this(api, ObjectWatch.Times.USUAL);
    }

    ClusterPolicies(ApiClient api, ObjectWatch.Times times) {
        this.api = api;
        this.services = new ClusterServices(api, times, twins, news::release);
        this.watches =
                List.of(
                        new ObjectWatch<>(api, PodParser.kind(twins), times, pods),
                        new ObjectWatch<>(api, NamespaceLabels.kind(twins), times, namespaces),
                        new ObjectWatch<>(api, ClusterPolicy.kind(twins), times, policies));
    }

    private static Map<String, Map<String, String>> byName(Stream<Map<String, String>> all) {
        return all.collect(
                Collectors.toUnmodifiableMap(
                        labels -> labels.get(PolicyControl.NAMESPACE_LABEL), labels -> labels));
    }

    /**
     * All policies.
     *
     * @param trouble with those that were not understood
     */
    private record Wishes(List<NamespacePolicy> all, Optional<String> trouble) {
        static Wishes of(Stream<ClusterPolicy> read) {
            List<ClusterPolicy> policies = read.toList();
            List<String> refusals =
                    policies.stream()
                            .map(ClusterPolicy::refusal)
                            .filter(refusal -> !refusal.isEmpty())
                            .sorted()
                            .toList();
            String others = refusals.size() > 1 ? " (and " + (refusals.size() - 1) + " more)" : "";
            return new Wishes(
                    policies.stream().map(ClusterPolicy::policy).toList(),
                    refusals.stream()
                            .findFirst()
                            .map(refusal -> refusal + "; until then it allows nothing" + others));
        }
    }

    @Override
    public void begin(Runnable changed) {
        teller = Thread.ofVirtual().name("weaved-policies").start(() -> tell(changed));
        watches.forEach(ObjectWatch::start);
        services.start();
    }

    private void tell(Runnable changed) {
        try {
            while (true) {
                news.acquire();
                news.drainPermits();
                if (isReady()) {
                    changed.run();
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    /** Policies without the pods and services that they allow would cut these off. */
    @Override
    public boolean isReady() {
        return pods.isListed()
                && namespaces.isListed()
                && policies.isListed()
                && services.isListed();
    }

    @Override
    public Snapshot now() {
        return isReady()
                ? new Snapshot(
                        policies.view().all(), namespaces.view(), pods.view(), services.all())
                : Snapshot.NOTHING;
    }

    /**
     * Finds out which pod that is. The API server hears of its addresses only after it has started.
     */
    @Override
    public Optional<Workload> identify(Tenant tenant) {
        Matcher pod = POD.matcher(tenant.who());
        if (!pod.matches()) {
            return Optional.empty();
        }
        return pods.find(pod.group(1), pod.group(2))
                .or(() -> ask(pod.group(1), pod.group(2)))
                .map(found -> found.at(tenant.addresses()));
    }

    /** Asks the API server, as the watch may be late or broken. */
    private Optional<Workload> ask(String namespace, String name) {
        if (System.nanoTime() - restUntil < 0) {
            return Optional.empty();
        }
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + name;
        FutureTask<Optional<Workload>> answer =
                new FutureTask<>(() ->
                        api.find(
                                        path,
                                        in -> {
                                            in.nextToken();
                                            return PodParser.read(in, twins);
                                        })
                                .flatMap(ObjectWatch.Item::object));
        Thread.ofVirtual().name("weaved-pod").start(answer);
        String why;
        try {
            Optional<Workload> found = answer.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            silence = "";
            return found;
        } catch (ExecutionException e) {
            why = ApiClient.oneLine(String.valueOf(e.getCause().getMessage()));
        } catch (TimeoutException _) {
            why = "the API server takes its time";
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            why = "interrupted";
        }
        answer.cancel(true);
        restUntil = System.nanoTime() + REST.toNanos();
        if (!why.equals(silence)) {
            LOG.log(Level.WARNING, "no labels of pod " + namespace + "/" + name + ": " + why);
        }
        silence = why;
        return Optional.empty();
    }

    @Override
    public Optional<String> trouble() {
        return watches.stream()
                .flatMap(watch -> watch.trouble().stream())
                .findFirst()
                .or(services::trouble)
                .or(() -> policies.view().trouble());
    }

    @Override
    public void close() {
        watches.forEach(ObjectWatch::close);
        services.close();
        if (teller != null) {
            teller.interrupt();
        }
    }
}
