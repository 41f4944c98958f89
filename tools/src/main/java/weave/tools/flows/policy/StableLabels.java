package weave.tools.flows.policy;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import weave.core.policy.Workload;
import weave.tools.policy.file.NameSyntax;

/** Chooses the labels that a workload's future containers will have too. */
final class StableLabels {
    /** The labels that conventionally name a workload. */
    static final Set<String> IDENTIFYING =
            Set.of(
                    "app",
                    "app.kubernetes.io/name",
                    "app.kubernetes.io/instance",
                    "app.kubernetes.io/component",
                    "k8s-app",
                    "name",
                    "component",
                    "role",
                    "run",
                    "service",
                    "tier");

    /** These name a workload on their own. */
    static final Set<String> OF_RUNTIME =
            Set.of(
                    "com.docker.compose.project",
                    "com.docker.compose.service",
                    "com.docker.swarm.service.name");

    /** Keys whose values differ between replicas, runs or builds. */
    private static final Pattern VOLATILE =
            Pattern.compile(
                    "(.*[-_./])?(hash|uid|uuid|sha|commit|checksum|revision"
                            + "|generation|index|date|timestamp|chart|pod-name)");

    /** Keys that runtimes and images add. */
    private static final Pattern GENERATED =
            Pattern.compile(
                    "maintainer|(com\\.docker|desktop\\.docker|io\\.podman|io\\.buildah"
                            + "|org\\.opencontainers|org\\.label-schema)\\..*");

    private StableLabels() {}

    /** The stable labels that all replicas share, and that Kubernetes accepts. */
    static SortedMap<String, String> of(WorkloadId id, List<Workload> replicas) {
        SortedMap<String, String> common = new TreeMap<>(replicas.getFirst().labels());
        replicas.forEach(one -> common.entrySet().retainAll(one.labels().entrySet()));
        common.keySet()
                .removeIf(key ->
                        !isStable(key)
                                || (key.endsWith("job-name") && !id.ownerKind().equals("Job")));
        common.values().removeIf(value -> value.isEmpty() || !NameSyntax.isLabelValue(value));
        return common;
    }

    /** A version changes with an upgrade, so it serves only to tell two workloads apart. */
    static boolean isVersion(String key) {
        return key.endsWith("version");
    }

    private static boolean isStable(String key) {
        return OF_RUNTIME.contains(key)
                || (NameSyntax.isLabelKey(key)
                        && !VOLATILE.matcher(key).matches()
                        && !GENERATED.matcher(key).matches());
    }
}
