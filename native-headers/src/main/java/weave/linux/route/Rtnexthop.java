package weave.linux.route;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/**
 * The header of one next hop in {@code RTA_MULTIPATH}, which its attributes follow: {@code struct
 * rtnexthop} of {@code <linux/rtnetlink.h>}.
 */
public final class Rtnexthop {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_SHORT.withName("rtnh_len"),
                            JAVA_BYTE.withName("rtnh_flags"),
                            JAVA_BYTE.withName("rtnh_hops"),
                            JAVA_INT.withName("rtnh_ifindex"))
                    .withName("rtnexthop");

    public static final long SIZE = LAYOUT.byteSize();

    private static final long RTNH_LEN = Layouts.offset(LAYOUT, "rtnh_len");
    private static final long RTNH_FLAGS = Layouts.offset(LAYOUT, "rtnh_flags");
    private static final long RTNH_IFINDEX = Layouts.offset(LAYOUT, "rtnh_ifindex");

    private Rtnexthop() {}

    public static int rtnh_len(MemorySegment memory, long base) {
        return Short.toUnsignedInt(memory.get(JAVA_SHORT, base + RTNH_LEN));
    }

    public static int rtnh_flags(MemorySegment memory, long base) {
        return Byte.toUnsignedInt(memory.get(JAVA_BYTE, base + RTNH_FLAGS));
    }

    public static int rtnh_ifindex(MemorySegment memory, long base) {
        return memory.get(JAVA_INT, base + RTNH_IFINDEX);
    }
}
