package weave.tools.cluster;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import weave.tools.check.DaemonFaults;

/** After a failure, finds the cluster's daemons that crashed or hang, for {@link DaemonFaults}. */
final class DaemonPodHealth implements AfterEachCallback, AfterAllCallback {
    private static final String RESTARTS =
            "-n kube-system get pods -l name=weave-net -o"
                    + " jsonpath={.items[*].status.containerStatuses[*].restartCount}";

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            Cluster.Resolver.started(context)
                    .ifPresentOrElse(
                            DaemonPodHealth::check,
                            () -> DaemonFaults.report("the cluster has not started"));
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }

    private static void check(Cluster cluster) {
        try (Daemons daemons = new Daemons(cluster)) {
            if (cluster.kubectl(RESTARTS).matches(".*[1-9].*")) {
                DaemonFaults.report("kubelet has restarted a daemon");
            }
            DaemonFaults.scan("a pod's log", daemons.logs());
            daemons.awaitReports("a response", report -> !report.isEmpty());
        } catch (AssertionError silent) {
            DaemonFaults.report("a daemon of the cluster does not respond");
        }
    }
}
