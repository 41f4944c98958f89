package weave.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Appends each test class's name and CPU seconds to the file that {@code -Dtest.cpu.file} names,
 * for the summary of tools/check. Child processes count once they have ended.
 */
public final class CpuTimeRecorder implements AfterAllCallback {
    private static final String FILE = System.getProperty("test.cpu.file", "");

    /** USER_HZ, which is the same on all supported architectures. */
    private static final double TICKS_PER_SECOND = 100;

    /** Static, because Maven starts a new engine for each class when several JVMs share them. */
    private static final AtomicLong RECORDED_TICKS = new AtomicLong();

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (FILE.isEmpty() || !context.getEnclosingTestClasses().isEmpty()) {
            return;
        }
        long ticks = ticks();
        double seconds = (ticks - RECORDED_TICKS.getAndSet(ticks)) / TICKS_PER_SECOND;
        Files.writeString(
                Path.of(FILE),
                context.getRequiredTestClass().getName() + " " + seconds + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** The sum of utime, stime, cutime and cstime in proc(5). */
    private static long ticks() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return IntStream.rangeClosed(11, 14).mapToLong(i -> Long.parseLong(fields[i])).sum();
    }
}
