package weave.kernel.vxlan.maps;

import org.agrona.concurrent.UnsafeBuffer;
import weave.core.bulk.BulkTable;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Memory;

/** Maps {@link DatapathMaps#bulk} into the process, so that the agents read it for each frame. */
public final class BulkMapping implements AutoCloseable {
    private final long address;
    private final BulkTable table;
    private boolean isClosed;

    public BulkMapping(DatapathMaps maps) {
        address =
                LinuxException.check(
                        "map the table of bulk flows",
                        Memory.mmap(
                                new CallState(),
                                0,
                                BulkTable.LENGTH,
                                Memory.PROT_READ | Memory.PROT_WRITE,
                                Memory.MAP_SHARED,
                                maps.bulk().fd(),
                                0));
        table = new BulkTable(new UnsafeBuffer(address, BulkTable.LENGTH));
    }

    public BulkTable table() {
        return table;
    }

    /** To be called after the agents and the conductor have ended. */
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            Memory.munmap(new CallState(), address, BulkTable.LENGTH);
        }
    }
}
