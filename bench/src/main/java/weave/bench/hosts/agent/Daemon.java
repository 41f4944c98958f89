package weave.bench.hosts.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import weave.bench.lab.Json;
import weave.bench.lab.Namespace;

/** A weaved on this host, and the temporary container that is attached to it. */
abstract class Daemon {
    final String containerName;

    /** Null until it is attached. */
    private Namespace container;

    Daemon(String hint) {
        containerName = Namespace.newName(hint);
    }

    /** Its report as JSON; empty while it does not respond. */
    abstract String report();

    /** The text of {@code weave status connections}. */
    abstract String connections();

    abstract List<Long> pids();

    abstract Janitor janitor();

    abstract void requestAttach(String cidr, String namespacePath);

    /** Starts to remove what the benchmark has created. */
    void release() {
        janitor().release();
    }

    final Optional<DaemonState> state() {
        JsonNode report = Json.parse(report());
        String bridge = report.path("Host").path("Bridge").asText();
        String mtu = ProcFiles.read("/sys/class/net/" + bridge + "/mtu");
        return report.has("Router") && !mtu.isEmpty()
                ? Optional.of(DaemonState.of(report, Integer.parseInt(mtu)))
                : Optional.empty();
    }

    final void attach(String cidr) {
        // It must be running before there is anything to remove.
        janitor();
        container = Namespace.createNamed(containerName);
        requestAttach(cidr, container.path());
    }

    final Optional<Namespace> container() {
        return Optional.ofNullable(container);
    }
}
