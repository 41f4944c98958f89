package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.linux.socket.SocketConstants.AF_PACKET;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.core.frame.Ethernet;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.socket.SockaddrLl;
import weave.linux.socket.SocketConstants;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Compares what crosses the overlay, byte for byte, with what crosses a plain Linux bridge. */
@Privileged
class FrameKindsIT {
    private static final String LINK = "ethwe";
    private static final int FILE_HEADER_LENGTH = 24;
    private static final int RECORD_HEADER_LENGTH = 16;
    private static final int CAPTURED_LENGTH_OFFSET = 8;

    /** Frames in flight: fewer than any queue on the way holds. */
    private static final int BURST = 63;

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldForwardLikeABridgeWhenVxlanCarries() throws Exception {
        compareWithBridge("fastdp", "--datapath=vxlan");
    }

    @Test
    void shouldForwardLikeABridgeWhenSleeveCarries() throws Exception {
        compareWithBridge("sleeve", "--datapath=sleeve");
    }

    @Test
    @Soak
    void shouldForwardLikeABridgeWhenAfXdpCarries() throws Exception {
        compareWithBridge("sleeve", "--datapath=xdp", "--uplink=eth0");
    }

    /**
     * @param overlay what {@code weave status connections} calls the path
     */
    private void compareWithBridge(String overlay, String... flags) throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start(flags);
        List<String> joining = new ArrayList<>(List.of(flags));
        joining.add("--peers=" + one.address());
        two.start(joining.toArray(String[]::new));
        one.awaitCarriedBy(overlay, two);
        Container left = lab.attached(one);
        Container right = lab.attached(two);
        left.awaitReaches(right, Host.SOON);
        compare(left.namespace(), right.namespace());
    }

    private void compare(NetworkNamespace left, NetworkNamespace right) throws Exception {
        NetworkNamespace bridge = lab.namespace("bridge");
        bridge.ip("link add plain up type bridge");
        NetworkNamespace plainLeft = plug(bridge, "left");
        Path expected = capture(plug(bridge, "right"));
        Path actual = capture(right);
        List<byte[]> frames = SampleFrames.between(mac(left), mac(right), Lab.CONTAINER_MTU);
        send(plainLeft, frames);
        String last = describe(frames.getLast());
        Await.until("the bridge forwards", Host.SOON, () -> read(expected).contains(last));
        List<String> reference = read(expected);
        for (int from = 0; from < frames.size(); from += BURST) {
            List<byte[]> burst = frames.subList(from, Math.min(from + BURST, frames.size()));
            send(left, burst);
            List<String> missing = new ArrayList<>();
            burst.forEach(frame -> missing.add(describe(frame)));
            missing.retainAll(reference);
            Await.until(
                    () -> "these arrive: " + missing,
                    Host.SOON,
                    () -> {
                        missing.removeAll(read(actual));
                        return missing.isEmpty();
                    });
        }
        assertEquals(reference, read(actual));
    }

    private NetworkNamespace plug(NetworkNamespace bridge, String port) {
        NetworkNamespace end = lab.namespace(port);
        NetworkNamespace.join(bridge, port, end, LINK);
        bridge.ip("link set " + port + " mtu " + Lab.CONTAINER_MTU + " master plain");
        end.ip("link set " + LINK + " mtu " + Lab.CONTAINER_MTU);
        Await.until(
                port + " forwards",
                Host.SOON,
                () -> bridge.ip("-d link show " + port).contains("state forwarding"));
        return end;
    }

    private Path capture(NetworkNamespace at) {
        Path file = lab.folder().resolve(at.name() + ".pcap");
        String command = "tcpdump -i " + LINK + " -s 2048 -B 8192 -U --immediate-mode -Z root -w";
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add(file.toString());
        at.start(lab.folder().resolve(at.name() + ".log"), words.toArray(String[]::new));
        Await.until("the capture begins", Host.SOON, () -> file.toFile().length() > 0);
        return file;
    }

    private static void send(NetworkNamespace from, List<byte[]> frames) throws Exception {
        int index = Integer.parseInt(attribute(from, "ifindex"));
        from.call(() -> {
            send(index, frames);
            return null;
        });
    }

    /** Uses one socket for all frames, as closing a packet socket takes milliseconds. */
    private static void send(int index, List<byte[]> frames) {
        CallState state = new CallState();
        int type = SocketConstants.SOCK_RAW | SocketConstants.SOCK_CLOEXEC;
        int fd = Sockets.socket(state, AF_PACKET, type, 0);
        try (FileDescriptor socket = new FileDescriptor("socket", fd);
                Arena arena = Arena.ofConfined()) {
            MemorySegment to = arena.allocate(SockaddrLl.LAYOUT);
            // With protocol 0 the kernel takes it from the frame.
            SockaddrLl.set(to, 0, 0, index);
            long link = to.address();
            int size = (int) SockaddrLl.SIZE;
            for (byte[] frame : frames) {
                long bytes = arena.allocateFrom(ValueLayout.JAVA_BYTE, frame).address();
                LinuxException.check(
                        "sendto",
                        Datagrams.sendto(
                                state, socket.number(), bytes, frame.length, 0, link, size));
            }
        }
    }

    private static String mac(NetworkNamespace of) {
        return attribute(of, "address").replace(":", "");
    }

    private static String attribute(NetworkNamespace of, String name) {
        return of.run("cat", "/sys/class/net/" + LINK + "/" + name).orFail().strip();
    }

    /** The samples in a pcap file that is still being written, sorted. */
    private static List<String> read(Path file) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<byte[]> frames = new ArrayList<>();
        int record = FILE_HEADER_LENGTH;
        while (record + RECORD_HEADER_LENGTH <= bytes.limit()) {
            int start = record + RECORD_HEADER_LENGTH;
            record = start + bytes.getInt(record + CAPTURED_LENGTH_OFFSET);
            if (record <= bytes.limit()) {
                frames.add(Arrays.copyOfRange(bytes.array(), start, record));
            }
        }
        return frames.stream()
                .filter(SampleFrames::isSample)
                .map(FrameKindsIT::describe)
                .sorted()
                .toList();
    }

    private static String describe(byte[] frame) {
        CRC32 crc = new CRC32();
        crc.update(frame);
        int header = Ethernet.HEADER_LENGTH + 2 * Ethernet.VLAN_TAG_LENGTH;
        String start = HexFormat.of().formatHex(frame, 0, header);
        return start + " length " + frame.length + " crc " + crc.getValue();
    }
}
