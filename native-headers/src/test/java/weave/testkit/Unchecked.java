package weave.testkit;

import java.util.concurrent.Callable;

/** Runs code that declares checked exceptions where none may be thrown, as in a condition. */
public final class Unchecked {
    private Unchecked() {}

    /** Any exception fails the test. */
    public static <T> T call(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
