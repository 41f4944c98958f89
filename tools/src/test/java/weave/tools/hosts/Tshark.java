package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import weave.testkit.Await;

/** {@code tshark} with our {@code weave.lua}. */
final class Tshark {
    private static final Path SCRIPT = Host.DIST.resolve("share/wireshark/weave.lua");

    private static final String LIVE = "live.pcap";
    private static final int FILE_HEADER_LENGTH = 24;
    private static final int PACKET_HEADER_LENGTH = 16;
    private static final int CAPTURED_LENGTH_OFFSET = 8;

    private Tshark() {}

    /** Captures all that is on a host's cable, from now until its namespace goes. */
    static Path capture(Host host, String cable) {
        Path capture = host.folder().resolve(LIVE);
        host.namespace()
                .start(
                        host.folder().resolve("live.log"),
                        "tcpdump",
                        "-i" + cable,
                        "-U",
                        "--immediate-mode",
                        // The default buffer holds only a few packets in this mode.
                        "-B65536",
                        "-Zroot",
                        "-w" + capture);
        Await.until("the capture begins", Host.SOON, () -> capture.toFile().length() > 0);
        return capture;
    }

    /** Copies the whole packets that a running capture has so far, and returns the copy. */
    static Path snapshot(Path capture) {
        try {
            ByteBuffer bytes =
                    ByteBuffer.wrap(Files.readAllBytes(capture)).order(ByteOrder.nativeOrder());
            int end = FILE_HEADER_LENGTH;
            while (end + PACKET_HEADER_LENGTH <= bytes.limit()) {
                int next = end + PACKET_HEADER_LENGTH + bytes.getInt(end + CAPTURED_LENGTH_OFFSET);
                if (next > bytes.limit()) {
                    break;
                }
                end = next;
            }
            return Files.write(
                    capture.resolveSibling("snapshot.pcap"), Arrays.copyOf(bytes.array(), end));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What it prints of a capture, which may still be running. */
    static String read(Path capture, String... arguments) {
        Path file = capture.endsWith(LIVE) ? snapshot(capture) : capture;
        List<String> command =
                new ArrayList<>(
                        List.of("tshark", "-X", "lua_script:" + SCRIPT, "-r", file.toString()));
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, process.waitFor(), () -> String.join(" ", command));
            return output;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
