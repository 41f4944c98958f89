package weave.tools.hosts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import weave.testkit.Await;
import weave.tools.hosts.AddressChecker.Holder;

/**
 * What must happen once the hosts of an {@link AddressHistory} are in contact: duplicates are
 * reported, an operator removes them and repairs the ring, and allocation resumes.
 */
final class HistoryHealing {
    private final HistoryMesh mesh;
    private final AddressChecker checker;
    private final Duration reportWithin;
    private int reported;

    HistoryHealing(HistoryMesh mesh, AddressChecker checker, Duration reportWithin) {
        this.mesh = mesh;
        this.checker = checker;
        this.reportWithin = reportWithin;
    }

    /** How many duplicates both holders' hosts have reported so far. */
    int reported() {
        return reported;
    }

    /** Waits until one of these hosts stays out of the mesh because another has its name. */
    void awaitCloneReported(HistoryHost... hosts) {
        Await.until(
                "one of " + List.of(hosts) + " is not ready and reports DuplicatePeerName",
                reportWithin,
                () -> List.of(hosts).stream().anyMatch(HistoryHost::isRefusedAsClone));
    }

    /** Requires the report of every duplicate, and then removes one of its holders. */
    void resolveDuplicates(RandomGenerator random) {
        SortedMap<String, List<Holder>> duplicates = checker.duplicates();
        if (duplicates.isEmpty()) {
            return;
        }
        // A daemon may withdraw its bridge's address by itself, so the interfaces are read again.
        Await.until(
                () -> "both hosts report DuplicateAddress for each of " + checker.duplicates(),
                reportWithin,
                () ->
                        checker.duplicates().values().stream()
                                .flatMap(List::stream)
                                .allMatch(HistoryHealing::isReported));
        reported += duplicates.size();
        // The rings may still conflict; that must not lead to further duplicates.
        mesh.running().forEach(host -> host.attach("", host::isWaiting));
        checker.check(_ -> false);
        for (List<Holder> holders : checker.duplicates().values()) {
            int kept = random.nextInt(holders.size());
            for (Holder holder : holders) {
                if (!holder.equals(holders.get(kept))) {
                    release(holder);
                }
            }
        }
        Await.until(
                () -> "the duplicates are gone: " + checker.duplicates(),
                Host.SOON,
                () -> checker.duplicates().isEmpty());
        checker.check(_ -> false);
    }

    private static boolean isReported(Holder holder) {
        return holder.host().subjects("DuplicateAddress").contains(holder.address());
    }

    private static void release(Holder holder) {
        HistoryHost host = holder.host();
        if (!holder.isContainer()) {
            host.post("/hide", "address=" + holder.address(), HistoryMesh::isOverdue);
        } else if (host.containers().contains(holder.namespace())) {
            host.detach(holder.namespace(), HistoryMesh::isOverdue);
        }
    }

    /** Requires that every member allocates, and that no conflict remains. */
    void awaitAllocation() {
        for (HistoryHost member : mesh.members()) {
            attach(member);
        }
        checker.check(_ -> false);
        repair();
    }

    /** Repairs until no host reports a conflict. */
    void repair() {
        Await.until("repair ends the ring conflict", Host.SOON, () -> !mesh.repairIfReported());
    }

    /** Requires an address for a new container; repairs the ring if a conflict holds it back. */
    String attach(HistoryHost host) {
        AtomicReference<Optional<HttpAnswer>> last = new AtomicReference<>();
        Await.until(
                () -> host + " allocates: " + last.get().map(String::valueOf).orElse("it waits"),
                Host.SOON,
                () -> {
                    last.set(host.attach("", this::repairWhileWaiting));
                    return last.get().filter(HistoryHost::isOk).isPresent();
                });
        return last.get().orElseThrow().body().strip();
    }

    private boolean repairWhileWaiting(Duration open) {
        mesh.repairIfReported();
        return HistoryMesh.isOverdue(open);
    }
}
