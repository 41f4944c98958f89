package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Soak;
import weave.tools.chart.Chart;

/**
 * {@code kubectl apply} of the manifest's DaemonSet over its predecessors must leave nothing of
 * them. No pod starts, because the test's namespace lacks the service account.
 */
@InCluster
@Soak
@Tag("chart")
@Tag("oldest")
class ManifestUpgradeIT {
    private static final Path MANIFEST = Chart.SHARE.resolve("weave.yaml");
    private static final String RELEASED =
            "6a4af6f9:tools/src/main/dist/share/kubernetes/weave.yaml";

    /** A stand-in with the name, the selector and the three containers of Weave Net's. */
    private static final String WEAVE_NET =
            """
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: weave-net}
            spec:
              selector: {matchLabels: {name: weave-net}}
              template:
                metadata: {labels: {name: weave-net}}
                spec:
                  hostNetwork: true
                  serviceAccountName: weave-net
                  initContainers: [{name: weave-init, image: "old:1"}]
                  containers:
                  - name: weave
                    image: "old:1"
                    command: [launch]
                    env: [{name: HOSTNAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
                    readinessProbe: {httpGet: {host: 127.0.0.1, path: /status, port: 6784}}
                    securityContext: {privileged: true}
                    volumeMounts: [{name: weavedb, mountPath: /weavedb}]
                  - {name: weave-npc, image: "old:1"}
                  volumes: [{name: weavedb, hostPath: {path: /var/lib/weave}}]
            """;

    @TempDir private Path folder;

    @Test
    void shouldLeaveNothingOfWeaveNetWhenAppliedOverIt(Cluster cluster) throws IOException {
        assertReplaces(cluster, "over-weave-net", WEAVE_NET);
    }

    @Test
    void shouldLeaveNothingOfTheReleaseWhenAppliedOverIt(Cluster cluster) throws IOException {
        assertReplaces(cluster, "over-release", Chart.run("git", "show", RELEASED).orFail());
    }

    @Test
    void shouldReplaceTheProbeWhenWeaveNetWasNotAppliedByKubectl(Cluster cluster)
            throws IOException {
        try (Workspace space = new Workspace(cluster, "over-created")) {
            space.kubectl("create -f " + Files.writeString(folder.resolve("old.yaml"), WEAVE_NET));
            String result = apply(space, Files.readString(MANIFEST), "--validate=true");
            assertFalse(result.contains("httpGet"), result);
        }
    }

    private void assertReplaces(Cluster cluster, String hint, String old) throws IOException {
        String current = Files.readString(MANIFEST);
        try (Workspace space = new Workspace(cluster, hint)) {
            String fresh = apply(space, current, "--validate=true");
            space.kubectl("delete daemonset/weave-net");
            // Before Kubernetes 1.30 the released manifest is not valid.
            apply(space, old, "--validate=false");
            assertEquals(fresh, apply(space, current, "--validate=true"));
        }
    }

    /** Applies the manifest's DaemonSet, and returns the specification that results. */
    private String apply(Workspace space, String manifest, String option) throws IOException {
        JsonNode daemons = Chart.objects(manifest).get("DaemonSet");
        ((ObjectNode) daemons.path("metadata")).remove("namespace");
        Path file = Files.writeString(folder.resolve("daemonset.json"), daemons.toString());
        return space.kubectl("apply -o jsonpath={.spec} -f " + file + " " + option);
    }
}
