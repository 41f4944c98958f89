package weave.tools.daemon;

import java.util.List;
import java.util.Optional;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;

/** Reports a state file that cannot be written. */
public record StateService(StateStore store) implements Service {
    @Override
    public String name() {
        return "state";
    }

    @Override
    public Optional<String> trouble() {
        return store.writeFailure()
                .map(why -> why + "; attached containers keep working, new ones get no address");
    }

    @Override
    public List<Finding> findings() {
        String remedy = "free some space on that disk, or mount it writable";
        return trouble().stream()
                .map(message -> Finding.fail("StateNotWritable", "state", message, remedy))
                .toList();
    }

    @Override
    public void close() {}
}
