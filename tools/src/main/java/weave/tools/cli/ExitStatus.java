package weave.tools.cli;

/** The exit statuses of {@code weave}. */
final class ExitStatus {
    static final int OK = 0;
    static final int FAILED = 1;
    static final int WRONG_USAGE = 2;

    private ExitStatus() {}
}
