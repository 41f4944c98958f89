package weave.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/** The sizes of a NIC's rings: {@code struct ethtool_ringparam} of {@code <linux/ethtool.h>}. */
public final class EthtoolRingparam {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_INT.withName("cmd"),
                            MemoryLayout.paddingLayout(16),
                            JAVA_INT.withName("rx_pending"),
                            MemoryLayout.paddingLayout(12))
                    .withName("ethtool_ringparam");

    private static final long CMD = Layouts.offset(LAYOUT, "cmd");
    private static final long RX_PENDING = Layouts.offset(LAYOUT, "rx_pending");

    private EthtoolRingparam() {}

    public static void cmd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + CMD, value);
    }

    /** The current number of descriptors in each receive ring. */
    public static int rx_pending(MemorySegment memory, long base) {
        return memory.get(JAVA_INT, base + RX_PENDING);
    }
}
