package weave.tools.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;
import weave.tools.support.log.CapturedLog;

class PeriodicTaskTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void shouldLogOnceAndRepeatUntilClosedWhenTheTaskKeepsThrowing() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        AtomicReference<Thread> thread = new AtomicReference<>();
        Runnable failing =
                () -> {
                    thread.set(Thread.currentThread());
                    runs.incrementAndGet();
                    throw new IllegalStateException("broken");
                };
        try (CapturedLog log = new CapturedLog()) {
            try (PeriodicTask task = new PeriodicTask("poller", Duration.ofMillis(1), failing)) {
                task.start();
                Await.until("three runs", TIMEOUT, () -> runs.get() >= 3);
            }

            assertTrue(thread.get().join(TIMEOUT));
            assertEquals(
                    1,
                    log.text().lines().filter(line -> line.contains("poller failed")).count(),
                    log.text());
        }
    }
}
