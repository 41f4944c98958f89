package weave.tools.cli.command;

/** The exit statuses of {@code weave}. */
public final class ExitStatus {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int WRONG_USAGE = 2;

    private ExitStatus() {}
}
