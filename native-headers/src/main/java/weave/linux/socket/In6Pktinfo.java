package weave.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/**
 * The source address and interface of an IPv6 datagram: {@code struct in6_pktinfo} of {@code
 * <netinet/in.h>}.
 *
 * <pre>
 *   0                16             20
 *   +----------------+--------------+
 *   | ipi6_addr (16) | ipi6_ifindex |
 *   +----------------+--------------+
 * </pre>
 */
public final class In6Pktinfo {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            MemoryLayout.sequenceLayout(16, JAVA_BYTE).withName("ipi6_addr"),
                            JAVA_INT.withName("ipi6_ifindex"))
                    .withName("in6_pktinfo");

    public static final long SIZE = LAYOUT.byteSize();

    public static final long IPI6_ADDR_OFFSET = Layouts.offset(LAYOUT, "ipi6_addr");

    private In6Pktinfo() {}
}
