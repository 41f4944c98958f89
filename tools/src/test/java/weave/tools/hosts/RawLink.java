package weave.tools.hosts;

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
import java.util.List;
import java.util.concurrent.Executors;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.socket.SockaddrLl;
import weave.linux.socket.SocketConstants;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** Sends and captures whole frames on an interface. A capture ends with its namespace. */
final class RawLink {
    private static final int FILE_HEADER_LENGTH = 24;
    private static final int RECORD_HEADER_LENGTH = 16;
    private static final int CAPTURED_LENGTH_OFFSET = 8;

    private final NetworkNamespace namespace;
    private final String name;
    private Path file;

    RawLink(NetworkNamespace namespace, String name) {
        this.namespace = namespace;
        this.name = name;
    }

    /** Starts to capture the frames that match a tcpdump filter. */
    RawLink capture(Path folder, String... filter) {
        String stem = namespace.name() + "-" + name;
        file = folder.resolve(stem + ".pcap");
        String command = "tcpdump -i " + name + " -s 2048 -B 8192 -U --immediate-mode -Z root -w";
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add(file.toString());
        words.addAll(List.of(filter));
        namespace.start(folder.resolve(stem + ".log"), words.toArray(String[]::new));
        Await.until("the capture begins", Host.SOON, () -> file.toFile().length() > 0);
        return this;
    }

    /** The frames captured so far. */
    List<byte[]> captured() {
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
        return frames;
    }

    void send(List<byte[]> frames) {
        int index = Integer.parseInt(attribute("ifindex"));
        namespace.callOrFail(Executors.callable(() -> send(index, frames)));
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

    /** In hexadecimal, without colons. */
    String mac() {
        return attribute("address").replace(":", "");
    }

    private String attribute(String key) {
        return namespace.run("cat", "/sys/class/net/" + name + "/" + key).orFail().strip();
    }
}
