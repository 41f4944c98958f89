package weave.tools.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import weave.testkit.NetworkNamespace;

/** Limits the rate of each flow, as clouds do. Source ports with the same low byte share it. */
final class FlowLimits {
    static final String UDP = "ip protocol 17 0xff";
    static final String ALL = "u32 0 0";

    private static final int CLASSES = 256;

    private FlowLimits() {}

    /**
     * @param match selects the limited packets
     * @param folder for a temporary file
     */
    static void add(
            NetworkNamespace namespace, String device, int megabits, String match, Path folder) {
        String on = " add dev " + device + " parent 1: ";
        String filter = "filter" + on + "prio 1 protocol ip ";
        List<String> lines = new ArrayList<>();
        lines.add("qdisc add dev " + device + " root handle 1: htb");
        lines.add(filter + "handle 2: u32 divisor " + CLASSES);
        for (int i = 0; i < CLASSES; i++) {
            String id = "1:%x".formatted(i + 1);
            lines.add(
                    "class%sclassid %s htb rate %dmbit burst 128k quantum 65536"
                            .formatted(on, id, megabits));
            lines.add(filter + "u32 ht 2:%x: match u32 0 0 flowid %s".formatted(i, id));
        }
        lines.add(filter + "u32 match " + match + " hashkey mask 0x00ff0000 at 20 link 2:");
        try {
            namespace
                    .run("tc", "-batch", Files.write(folder.resolve("htb"), lines).toString())
                    .orFail();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
