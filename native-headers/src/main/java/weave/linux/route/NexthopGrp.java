package weave.linux.route;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/**
 * One member of a next hop group; the value of {@code NHA_GROUP} is an array of them: {@code struct
 * nexthop_grp} of {@code <linux/nexthop.h>}.
 */
public final class NexthopGrp {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_INT.withName("id"),
                            JAVA_BYTE.withName("weight"),
                            MemoryLayout.paddingLayout(3))
                    .withName("nexthop_grp");

    public static final long SIZE = LAYOUT.byteSize();

    private static final long ID = Layouts.offset(LAYOUT, "id");

    private NexthopGrp() {}

    public static int id(MemorySegment memory, long base) {
        return memory.get(JAVA_INT, base + ID);
    }
}
