package weave.tools.weaved;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Await;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StopDeadlineTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    @Test
    void shouldLogTheStacksAndHaltWhenTheStopHangs() {
        Thread waiter = Thread.ofPlatform().name("waiter").unstarted(this::enter);
        synchronized (this) {
            waiter.start();
            Await.until("it is blocked", SOON, () -> waiter.getState() == Thread.State.BLOCKED);
            new StopDeadline(Duration.ZERO, SOON, log::add, status::complete).run(7, status::join);
        }

        assertEquals(7, status.join());
        assertTrue(log.getFirst().startsWith("the shutdown has timed out"), log::toString);
        long self = Thread.currentThread().threadId();
        assertTrue(log.get(1).startsWith("thread #" + self + " "), log::toString);
        String blocked = ".* waiter, BLOCKED on .* of #" + self + ": StopDeadlineTest.enter.*";
        assertTrue(log.stream().anyMatch(line -> line.matches(blocked)), log::toString);
    }

    private synchronized void enter() {}

    @Test
    void shouldHaltWhenTheLogBlocksToo() {
        new StopDeadline(Duration.ZERO, Duration.ZERO, _ -> status.join(), status::complete)
                .run(0, status::join);

        assertEquals(0, status.join());
    }

    @Test
    void shouldNotHaltWhenTheStopReturns() {
        new StopDeadline(SOON.multipliedBy(2), SOON, log::add, status::complete).run(0, () -> {});

        Await.until(
                "the deadline's thread has ended",
                SOON,
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(thread -> thread.getName().equals("weaved-deadline")));
        assertFalse(status.isDone());
        assertEquals(List.of(), log);
    }
}
