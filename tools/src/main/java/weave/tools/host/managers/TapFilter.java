package weave.tools.host.managers;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SOCKET_FILTER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R10;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;

import java.lang.foreign.Arena;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.tun.TunConstants;

/**
 * Drops the frames that the host sends from the TAP's own MAC address, such as a network manager's
 * DHCP requests. Any container could answer those, and become the host's router and DNS server
 * before a repair. The host's real traffic has the bridge's address.
 */
public final class TapFilter {
    private static final int SOURCE_OFFSET = 6;
    private static final int MAC_LENGTH = 6;
    private static final int SOURCE = -8;

    private TapFilter() {}

    /**
     * Replaces the device's filter. The kernel removes it with the device.
     *
     * @param queue the descriptor of any of its queues
     * @throws LinuxException if the kernel refuses, as it may without {@code CAP_BPF}
     */
    public static void attach(int queue, long mac) {
        try (BpfProgram program =
                        BpfProgram.load("weave_tap_own", BPF_PROG_TYPE_SOCKET_FILTER, code(mac));
                Arena arena = Arena.ofConfined()) {
            long argument = arena.allocateFrom(JAVA_INT, program.fd()).address();
            LinuxException.check(
                    "ioctl(TUNSETFILTEREBPF)",
                    Files.ioctl(new CallState(), queue, TunConstants.TUNSETFILTEREBPF, argument));
        }
    }

    /** The result is the number of bytes to keep. */
    private static BpfCode code(long mac) {
        BpfAssembler asm = new BpfAssembler();
        asm.mov(R6, R1)
                .mov(R2, SOURCE_OFFSET)
                .loadPacketBytes(R6, new Location(R10, SOURCE, MAC_LENGTH))
                .load32(R0, R6, SkBuff.LEN_OFFSET)
                .load32(R1, R10, SOURCE)
                .bigEndian32(R1)
                .loadImmediate64(R2, mac >>> Short.SIZE)
                .jumpIf(R1, NOT_EQUAL, R2, "end")
                .load16(R1, R10, SOURCE + Integer.BYTES)
                .bigEndian16(R1)
                .jumpIf(R1, NOT_EQUAL, (int) (mac & 0xFFFF), "end")
                .mov(R0, 0)
                .label("end")
                .exit();
        return asm.assemble();
    }
}
