package weave.tools.cli;

import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.ZipException;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.client.PolicyClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Invocation;
import weave.tools.cli.command.Subcommand;
import weave.tools.policy.file.PolicyCheck;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFile;
import weave.tools.policy.file.YamlDecoder;
import weave.tools.policy.network.PolicyText;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;

/** Runs the commands of {@code weave policy} that concern the network's policy. */
final class NetworkPolicies {
    private static final int FORBIDDEN = 403;

    private final Invocation weave;
    private final PrintWriter out;
    private final PolicyClient client;

    private interface Change {
        Reply send() throws IOException;
    }

    NetworkPolicies(Invocation weave, PrintWriter out) {
        this.weave = weave;
        this.out = out;
        this.client = new PolicyClient(weave.address());
    }

    /** The table of members; empty on a host that is no member, or if the user may not see it. */
    Optional<Reply> members() throws IOException {
        try {
            return Optional.of(client.members()).filter(it -> it.status() != Response.NOT_FOUND);
        } catch (ControlDeniedException denied) {
            if (client.groups().isSuccess()) {
                weave.complain("the members' versions are left out: " + denied.getMessage());
            }
            return Optional.empty();
        }
    }

    int apply(Path file) throws IOException {
        PolicyText text;
        try {
            // The file is read once, as it may be a pipe or may change.
            text = PolicyText.of(file.toString(), PolicyFile.bytes(file));
        } catch (PolicyException unusable) {
            throw new CommandException(unusable.getMessage());
        }
        if (!new PolicyCheck(_ -> {}, weave::complain).run(file.toString(), text::open, false)) {
            return ExitStatus.FAILED;
        }
        return change(() -> client.apply(text.toBase64()));
    }

    int rollback(Optional<Long> version) throws IOException {
        return change(() -> client.rollback(version));
    }

    private int change(Change change) throws IOException {
        String notRoot = "only root may change the network's policy; run the command with sudo";
        Reply reply;
        try {
            reply = change.send();
        } catch (ControlDeniedException denied) {
            if (Subcommand.isRoot()) {
                throw denied;
            }
            throw new CommandException(notRoot);
        }
        if (reply.status() == FORBIDDEN) {
            throw new CommandException(notRoot);
        }
        MembersClient.Outcome outcome = outcome(reply);
        out.println(outcome.text());
        return outcome.isStored() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    int list() throws IOException {
        out.print(outcome(client.versions()).text());
        return ExitStatus.OK;
    }

    int show(Optional<Long> version) throws IOException {
        byte[] content = outcome(client.content(version)).text().getBytes(StandardCharsets.UTF_8);
        try (Reader text = YamlDecoder.characters(PolicyText.fromBase64(content).open())) {
            text.transferTo(out);
        } catch (PolicyException | ZipException | EOFException malformed) {
            throw new CommandException("the policy is malformed: " + malformed.getMessage());
        }
        return ExitStatus.OK;
    }

    /** Prints the notes of a successful response. */
    private MembersClient.Outcome outcome(Reply reply) throws IOException {
        if (reply.status() == Response.NOT_FOUND) {
            throw new CommandException(
                    "the running weaved is too old for this command; restart or upgrade it");
        }
        MembersClient.Outcome outcome =
                MembersClient.Outcome.of(CommandException.requireSuccess(reply));
        outcome.notes().forEach(weave::complain);
        return outcome;
    }
}
