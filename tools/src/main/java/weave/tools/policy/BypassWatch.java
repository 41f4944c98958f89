package weave.tools.policy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import weave.core.policy.PolicyTables;
import weave.gossip.mesh.Cancellable;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.host.monitor.HostState;
import weave.tools.policy.report.PolicyState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.namespace.EgressPaths;

/**
 * Reports containers that egress rules select, but whose default route or resolver is not on the
 * overlay. It looks when those containers or the host's links have changed. After that it revisits
 * only containers with a second interface, whose routes can change unannounced.
 */
final class BypassWatch implements AutoCloseable {
    /** A runtime adds the other networks and starts the process after the attachment. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    private static final Duration REVISIT_INTERVAL = Duration.ofSeconds(15);
    private static final int PAUSE_FACTOR = 20;
    private static final int FINDINGS_MAX = 10;

    private final HostState host;
    private final EgressPaths paths;
    private final Task task =
            new Task("policy bypasses", this::run)
                    .pause(SETTLE_TIME, PAUSE_FACTOR, REVISIT_INTERVAL)
                    .failsWith("cannot read the routes of containers");

    /** The second search after a change is for containers that start slowly. */
    private final AtomicInteger searchesDue = new AtomicInteger();

    private volatile Cancellable subscription = () -> {};

    /** The names of the containers with egress rules, by port. */
    private volatile Map<Integer, String> selected = Map.of();

    private volatile Map<Integer, EgressPaths.Result> results = Map.of();

    BypassWatch(HostState host, String bridge) {
        this.host = host;
        this.paths = new EgressPaths(host, bridge);
    }

    void begin(Scheduler scheduler) {
        scheduler.add(task);
        subscription = host.onChange(this::changed);
    }

    /** Called after each change of the enforced policies. Does not block. */
    void follow(PolicyState state) {
        Map<Integer, String> now = new HashMap<>();
        state.localByPort()
                .forEach((port, workload) -> {
                    if (state.enforced().subjects().get(port).egress() != PolicyTables.OPEN) {
                        now.put(port, workload.fullName());
                    }
                });
        boolean hasNew = !selected.keySet().containsAll(now.keySet());
        selected = now;
        if (hasNew) {
            changed();
        }
    }

    private void changed() {
        if (!selected.isEmpty()) {
            searchesDue.set(2);
            task.triggerAfter(SETTLE_TIME);
        }
    }

    private void run() {
        Set<Integer> ports = selected.keySet();
        boolean isSearch = searchesDue.get() > 0;
        if (isSearch) {
            paths.search(ports);
            searchesDue.decrementAndGet();
        }
        Map<Integer, EgressPaths.Result> next = new HashMap<>();
        for (int port : ports) {
            if (isSearch || results.containsKey(port)) {
                Optional<EgressPaths.Result> result = paths.inspect(port);
                result.filter(EgressPaths.Result::mayChange).ifPresent(one -> next.put(port, one));
                if (result.isEmpty() && !isSearch) {
                    // The processes by which the namespace was known have ended.
                    changed();
                }
            }
        }
        results = next;
        if (searchesDue.get() > 0 || !next.isEmpty()) {
            task.triggerAfter(REVISIT_INTERVAL);
        }
    }

    List<Finding> findings() {
        Map<Integer, EgressPaths.Result> known = results;
        Map<String, Finding> byName = new TreeMap<>();
        selected.forEach((port, name) ->
                Optional.ofNullable(known.get(port))
                        .filter(result -> !result.bypasses().isEmpty())
                        .ifPresent(result -> byName.put(name, finding(name, result))));
        return byName.values().stream().limit(FINDINGS_MAX).toList();
    }

    private static Finding finding(String container, EgressPaths.Result result) {
        return Finding.warn(
                Reasons.EGRESS_BYPASSES_POLICY,
                container,
                "egress rules see only the overlay traffic of %s, but %s"
                        .formatted(container, String.join(", and ", result.bypasses())),
                "route it and its DNS queries through the address of weave expose, and give it no"
                        + " other network; with Docker, use --network=none and weave attach, or an"
                        + " --internal network");
    }

    @Override
    public void close() {
        subscription.cancel();
        task.cancel();
    }
}
