package weave.bench;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** What the options of a command must be, beyond their types. */
final class Options {
    static final int ROUNDS_MAX = 1000;

    private Options() {}

    /**
     * Refuses them unless something holds.
     *
     * @param otherwise what is wanted, in one line
     */
    static void check(CommandSpec command, boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(command.commandLine(), otherwise);
        }
    }

    /** The value of an option from 1 to {@code max}; in a smoke test its default is 1. */
    static int count(CommandSpec command, String option, int value, int max, boolean isSmall) {
        checkRange(command, option, value, 1, max);
        boolean isGiven = command.commandLine().getParseResult().hasMatchedOption(option);
        return isSmall && !isGiven ? 1 : value;
    }

    /** Refuses a number below {@code min} or above {@code max}. */
    static void checkRange(CommandSpec command, String option, int number, int min, int max) {
        check(
                command,
                number >= min && number <= max,
                option + ": want " + min + " to " + max + ", got " + number);
    }
}
