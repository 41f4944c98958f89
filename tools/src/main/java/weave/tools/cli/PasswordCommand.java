package weave.tools.cli;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import picocli.CommandLine.Command;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave password}. */
@Command(
        name = "password",
        description = "Generates a mesh password, or shows which passwords the peers use.",
        footer = {
            "",
            "Examples:",
            "  (umask 077; weave password generate >>/etc/weave/passwords)",
            "  weave password status"
        })
final class PasswordCommand extends Subcommand {
    private static final int PASSWORD_BYTES = 32;

    /** Without a subcommand. */
    @Override
    public Integer call() {
        throw usageError("want generate or status");
    }

    @Command(
            name = "generate",
            description = "Prints a password of 256 random bits. Needs no daemon.",
            footer = {
                "",
                "Examples:",
                "  (umask 077; weave password generate >>/etc/weave/passwords)"
            })
    int generate() {
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        out().println(HexFormat.of().formatHex(random));
        return ExitStatus.OK;
    }

    @Command(
            name = "status",
            description =
                    "Shows which of this host's passwords each connected peer knows. Removing a"
                            + " password expels the peers that need it.",
            footer = {"", "Examples:", "  weave password status"})
    int status() throws IOException {
        return weave.print(weave.client().passwords());
    }
}
