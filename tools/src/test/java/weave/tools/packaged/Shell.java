package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicReference;
import weave.testkit.Await;

/** A place where commands run: a machine, one of its network namespaces, or a VM. */
@FunctionalInterface
interface Shell {
    /** Returns what the commands print; all have to succeed. */
    String run(String commands);

    /** The shell of a network namespace of this machine. */
    default Shell in(String namespace) {
        return commands ->
                run(
                        "ip netns exec %s sh -ec '%s'"
                                .formatted(namespace, commands.replace("'", "'\\''")));
    }

    /** Repeats the commands until they succeed. */
    default void await(String commands) {
        eventually(() -> run(commands));
    }

    /** Repeats a command until it prints this text. */
    default void awaitOutput(String expected, String command) {
        eventually(() -> assertEquals(expected, run(command).strip(), command));
    }

    /** Repeats a command until it fails. */
    default void awaitFailure(String command) {
        await("! { " + command + "; }");
    }

    /** Repeats the attempt until none of its assertions fails. */
    static void eventually(Runnable attempt) {
        AtomicReference<String> failure = new AtomicReference<>();
        Await.until(
                failure::get,
                FirewalledHosts.PATIENCE,
                () -> {
                    try {
                        attempt.run();
                        return true;
                    } catch (AssertionError e) {
                        failure.set(e.getMessage());
                        return false;
                    }
                });
    }
}
