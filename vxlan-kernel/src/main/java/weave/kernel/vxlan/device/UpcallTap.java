package weave.kernel.vxlan.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import weave.core.fastdp.UpcallPort;
import weave.core.frame.FrameBatch;
import weave.core.frame.FrameMemory;
import weave.core.port.TapPort;
import weave.core.tuning.Tuning;
import weave.linux.call.CallState;

/**
 * The TAP device by which {@code InboundProgram} hands frames to user space. It offers no offloads,
 * so that the kernel segments super-frames and completes checksums first.
 */
public final class UpcallTap implements UpcallPort, AutoCloseable {
    private static final int SLOT_LENGTH = 68 * 1024;
    private static final int BATCH = 64;

    private final TapPort tap;

    private UpcallTap(TapPort tap) {
        this.tap = tap;
    }

    /**
     * @param name the name of the device, at most 15 bytes
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static UpcallTap open(String name) {
        Tuning tuning = Tuning.builder().queues(1).offloads(false).batch(BATCH).build();
        TapPort tap = TapPort.open(name, tuning, SLOT_LENGTH).getFirst();
        keepQuiet(name);
        return new UpcallTap(tap);
    }

    /** Switches IPv6 off on the device, as the kernel would send frames of its own out of it. */
    static void keepQuiet(String name) {
        Path setting = Path.of("/proc/sys/net/ipv6/conf", name, "disable_ipv6");
        try {
            if (Files.exists(setting)) {
                Files.writeString(setting, "1");
            }
        } catch (IOException e) {
            // Then the reader takes the kernel's own frames for malformed upcalls, and counts them.
        }
    }

    @Override
    public FrameMemory memory() {
        return tap.memory();
    }

    @Override
    public int receive(CallState state, FrameBatch into) {
        return tap.receive(state, into);
    }

    @Override
    public int fd() {
        return tap.fd();
    }

    @Override
    public void close() {
        tap.close();
    }
}
