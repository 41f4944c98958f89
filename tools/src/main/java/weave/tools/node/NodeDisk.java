package weave.tools.node;

import java.util.List;
import weave.gossip.store.StateStore;
import weave.tools.findings.Finding;

/** Reports a state file that cannot be written. */
record NodeDisk(StateStore store) implements Service {
    @Override
    public String name() {
        return "state";
    }

    @Override
    public List<Finding> findings() {
        return store.writeFailure().stream()
                .map(failure ->
                        Finding.fail(
                                "StateNotWritable",
                                "state",
                                failure
                                        + "; attached containers keep working, new ones get no"
                                        + " address",
                                "free some space on that disk, or mount it writable"))
                .toList();
    }

    @Override
    public void close() {}
}
