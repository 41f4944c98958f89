package weave.tools.cli.peers;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.gossip.membership.JoinToken;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Subcommand;
import weave.tools.membership.join.JoinException;
import weave.tools.membership.join.TokenText;
import weave.tools.support.FileTrouble;

/** {@code weave join}. */
@Command(
        name = "join",
        description = {
            "Joins a network with a token from weave invite.",
            "",
            "The host gets a key and a certificate, encrypts from then on, and connects to the"
                    + " token's issuer. A host that would conflict with the network is refused"
                    + " before the token is used. Repeating the command is harmless. Needs root.",
            ""
        },
        footer = {
            "",
            "Examples:",
            "  weave join <token>",
            "  weave join --token-file=/run/secrets/weave-token",
            "  weave join --replace <token>",
            "  ssh host1 weave invite | weave join -"
        })
final class JoinCommand extends Subcommand {
    @Option(
            names = "--token-file",
            paramLabel = "<file>",
            description = "Read the token from a file. Other users can see a command's arguments.")
    private Path file;

    @Option(
            names = "--replace",
            description =
                    "Leave this host's present network. It keeps its containers if the new one has"
                            + " the same address ring.")
    private boolean replaces;

    @Parameters(
            paramLabel = "<token>",
            parameterConsumer = Words.class,
            description = "The token, or - for standard input.")
    private List<String> words = new ArrayList<>();

    /** A later line of a wrapped token may begin with a dash. */
    static final class Words implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // Picocli's interface.
        public void consumeParameters(Stack<String> rest, ArgSpec words, CommandSpec command) {
            List<String> taken = new ArrayList<>(words.<List<String>>getValue());
            do {
                taken.add(rest.pop());
            } while (!rest.isEmpty()
                    && !command.optionsMap().containsKey(rest.peek().split("=", 2)[0]));
            words.setValue(taken);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            JoinToken token = token();
            MembersClient members = new JoinDaemonStart(weave, token).connect();
            return new JoinProcedure(weave, out(), token, members).run(replaces);
        } catch (JoinException e) {
            throw new CommandException(e.getMessage());
        }
    }

    private JoinToken token() throws JoinException {
        refuseIf(file != null && !words.isEmpty(), "want a token or --token-file, not both");
        boolean isPiped = words.isEmpty() && file == null;
        refuseIf(isPiped && isTerminal(), "want the token that weave invite prints on a member");
        boolean isInput = isPiped || words.equals(List.of("-")) || Path.of("-").equals(file);
        try {
            if (isInput) {
                return TokenText.read(System.in);
            }
            if (file == null) {
                return TokenText.parse(String.join(" ", words));
            }
            try (InputStream in = Files.newInputStream(file)) {
                return TokenText.read(in);
            }
        } catch (IOException e) {
            // The path is not repeated, because it may be a token.
            throw new JoinException(
                    (isInput ? "cannot read standard input: " : "cannot read the --token-file: ")
                            + TokenText.hide(FileTrouble.reason(e)));
        }
    }

    private static boolean isTerminal() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/0"))
                    .toString()
                    .matches("/dev/(pts/|tty|console).*");
        } catch (IOException _) {
            return false;
        }
    }
}
