package weave.tools.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.tools.client.ReportClient;
import weave.tools.client.WeaveClient;
import weave.tools.report.Report;
import weave.tools.report.ServiceReport;

/** How the daemon of this host and its connections are. */
final class DaemonChecks {
    private final List<Finding> findings = new ArrayList<>();
    private boolean answers;
    private Optional<String> bridge = Optional.empty();

    private DaemonChecks() {}

    /**
     * @param port of this host's mesh
     */
    static DaemonChecks of(WeaveClient client, int port) {
        DaemonChecks checks = new DaemonChecks();
        try {
            boolean isReady = client.status("").isSuccess();
            ReportClient report = new ReportClient(client);
            checks.bridge = report.bridge();
            List<Report.Connection> connections = report.connections();
            List<ServiceReport> services = report.troubles();
            Judge judge = new Judge(port, report.targets());
            checks.answers = true;
            if (isReady) {
                checks.findings.add(Finding.ok("daemon", "answers"));
            }
            checks.findings.addAll(Judge.troubles(isReady, services));
            connections.forEach(one -> checks.findings.add(judge.connection(one, services)));
        } catch (IOException e) {
            checks.findings.add(
                    Finding.warn("daemon", "does not answer", "start it: weave launch <peer>..."));
        }
        return checks;
    }

    boolean answers() {
        return answers;
    }

    /** The daemon's own; empty if it did not tell. */
    Optional<String> bridge() {
        return bridge;
    }

    List<Finding> findings() {
        return findings;
    }
}
