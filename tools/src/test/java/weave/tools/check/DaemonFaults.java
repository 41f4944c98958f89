package weave.tools.check;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints for each failed test class whether a daemon crashed or hung in it. tools/check runs a
 * class again only if that line says "healthy". The code that starts daemons reports their faults
 * here; a JVM runs one class at a time.
 */
public final class DaemonFaults implements TestExecutionListener {
    /** From the JVM, the daemon, the supervisor of {@code weave launch}, systemd and JUnit. */
    private static final Pattern SYMPTOM =
            Pattern.compile(
                    "A fatal error has been detected|java\\.lang\\.OutOfMemoryError|ERRO.* fatal"
                        + " error|Exception in thread \"|the shutdown has timed out|weaved exited"
                        + " with status \\d+|Main process exited, code=\\w+|\\(.*\\) timed out"
                        + " after \\d+ \\w+");

    private static final AtomicReference<String> FIRST_FAULT = new AtomicReference<>();

    /** The outermost class that runs; null between classes. */
    private TestIdentifier running;

    private boolean hasFailed;

    /** Records a crash or a hang. It counts only if a test of the current class fails. */
    public static void report(String fault) {
        FIRST_FAULT.compareAndSet(null, fault);
    }

    /** Records a fault if this output of a daemon shows one. */
    public static void scan(String source, String output) {
        Optional<String> symptom =
                SYMPTOM.matcher(output).results().map(MatchResult::group).findFirst();
        symptom.ifPresent(text -> report(source + " shows: " + text));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (running == null && test.getSource().orElse(null) instanceof ClassSource) {
            running = test;
            hasFailed = false;
            FIRST_FAULT.set(null);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            hasFailed = true;
            result.getThrowable().ifPresent(failure -> scan("the failure", stackTrace(failure)));
        }
        if (test.equals(running)) {
            running = null;
            if (hasFailed) {
                String name = ((ClassSource) test.getSource().orElseThrow()).getClassName();
                String verdict = Optional.ofNullable(FIRST_FAULT.get()).orElse("healthy");
                System.out.println("--- daemons of " + name + ": " + verdict);
            }
        }
    }

    private static String stackTrace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
