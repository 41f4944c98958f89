package weave.linux.route;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.StructLayout;

/**
 * The body of a message about a next hop object, which its attributes follow: {@code struct nhmsg}
 * of {@code <linux/nexthop.h>}.
 */
public final class Nhmsg {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_BYTE.withName("nh_family"),
                            JAVA_BYTE.withName("nh_scope"),
                            JAVA_BYTE.withName("nh_protocol"),
                            JAVA_BYTE.withName("resvd"),
                            JAVA_INT.withName("nh_flags"))
                    .withName("nhmsg");

    public static final long SIZE = LAYOUT.byteSize();

    private Nhmsg() {}
}
