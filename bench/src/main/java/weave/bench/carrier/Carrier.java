package weave.bench.carrier;

import java.util.List;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;

/** A program or kernel feature that carries frames between the two sides of a {@link Lab}. */
public interface Carrier {
    /** The name for tables. */
    String name();

    /** The programs that it needs, each as the name of a command or as a path. */
    List<String> programs();

    /** Whether it has a JIT compiler, and so is warmed up even as a reference. */
    default boolean needsWarmUp() {
        return false;
    }

    /**
     * The command that prints its version in the first line; empty if it is a part of the kernel.
     */
    default List<String> versionCommand() {
        return List.of();
    }

    /**
     * The version that was measured, for the reader of the results: the first line that {@link
     * #versionCommand} prints.
     */
    default String version() {
        List<String> command = versionCommand();
        if (command.isEmpty()) {
            return "Linux " + System.getProperty("os.version");
        }
        Commands.Result result = Commands.run(command);
        return (result.stdout() + "\n" + result.stderr()).strip().lines().findFirst().orElse("?");
    }

    /**
     * Starts it on two hosts that have nothing but the link between them. When this returns,
     * traffic need not flow yet. A {@link weave.bench.lab.BenchException} says why it never will.
     */
    Ends up(Lab lab);

    /**
     * Called after each measurement.
     *
     * @throws weave.bench.lab.BenchException if its traffic took another path than the one that
     *     this carrier is meant to measure
     */
    default void verifyPath() {}
}
