package weave.tools.cli.command;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** A command of {@code weave}. It returns the exit status, or throws {@link CommandException}. */
public abstract class Subcommand implements Callable<Integer> {
    @ParentCommand protected Invocation weave;
    @Spec protected CommandSpec spec;

    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Reported in one line, after the command's name and with a pointer to its help. */
    protected final ParameterException usageError(String reason) {
        return new ParameterException(spec.commandLine(), reason);
    }

    public static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    protected final void refuseIf(boolean isWrong, String reason) {
        if (isWrong) {
            throw usageError(reason);
        }
    }
}
