package weave.tools.cli.peers;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp.Reply;

/** {@code weave members}. */
@Command(
        name = "members",
        sortOptions = false,
        description = {
            "Lists the network's members, or changes a member's role.",
            "",
            "Shows names, keys, roles, groups, who invited whom, when this host last saw each, and"
                    + " which hosts admit others without a certificate. Needs root.",
            ""
        },
        subcommands = {MembersCommand.Promote.class, MembersCommand.Demote.class},
        footer = {
            "",
            "Examples:",
            "  weave members",
            "  weave members --all --json",
            "  weave members promote host2"
        })
final class MembersCommand extends Subcommand {
    @Option(
            names = "--all",
            description = "Include former members, except expired ephemeral hosts.")
    private boolean isAll;

    @Option(
            names = "--records",
            description = "List the signed records instead, with IDs for revoke --last-record.")
    private boolean isRecords;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws IOException {
        MembersClient client = MemberCommands.connect(weave);
        return weave.print(isRecords ? client.records(isJson) : client.members(isAll, isJson));
    }

    /** Requests the change that the command is named after. */
    abstract static class RoleChange implements Callable<Integer> {
        @ParentCommand private MembersCommand parent;
        @Spec private CommandSpec command;

        @Parameters(
                paramLabel = "<host>",
                description = "Nickname, peer name or key, as shown by weave members.")
        private String host;

        @Override
        public Integer call() throws IOException {
            Reply reply = MemberCommands.connect(parent.weave).changeRole(command.name(), host);
            return MemberCommands.print(parent.weave, parent.out(), reply);
        }
    }

    /** {@code weave members promote}. */
    @Command(
            name = "promote",
            description = "Makes a member an administrator, which can invite and revoke hosts.",
            footer = {"", "Examples:", "  weave members promote host2"})
    static final class Promote extends RoleChange {}

    /** {@code weave members demote}. */
    @Command(
            name = "demote",
            description =
                    "Makes another administrator an ordinary member, and ends its tokens. The hosts"
                            + " that it has invited stay.",
            footer = {"", "Examples:", "  weave members demote host2"})
    static final class Demote extends RoleChange {}
}
