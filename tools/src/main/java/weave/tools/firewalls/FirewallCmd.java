package weave.tools.firewalls;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import weave.tools.host.firewall.Commands;
import weave.tools.host.firewall.FirewallException;

/** firewalld's client. A failure is a {@link FirewallException}. */
@FunctionalInterface
interface FirewallCmd {
    String PROGRAM = "firewall-cmd";

    int ATTEMPTS = 5;

    FirewallCmd INSTALLED =
            arguments -> {
                List<String> command = new ArrayList<>(List.of(PROGRAM));
                command.addAll(arguments);
                return Commands.run(command, "");
            };

    /** Returns the standard output. */
    String output(List<String> arguments);

    default String run(String... arguments) {
        return output(List.of(arguments));
    }

    /**
     * Runs steps that list names and then use them, and starts again after a failure. A name may
     * vanish in between, also within one {@code --list-all-zones}: firewalld applies a change of
     * its files 5 s later, and others may reload it. The error's text depends on the moment.
     */
    static <T> T retryingRaces(Supplier<T> steps) {
        for (int attempt = 1; ; attempt++) {
            try {
                return steps.get();
            } catch (FirewallException failure) {
                // Only an error that the program has reported begins with its arguments.
                if (attempt == ATTEMPTS || !failure.getMessage().startsWith(PROGRAM + " --")) {
                    throw failure;
                }
            }
        }
    }

    /** For a command that prints names. */
    default List<String> words(String... arguments) {
        String output = run(arguments).strip();
        return output.isEmpty() ? List.of() : List.of(output.split("\\s+", -1));
    }
}
