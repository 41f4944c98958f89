package weave.tools.cli.peers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Invocation;
import weave.tools.cli.command.Subcommand;
import weave.tools.daemon.config.IdentityFlag;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;

/** What invite, join, members and revoke share. */
final class MemberCommands {
    private MemberCommands() {}

    /** Connects to the daemon, and returns once that has accepted this user as root. */
    static MembersClient connect(Invocation weave) throws IOException {
        try {
            MembersClient client = new MembersClient(weave.address());
            host(client);
            return client;
        } catch (ControlDeniedException denied) {
            if (Subcommand.isRoot()) {
                throw denied;
            }
            throw new CommandException("only root may manage members; run the command with sudo");
        }
    }

    static MembersClient.Host host(MembersClient client) throws IOException {
        Reply reply = client.host();
        if (reply.status() == Response.NOT_FOUND) {
            throw new CommandException(
                    "the running weaved is too old for this command; restart or upgrade it");
        }
        return MembersClient.Host.of(requireSuccess(reply));
    }

    /** Prints the outcome of a change, and returns the exit status. */
    static int print(Invocation weave, PrintWriter out, Reply reply) throws IOException {
        MembersClient.Outcome outcome = MembersClient.Outcome.of(requireSuccess(reply));
        out.println(outcome.text());
        out.flush();
        outcome.notes().forEach(weave::complain);
        return outcome.isStored() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    /**
     * Adds {@code --identity-file} to the flags file of a member's daemon, or says what to add. The
     * daemon finds its key without the flag, so a failure is only a warning.
     */
    static void persistFlag(Invocation weave, MembersClient.Host host) {
        String advice = "add %s to %s, so that weaved never starts unencrypted if the key is lost";
        String flag = IdentityFlag.text(host.identityFile());
        if (host.flagsFile().isEmpty()) {
            if (!host.hasFlag()) {
                weave.complain(advice.formatted(flag, "the daemon's flags"));
            }
            return;
        }
        Path file = host.flagsFile().get();
        try {
            if (IdentityFlag.add(file, host.identityFile())) {
                weave.complain("added " + flag + " to " + file);
            }
        } catch (IOException e) {
            weave.complain(
                    "warning: cannot edit %s: %s; %s"
                            .formatted(file, FileTrouble.reason(e), advice.formatted(flag, "it")));
        }
    }
}
