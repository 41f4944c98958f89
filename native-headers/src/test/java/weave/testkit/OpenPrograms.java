package weave.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The BPF programs to which this process has a file descriptor. */
public final class OpenPrograms {
    private OpenPrograms() {}

    public static List<Integer> ids() throws IOException {
        return fdinfo().lines()
                .filter(line -> line.startsWith("prog_id:"))
                .map(line -> Integer.valueOf(line.replaceAll("\\D", "")))
                .toList();
    }

    static String fdinfo() throws IOException {
        StringBuilder fdinfo = new StringBuilder();
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fdinfo"))) {
            for (Path file : files.toList()) {
                try {
                    fdinfo.append(Files.readString(file));
                } catch (IOException _) {
                    // Closed meanwhile.
                }
            }
        }
        return fdinfo.toString();
    }
}
