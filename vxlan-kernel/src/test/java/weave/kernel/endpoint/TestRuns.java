package weave.kernel.endpoint;

import java.util.Set;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.maps.ContextOffsets;
import weave.linux.bpf.SkBuff;

/** Loads the endpoint programs so that test runs can say which interface a frame arrived by. */
final class TestRuns {
    /** Linux 5 refuses {@code ingress_ifindex} in a test run, so {@code priority} stands in. */
    static final int ARRIVAL_OFFSET =
            System.getProperty("os.version").startsWith("5.")
                    ? SkBuff.PRIORITY_OFFSET
                    : SkBuff.INGRESS_IFINDEX_OFFSET;

    /** No test run can set {@code tc_index}, so the last word of {@code cb} stands in. */
    static final int TAG_OFFSET = SkBuff.CB_OFFSET + 4 * Integer.BYTES;

    private static final ContextOffsets OFFSETS =
            new ContextOffsets(ARRIVAL_OFFSET, TAG_OFFSET, false);

    private TestRuns() {}

    static PolicyEnforcer open() {
        return open(PolicyEnforcer.TABLE_SIZE);
    }

    static PolicyEnforcer open(int tableSize) {
        return PolicyEnforcer.open(
                "lo",
                Set.of(PolicyEnforcer.Stage.values()),
                tableSize,
                new ProgramKeeper(),
                OFFSETS);
    }

    static PolicyEnforcer openWithoutPolicy() {
        return PolicyEnforcer.open(
                "lo",
                Set.of(PolicyEnforcer.Stage.FLOWS),
                PolicyEnforcer.TABLE_SIZE,
                new ProgramKeeper(),
                OFFSETS);
    }
}
