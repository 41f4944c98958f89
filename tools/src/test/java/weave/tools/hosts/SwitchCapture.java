package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.testkit.Await;

/** Runs {@code weave capture} on a host, and reads the pings that it has written. */
final class SwitchCapture {
    private static final String PINGS =
            "icmp.type == 8 || icmp.type == 0 || icmpv6.type == 128 || icmpv6.type == 129";

    private SwitchCapture() {}

    /** Each as who sent it by the capture's word, from where and to where. */
    static List<String> pings(Path capture) {
        return Tshark.read(
                        capture,
                        "-Y",
                        PINGS,
                        "-Tfields",
                        "-Eseparator=|",
                        "-eframe.interface_name",
                        "-e_ws.col.Source",
                        "-e_ws.col.Destination")
                .lines()
                .toList();
    }

    /** Captures while somebody talks, until there are so many pings. */
    static Path take(Host host, List<String> choice, int pings, Runnable talk) throws Exception {
        Path file = Files.createTempFile(host.folder(), "capture", ".pcapng");
        Path log = file.resolveSibling(file.getFileName() + ".log");
        List<String> command = new ArrayList<>();
        command.addAll(List.of(Host.WEAVE, "capture"));
        command.addAll(List.of("-w", file.toString()));
        command.addAll(choice);
        Process capture = host.namespace().start(log, command.toArray(String[]::new));
        Await.until(
                () -> "it captures: " + read(log), Host.SOON, () -> read(log).contains("Ctrl-C"));
        talk.run();
        Await.until(
                () -> "all are in " + pings(file), Host.SOON, () -> pings(file).size() >= pings);
        capture.destroy();
        assertTrue(capture.waitFor(Host.SOON.toSeconds(), TimeUnit.SECONDS));
        assertTrue(read(log).contains(" frames, 0 dropped by the kernel"), read(log));
        return file;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
