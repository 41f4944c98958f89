package weave.tools.cli.check;

import java.util.List;
import java.util.Optional;
import weave.core.port.TapPort;
import weave.core.tuning.Tuning;
import weave.kernel.link.Namespace;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.UdpConstants;

/**
 * The kernel's UDP offloads. They are probed, because distributions backport them.
 *
 * @param hasGro whether sockets have {@code UDP_GRO}
 * @param hasTapSegmentation whether a TAP has UDP segmentation offload; empty if this process may
 *     not create one
 */
record UdpOffloads(boolean hasGro, Optional<Boolean> hasTapSegmentation) {
    private static final int SLOT_LENGTH = 4096;

    static UdpOffloads probe() {
        return new UdpOffloads(probeGro(), probeTap());
    }

    private static boolean probeGro() {
        CallState state = new CallState();
        int type = SocketConstants.SOCK_DGRAM | SocketConstants.SOCK_CLOEXEC;
        int fd = Sockets.socket(state, SocketConstants.AF_INET, type, 0);
        try (FileDescriptor _ = new FileDescriptor("open a UDP socket", fd)) {
            int level = SocketConstants.IPPROTO_UDP;
            return Sockets.setsockoptInt(state, fd, level, UdpConstants.UDP_GRO, 1)
                    != -Errno.ENOPROTOOPT;
        }
    }

    /** In a namespace of its own, where no network manager sees the device. */
    private static Optional<Boolean> probeTap() {
        try (Namespace trial = Namespace.create()) {
            List<TapPort> queues =
                    trial.call(() -> TapPort.open("trial", Tuning.defaults(), SLOT_LENGTH));
            boolean has = queues.getFirst().takesUdpSuperFrames();
            queues.forEach(TapPort::close);
            return Optional.of(has);
        } catch (LinuxException refused) {
            return Optional.empty();
        }
    }
}
