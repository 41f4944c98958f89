package weave.kernel.uplink;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import weave.linux.call.CallState;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.ethtool.EthtoolChannels;
import weave.linux.socket.EthtoolConstants;
import weave.linux.socket.EthtoolRingparam;
import weave.linux.socket.EthtoolValue;
import weave.linux.socket.SocketConstants;
import weave.linux.tun.Ifreq;

/** Reads a NIC's settings from its driver, in the network namespace of the calling thread. */
public final class Ethtool {
    private Ethtool() {}

    /**
     * Returns the number of descriptors in each receive ring; 0 if the driver does not report it.
     */
    public static int receiveRingSize(String device) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment rings = arena.allocate(EthtoolRingparam.LAYOUT);
            EthtoolRingparam.cmd(rings, 0, EthtoolConstants.ETHTOOL_GRINGPARAM);
            return request(arena, device, rings) ? EthtoolRingparam.rx_pending(rings, 0) : 0;
        }
    }

    /** Returns the most channels that can send; empty if the driver does not report it. */
    public static OptionalInt channelsMax(String device) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment channels = arena.allocate(EthtoolChannels.LAYOUT);
            EthtoolChannels.cmd(channels, 0, EthtoolConstants.ETHTOOL_GCHANNELS);
            return request(arena, device, channels)
                    ? OptionalInt.of(
                            Math.max(
                                    EthtoolChannels.max_combined(channels, 0),
                                    EthtoolChannels.max_tx(channels, 0)))
                    : OptionalInt.empty();
        }
    }

    /** Returns whether the NIC removes VLAN tags from received frames: {@code rxvlan on}. */
    public static boolean stripsVlanTags(String device) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment flags = arena.allocate(EthtoolValue.LAYOUT);
            EthtoolValue.cmd(flags, 0, EthtoolConstants.ETHTOOL_GFLAGS);
            return request(arena, device, flags)
                    && (EthtoolValue.data(flags, 0) & EthtoolConstants.ETH_FLAG_RXVLAN) != 0;
        }
    }

    private static boolean request(Arena arena, String device, MemorySegment data) {
        CallState state = new CallState();
        MemorySegment request = arena.allocate(Ifreq.LAYOUT);
        request.copyFrom(MemorySegment.ofArray(device.getBytes(StandardCharsets.UTF_8)));
        Ifreq.ifr_data(request, 0, data.address());
        int type = SocketConstants.SOCK_DGRAM | SocketConstants.SOCK_CLOEXEC;
        try (FileDescriptor socket =
                new FileDescriptor(
                        "socket for ethtool",
                        Sockets.socket(state, SocketConstants.AF_INET, type, 0))) {
            return Files.ioctl(
                            state, socket.number(), EthtoolConstants.SIOCETHTOOL, request.address())
                    >= 0;
        }
    }
}
