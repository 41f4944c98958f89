package weave.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/** A request for one number: {@code struct ethtool_value} of {@code <linux/ethtool.h>}. */
public final class EthtoolValue {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(JAVA_INT.withName("cmd"), JAVA_INT.withName("data"))
                    .withName("ethtool_value");

    private static final long CMD = Layouts.offset(LAYOUT, "cmd");
    private static final long DATA = Layouts.offset(LAYOUT, "data");

    private EthtoolValue() {}

    public static void cmd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + CMD, value);
    }

    /** The result. */
    public static int data(MemorySegment memory, long base) {
        return memory.get(JAVA_INT, base + DATA);
    }
}
