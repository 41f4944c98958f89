package weave.tools.workload.namespace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What an interface has received and sent since it was made. */
public record Traffic(long bytesReceived, long packetsReceived, long bytesSent, long packetsSent) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0);

    /** {@code /proc/net} would be that of the process, whose threads may be in several. */
    private static final Path LIST = Path.of("/proc/thread-self/net/dev");

    private static final int HEADINGS = 2;
    private static final int SENT = 8;

    /**
     * That of all interfaces of the calling thread's network namespace, by their names. The host's
     * ends of containers' interfaces would tell less: the kernel can pass frames by them.
     *
     * <pre>
     *   Inter-|   Receive                                                |  Transmit
     *    face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs …
     *     eth0:    1186      15    0    0    0     0          0         0      936      12    0 …
     * </pre>
     */
    static Map<String, Traffic> here() {
        List<String> lines;
        try {
            lines = Files.readAllLines(LIST);
        } catch (IOException hidden) {
            return Map.of();
        }
        Map<String, Traffic> all = new HashMap<>();
        for (String line : lines.subList(Math.min(HEADINGS, lines.size()), lines.size())) {
            int colon = line.lastIndexOf(':');
            String[] numbers = line.substring(colon + 1).strip().split(" +");
            all.put(
                    line.substring(0, colon).strip(),
                    new Traffic(
                            Long.parseLong(numbers[0]),
                            Long.parseLong(numbers[1]),
                            Long.parseLong(numbers[SENT]),
                            Long.parseLong(numbers[SENT + 1])));
        }
        return all;
    }
}
