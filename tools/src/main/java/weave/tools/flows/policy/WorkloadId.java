package weave.tools.flows.policy;

import java.util.Comparator;
import weave.tools.flows.model.FlowEnd;
import weave.tools.policy.file.PolicyNamespaces;

/** Identifies the replicas of one workload. */
record WorkloadId(String namespace, String group, String name, String ownerKind)
        implements Comparable<WorkloadId> {
    private static final Comparator<WorkloadId> ORDER =
            Comparator.comparing(WorkloadId::namespace)
                    .thenComparing(WorkloadId::group)
                    .thenComparing(WorkloadId::name)
                    .thenComparing(WorkloadId::ownerKind);

    static WorkloadId of(FlowEnd container) {
        boolean isPod = container.kind() == FlowEnd.Kind.POD;
        return new WorkloadId(
                isPod ? container.group() : PolicyNamespaces.DEFAULT,
                container.group(),
                container.workload(),
                container.ownerKind());
    }

    /** Whether it is in this namespace or Compose project. Empty text matches all. */
    boolean isIn(String scope) {
        return scope.isEmpty() || scope.equals(namespace) || scope.equals(group);
    }

    @Override
    public int compareTo(WorkloadId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return group.isEmpty() ? name : group + "/" + name;
    }
}
