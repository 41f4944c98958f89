package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.kernel.attach.ProgramFault;
import weave.kernel.attach.ProgramSlot.Role;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/**
 * Logs and lists the faults of the daemon's BPF programs. Faults with the same cause share one
 * finding, because a monitoring agent attaches to every port. Thread-safe.
 */
final class ProgramFaults {
    static final Duration FINDING_LIFETIME = Duration.ofMinutes(10);

    private static final Logger LOG = System.getLogger("weaved");
    private static final int FINDINGS_MAX = 10;
    private static final int LINKS_SHOWN = 5;
    private static final String REMEDY =
            "make that software skip these interfaces, or attach behind weaved: last at TCX, or at"
                    + " a tc priority above 6784";

    private final BooleanSupplier hasPolicy;
    private final LongSupplier nanoTime;

    /** The oldest first. */
    private final Map<Cause, Repair> repairs = new LinkedHashMap<>();

    private Map<Cause, Set<String>> persistent = Map.of();

    /** What a group of faults has in common. */
    private record Cause(boolean isEndpoint, boolean isMissing, String other, String obstacle) {
        static Cause of(ProgramFault fault) {
            return new Cause(
                    fault.role() == Role.ENDPOINT,
                    fault.isMissing(),
                    fault.other().orElse(""),
                    fault.obstacle().orElse(""));
        }

        String programs(Set<String> links) {
            String more = links.size() > LINKS_SHOWN ? " and others" : "";
            return (isEndpoint ? "the endpoint programs on " : "the datapath programs on ")
                    + links.stream().limit(LINKS_SHOWN).collect(Collectors.joining(", "))
                    + more;
        }
    }

    private record Repair(Set<String> links, long nanos) {}

    ProgramFaults(BooleanSupplier hasPolicy, LongSupplier nanoTime) {
        this.hasPolicy = hasPolicy;
        this.nanoTime = nanoTime;
    }

    /** Takes the result of one check. */
    synchronized void update(List<ProgramFault> faults) {
        if (faults.isEmpty()) {
            persistent = Map.of();
            return;
        }
        group(faults, fault -> fault.obstacle().isEmpty()).forEach(this::addRepair);
        Map<Cause, Set<String>> now = group(faults, fault -> fault.obstacle().isPresent());
        now.forEach((cause, links) -> {
            // A nameless program has another id each time that its agent reloads it.
            if (!persistent.containsValue(links)) {
                LOG.log(Level.WARNING, failure(cause, links).message());
            }
        });
        persistent = now;
    }

    private static Map<Cause, Set<String>> group(
            List<ProgramFault> faults, Predicate<ProgramFault> which) {
        return faults.stream()
                .filter(which)
                .collect(
                        Collectors.groupingBy(
                                Cause::of,
                                LinkedHashMap::new,
                                Collectors.mapping(
                                        ProgramFault::link,
                                        Collectors.toCollection(LinkedHashSet::new))));
    }

    private void addRepair(Cause cause, Set<String> links) {
        LOG.log(Level.WARNING, repaired(cause, links));
        expire();
        Repair earlier = repairs.remove(cause);
        if (earlier != null) {
            earlier.links.stream().limit(LINKS_SHOWN + 1).forEach(links::add);
        }
        repairs.put(cause, new Repair(links, nanoTime.getAsLong()));
        if (repairs.size() > FINDINGS_MAX) {
            repairs.remove(repairs.keySet().iterator().next());
        }
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        repairs.values().removeIf(one -> now - one.nanos > FINDING_LIFETIME.toNanos());
    }

    synchronized List<Finding> findings() {
        expire();
        List<Finding> findings = new ArrayList<>();
        persistent.entrySet().stream()
                .limit(FINDINGS_MAX)
                .forEach(one -> findings.add(failure(one.getKey(), one.getValue())));
        repairs.forEach((cause, repair) -> findings.add(warning(cause, repair.links)));
        return findings;
    }

    private static String repaired(Cause cause, Set<String> links) {
        String restored = "restored " + cause.programs(links);
        if (!cause.isMissing) {
            return restored + " to the first place, which " + cause.other + " had taken";
        }
        return restored
                + ", which another process had removed"
                + (cause.other.isEmpty() ? "" : "; " + cause.other + " is attached there");
    }

    private Finding warning(Cause cause, Set<String> links) {
        return Finding.warn(
                Reasons.PROGRAM_RESTORED,
                links.iterator().next(),
                repaired(cause, links)
                        + (affectsPolicy(cause) ? "; policy may have lapsed until then" : ""),
                cause.isMissing
                        ? "find the software that removes BPF programs or clsact qdiscs, and make"
                                + " it skip these interfaces"
                        : REMEDY);
    }

    private Finding failure(Cause cause, Set<String> links) {
        String what =
                cause.isMissing
                        ? "cannot attach " + cause.programs(links)
                        : cause.other + " runs before " + cause.programs(links);
        String risk = affectsPolicy(cause) ? ", so policy may not be enforced" : "";
        return new Finding(
                Reasons.PROGRAM_DISPLACED,
                affectsPolicy(cause) ? Finding.Severity.FAIL : Finding.Severity.WARN,
                links.iterator().next(),
                what + risk + ": " + cause.obstacle,
                cause.isMissing ? "" : REMEDY);
    }

    private boolean affectsPolicy(Cause cause) {
        return cause.isEndpoint && hasPolicy.getAsBoolean();
    }
}
