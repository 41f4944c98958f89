package weave.tools.flows.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import weave.core.policy.Workload.NamedPort;

/**
 * The source or destination of a flow, as it was named when the flow was recorded. Absent text is
 * empty.
 *
 * @param group the Kubernetes namespace or the Compose project
 * @param workload a pod's owner or a Compose service; otherwise the name
 * @param ownerKind such as {@code Deployment}; only for pods
 * @param name empty if the end stands for a whole workload
 * @param host the nickname of a container's host
 * @param addresses all of a container; the one that a host used; the backends of a service
 * @param labels only with {@link FlowQuery#hasDetails}
 * @param ports a pod's named ports; only with {@link FlowQuery#hasDetails}
 */
public record FlowEnd(
        Kind kind,
        String group,
        String workload,
        String ownerKind,
        String name,
        String host,
        List<String> addresses,
        Map<String, String> labels,
        List<NamedPort> ports) {
    /** The peers that were too many to record separately. */
    public static final FlowEnd OVERFLOW = of(Kind.OVERFLOW, "(others)", List.of());

    /** What an end is. */
    public enum Kind {
        @JsonProperty("pod")
        POD,
        @JsonProperty("container")
        CONTAINER,
        @JsonProperty("host")
        HOST,

        /**
         * A Kubernetes service whose backend was not seen: it is off the overlay, or none was
         * chosen.
         */
        @JsonProperty("service")
        SERVICE,

        /**
         * Any other address. Its workload is {@code public}, {@code private} or {@code multicast}.
         */
        @JsonProperty("external")
        EXTERNAL,
        @JsonProperty("overflow")
        OVERFLOW
    }

    public FlowEnd {
        Objects.requireNonNull(kind);
        addresses = List.copyOf(addresses);
        labels = Map.copyOf(labels);
        ports = List.copyOf(ports);
    }

    /** An end without a group, which is its own workload. */
    public static FlowEnd of(Kind kind, String name, List<String> addresses) {
        return new FlowEnd(kind, "", name, "", name, "", addresses, Map.of(), List.of());
    }

    /** Whether it is a container or a pod. */
    public boolean isContainer() {
        return kind == Kind.POD || kind == Kind.CONTAINER;
    }

    /** {@code group/workload}, or only the workload if it has no group. */
    public String workloadName() {
        return group.isEmpty() ? workload : group + "/" + workload;
    }

    /** The name as other commands accept it; the workload's if the end stands for all of it. */
    public String displayName() {
        if (name.isEmpty()) {
            return workloadName();
        }
        return kind == Kind.POD || kind == Kind.SERVICE ? group + "/" + name : name;
    }

    /** The end that stands for this one's whole workload. */
    public FlowEnd asWorkload() {
        return new FlowEnd(
                kind, group, workload, ownerKind, "", "", List.of(), Map.of(), List.of());
    }

    public FlowEnd withoutDetails() {
        return new FlowEnd(
                kind, group, workload, ownerKind, name, host, addresses, Map.of(), List.of());
    }
}
