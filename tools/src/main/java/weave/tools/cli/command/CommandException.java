package weave.tools.cli.command;

import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;

/** Ends a command with a message on stderr and a nonzero exit status. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** How the daemon begins when a name is well-formed and unknown to its DNS. */
    private static final String NOT_RESOLVED = "cannot resolve";

    final int status;

    public CommandException(String message) {
        super(message);
        status = ExitStatus.FAILED;
    }

    /** For a request that the daemon refused. */
    CommandException(Reply refusal) {
        super(refusal.body().isEmpty() ? "the daemon refused the request" : refusal.body());
        boolean isMisuse =
                refusal.status() == Response.BAD_REQUEST
                        && !refusal.body().startsWith(NOT_RESOLVED);
        status = isMisuse ? ExitStatus.WRONG_USAGE : ExitStatus.FAILED;
    }

    /** Returns the body of a successful response, and throws for any other. */
    public static String requireSuccess(Reply reply) {
        if (!reply.isSuccess()) {
            throw new CommandException(reply);
        }
        return reply.body();
    }
}
