package weave.tools.policy.source;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.core.policy.NamespacePolicy;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.ControlLoop;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.RemoteHosts;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Leaves the tables of a predecessor that saved no workloads in force, by not being ready, until
 * the peers have sent theirs. A revocation, or a change of the policies or of the local workloads,
 * ends that at once, because only new tables can apply it.
 */
public final class InheritedTables implements PolicySource {
    /** An older peer behind a Weave Net relay is heard with its periodic gossip, every 30 s. */
    static final Duration WAIT_MAX = Duration.ofSeconds(35);

    /** A host that has no peer by then probably has none. */
    static final Duration WAIT_ALONE_MAX = Duration.ofSeconds(10);

    /** Peers that only this host connects are unknown until they have redialled too. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    private static final Logger LOG = System.getLogger("weaved.policy");

    private final WorkloadRegistry registry;
    private final ControlLoop loop;
    private final RemoteHosts peers;
    private final PolicySource file;
    private final List<NamespacePolicy> policies;

    /** The local workloads when first asked; {@code null} until then. */
    private Local first;

    private volatile boolean isReleased;

    /** Services report a port again during the start, and may add its name. */
    private record Local(Map<Integer, Set<Cidr>> addresses, Map<String, String> names) {
        static Local of(List<Workload> workloads) {
            Local local = new Local(new HashMap<>(), new HashMap<>());
            for (Workload one : workloads) {
                local.names.put(one.id(), one.name());
                for (Workload.Interface own : one.interfaces()) {
                    local.addresses
                            .computeIfAbsent(own.port(), _ -> new HashSet<>())
                            .addAll(own.addresses());
                }
            }
            local.names.values().removeIf(String::isEmpty);
            return local;
        }

        boolean isStill(Local now) {
            return addresses.equals(now.addresses)
                    && names.keySet().stream()
                            .filter(now.names::containsKey)
                            .allMatch(id -> names.get(id).equals(now.names.get(id)));
        }
    }

    public InheritedTables(
            WorkloadRegistry registry, ControlLoop loop, RemoteHosts peers, PolicySource file) {
        this.registry = registry;
        this.loop = loop;
        this.peers = peers;
        this.file = file;
        this.policies = file.snapshot().policies();
    }

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        LOG.log(Level.INFO, "Keeping the enforced policies until the other hosts have reported");
        checkLater(loop.nanoTime(), false, changed);
        loop.execute(() -> peers.onRevocation(() -> release(changed)));
    }

    private void release(Runnable changed) {
        isReleased = true;
        changed.run();
    }

    private void checkLater(long beganNanos, boolean hadAllReported, Runnable changed) {
        loop.schedule(
                SETTLE_TIME.toNanos(),
                () -> {
                    boolean haveAllReported = peers.haveAllReported();
                    Duration limit = peers.isAlone() ? WAIT_ALONE_MAX : WAIT_MAX;
                    if ((hadAllReported && haveAllReported)
                            || loop.nanoTime() - beganNanos >= limit.toNanos()) {
                        release(changed);
                    } else if (!isReleased) {
                        checkLater(beganNanos, haveAllReported, changed);
                    }
                });
    }

    @Override
    public synchronized boolean isReady() {
        if (!isReleased) {
            Local now = Local.of(registry.snapshot().local());
            if (first == null) {
                first = now;
            }
            if (!first.isStill(now) || !file.snapshot().policies().equals(policies)) {
                isReleased = true;
            }
        }
        return isReleased;
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.EMPTY;
    }
}
