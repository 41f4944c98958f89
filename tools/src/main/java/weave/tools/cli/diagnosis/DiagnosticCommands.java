package weave.tools.cli.diagnosis;

import java.util.List;

/** The commands that diagnose and tune a host. */
public final class DiagnosticCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL =
            List.of(
                    CheckCommand.class,
                    TuneCommand.class,
                    PingCommand.class,
                    TraceCommand.class,
                    CaptureCommand.class,
                    TopCommand.class,
                    BugreportCommand.class);

    private DiagnosticCommands() {}
}
