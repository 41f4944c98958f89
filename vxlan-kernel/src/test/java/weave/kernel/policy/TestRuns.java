package weave.kernel.policy;

import java.util.Set;
import weave.linux.bpf.SkBuff;

/** Loads the endpoint programs so that test runs can say which interface a frame arrived by. */
final class TestRuns {
    /** Linux 5 refuses {@code ingress_ifindex} in a test run, so {@code priority} stands in. */
    static final int ARRIVAL_OFFSET =
            System.getProperty("os.version").startsWith("5.")
                    ? SkBuff.PRIORITY_OFFSET
                    : SkBuff.INGRESS_IFINDEX_OFFSET;

    private TestRuns() {}

    static PolicyEnforcer open() {
        return PolicyEnforcer.open("lo", Set.of(PolicyEnforcer.Stage.values()), ARRIVAL_OFFSET);
    }

    static PolicyEnforcer openWithoutPolicy() {
        return PolicyEnforcer.open("lo", Set.of(PolicyEnforcer.Stage.FLOWS), ARRIVAL_OFFSET);
    }
}
