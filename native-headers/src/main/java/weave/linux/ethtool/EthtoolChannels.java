package weave.linux.ethtool;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/** A NIC's numbers of queues: {@code struct ethtool_channels} of {@code <linux/ethtool.h>}. */
public final class EthtoolChannels {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_INT.withName("cmd"),
                            JAVA_INT.withName("max_rx"),
                            JAVA_INT.withName("max_tx"),
                            JAVA_INT.withName("max_other"),
                            JAVA_INT.withName("max_combined"),
                            JAVA_INT.withName("rx_count"),
                            JAVA_INT.withName("tx_count"),
                            JAVA_INT.withName("other_count"),
                            JAVA_INT.withName("combined_count"))
                    .withName("ethtool_channels");

    private static final long CMD = Layouts.offset(LAYOUT, "cmd");
    private static final long MAX_TX = Layouts.offset(LAYOUT, "max_tx");
    private static final long MAX_COMBINED = Layouts.offset(LAYOUT, "max_combined");

    private EthtoolChannels() {}

    public static void cmd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + CMD, value);
    }

    public static int max_tx(MemorySegment memory, long base) {
        return memory.get(JAVA_INT, base + MAX_TX);
    }

    public static int max_combined(MemorySegment memory, long base) {
        return memory.get(JAVA_INT, base + MAX_COMBINED);
    }
}
