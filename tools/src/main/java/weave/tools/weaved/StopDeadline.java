package weave.tools.weaved;

import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import weave.tools.support.task.Threads;

/**
 * Ends the process if closing a node hangs, and logs the threads' stacks first. A half-closed node
 * serves nobody, and its lock and TAP keep the next daemon from starting.
 *
 * @param logLimit how long the log may block
 */
record StopDeadline(Duration limit, Duration logLimit, Consumer<String> log, IntConsumer halt) {
    /** Longer than the timeouts of the parts that wait, and shorter than systemd's 90 s. */
    static final StopDeadline OF_PROCESS =
            new StopDeadline(
                    Duration.ofSeconds(70),
                    Duration.ofSeconds(5),
                    line -> System.getLogger("weaved").log(Level.ERROR, line),
                    Runtime.getRuntime()::halt);

    private static final int FRAMES_MAX = 20;

    /**
     * @param status with which the process exits if {@code stopping} does not return in time
     */
    void run(int status, Runnable stopping) {
        long stopper = Thread.currentThread().threadId();
        CountDownLatch done = new CountDownLatch(1);
        try {
            Threads.startOnPlatform("weaved-deadline", () -> watch(done, stopper, status));
        } catch (OutOfMemoryError _) {
            // A limit on processes must not prevent the stop.
        }
        try {
            stopping.run();
        } finally {
            done.countDown();
        }
    }

    private void watch(CountDownLatch done, long stopper, int status) {
        try {
            if (!done.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    var _ =
                            Threads.startOnPlatform("weaved-stacks", () -> logStacks(stopper))
                                    .join(logLimit);
                } finally {
                    halt.accept(status);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The stopping thread comes first, then those that wait for another thread's lock. */
    private void logStacks(long stopper) {
        log.accept(
                "the shutdown has timed out after "
                        + limit.toSeconds()
                        + " s; exiting. Report this bug with the following stacks");
        Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .sorted(
                        Comparator.comparing((ThreadInfo one) -> one.getThreadId() != stopper)
                                .thenComparing(one -> one.getLockOwnerName() == null))
                .map(StopDeadline::describe)
                .forEach(log);
    }

    private static String describe(ThreadInfo thread) {
        String owner =
                thread.getLockOwnerName() == null
                        ? ""
                        : " on %s of #%d".formatted(thread.getLockName(), thread.getLockOwnerId());
        String frames =
                Arrays.stream(thread.getStackTrace())
                        .filter(frame -> !frame.getClassName().startsWith("java.lang.invoke."))
                        .limit(FRAMES_MAX)
                        .map(StopDeadline::describe)
                        .collect(Collectors.joining(" < "));
        return "thread #%d %s, %s%s: %s"
                .formatted(
                        thread.getThreadId(),
                        thread.getThreadName(),
                        thread.getThreadState(),
                        owner,
                        frames);
    }

    private static String describe(StackTraceElement frame) {
        String type = frame.getClassName().substring(frame.getClassName().lastIndexOf('.') + 1);
        int line = frame.getLineNumber();
        return type + "." + frame.getMethodName() + (line > 0 ? ":" + line : "");
    }
}
