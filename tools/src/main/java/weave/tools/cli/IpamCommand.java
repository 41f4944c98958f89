package weave.tools.cli;

import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp;

/** {@code weave ipam}. */
@Command(
        name = "ipam",
        description = "Checks and repairs IP address allocation (IPAM) across peers.",
        footer = {"", "Examples:", "  weave ipam check", "  weave ipam repair --dry-run"})
final class IpamCommand extends Subcommand {
    /** Without a command of its own. */
    @Override
    public Integer call() {
        throw usageError("want check or repair");
    }

    @Command(
            name = "check",
            description =
                    "Lists conflicts between the peers' IPAM rings; exits with 1 if there are any.",
            footer = {"", "Examples:", "  weave ipam check"})
    int check() throws IOException {
        return outcome(weave.client().checkIpam());
    }

    @Command(
            name = "repair",
            description = {
                "Resolves IPAM conflicts by giving all peers the same ring.",
                "",
                "Addresses in use stay with the hosts that use them."
            },
            footer = {"", "Examples:", "  weave ipam repair --dry-run", "  weave ipam repair"})
    int repair(
            @Option(names = "--dry-run", description = "Print the changes without applying them.")
                    boolean dryRun)
            throws IOException {
        return outcome(weave.client().repairIpam(dryRun));
    }

    /** What is left to do is a failure. */
    private int outcome(BareHttp.Reply reply) {
        int status = weave.print(reply);
        return status == ExitStatus.OK && reply.body().startsWith("conflict")
                ? ExitStatus.FAILED
                : status;
    }
}
