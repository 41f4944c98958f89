package weave.linux.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.linux.LinuxException;
import weave.linux.process.ProgramResult.Ending;

/**
 * Runs a program until it exits, on the calling thread and in that thread's namespaces. Children
 * that it leaves keep running, and what they write later is discarded. A program that has not
 * exited at its timeout or output limit is killed with its descendants.
 *
 * <p>The streams of {@link Process} cannot do this. Their reads and writes block while a child
 * holds the pipe, and the JDK buffers without limit what a child writes after the exit.
 */
public final class ProgramRun {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long PAUSE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ProcessBuilder builder;
    private final Duration timeout;
    private final int lengthMax;
    private byte[] input = new byte[0];
    private int written;
    private boolean isInterrupted;

    /**
     * For one run.
     *
     * @param builder its stdout and stderr are captured unless it redirects them
     * @param lengthMax the limit of stdout in bytes; a longer stderr is only truncated
     */
    public ProgramRun(ProcessBuilder builder, Duration timeout, int lengthMax) {
        this.builder = builder;
        this.timeout = timeout;
        this.lengthMax = lengthMax;
    }

    /** Sets its stdin, which is otherwise empty. */
    public ProgramRun withInput(byte[] bytes) {
        input = bytes;
        return this;
    }

    /**
     * Runs it. An interrupt kills it and its descendants.
     *
     * @throws IOException if it cannot be started
     */
    public ProgramResult run() throws IOException, InterruptedException {
        ProgramResult result = execute(true);
        if (isInterrupted) {
            throw new InterruptedException();
        }
        return result;
    }

    /** Like {@link #run}, for a program that must not stop halfway. An interrupt stays set. */
    public ProgramResult runUninterruptibly() throws IOException {
        try {
            return execute(false);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private ProgramResult execute(boolean isInterruptible) throws IOException {
        try (Pipe stdin = new Pipe();
                Capture stdout = new Capture(lengthMax);
                Capture stderr = new Capture(lengthMax)) {
            Process process = start(stdin, stdout, stderr);
            try {
                Ending ending = await(process, stdin, stdout, stderr, isInterruptible);
                int status = ending == Ending.EXITED ? process.exitValue() : -1;
                return new ProgramResult(ending, status, stdout.bytes(), stderr.bytes());
            } finally {
                kill(process);
            }
        } catch (LinuxException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Process start(Pipe stdin, Capture stdout, Capture stderr) throws IOException {
        builder.redirectInput(stdin.readEnd());
        if (builder.redirectOutput().equals(Redirect.PIPE)) {
            builder.redirectOutput(stdout.redirect());
        }
        if (builder.redirectError().equals(Redirect.PIPE)) {
            builder.redirectError(stderr.redirect());
        }
        Process process = builder.start();
        stdin.closeReadEnd();
        stdout.started();
        stderr.started();
        return process;
    }

    /** Polls the pipes: a blocking call would pin a virtual thread, and miss an interrupt. */
    private Ending await(
            Process process, Pipe stdin, Capture stdout, Capture stderr, boolean isInterruptible) {
        long deadline = System.nanoTime() + timeout.toNanos();
        long pauseNanos = PAUSE_MIN_NANOS;
        while (true) {
            // Before the pipes are read, so that they hold all that it wrote.
            boolean hasExited = !process.isAlive();
            boolean hasProgressed = feed(stdin);
            hasProgressed |= stdout.collect();
            hasProgressed |= stderr.collect();
            if (stdout.isTooLong()) {
                return Ending.TOO_LONG;
            }
            if (hasExited) {
                stdout.discardRest();
                stderr.discardRest();
                return Ending.EXITED;
            }
            if (System.nanoTime() - deadline >= 0 || (isInterruptible && isInterrupted)) {
                return Ending.TIMED_OUT;
            }
            pauseNanos =
                    hasProgressed ? PAUSE_MIN_NANOS : Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
            try {
                process.waitFor(pauseNanos, TimeUnit.NANOSECONDS);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
    }

    /** Returns whether the pipe has taken more of the input. */
    private boolean feed(Pipe stdin) {
        int count = written < input.length ? stdin.write(input, written) : 0;
        written += count;
        if (written == input.length) {
            stdin.closeWriteEnd();
        }
        return count > 0;
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
