package weave.tools.cli.containers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import weave.tools.cli.client.NameClient;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp.Reply;

/** {@code weave dns-remove}: what is not said matches everything. */
@Command(
        name = "dns-remove",
        description = "Removes matching DNS records that were added on this host.",
        footer = {
            "",
            "Examples:",
            "  weave dns-remove box",
            "  weave dns-remove 10.32.0.1 -h db.weave.local"
        })
final class DnsRemoveCommand extends Subcommand {
    @Mixin private NameArguments names;

    @Override
    public Integer call() throws IOException {
        List<String> addresses = names.addresses(spec);
        List<String> records = names.records(spec);
        refuseIf(
                !names.hasContainer() && names.hostname == null,
                "want a container, or a name with -h");
        NameClient client = weave.names();
        Optional<String> hostname = Optional.ofNullable(names.hostname);
        String container = names.container(client);
        List<Reply> replies = new ArrayList<>();
        if (addresses.isEmpty() && records.isEmpty()) {
            replies.add(client.remove(container, hostname));
        }
        for (String address : addresses) {
            replies.add(client.remove(container, address, hostname));
        }
        for (String record : records) {
            replies.add(client.removeRecord(container, record, hostname));
        }
        int status = ExitStatus.OK;
        for (Reply reply : replies) {
            status = Math.max(status, outcome(reply));
        }
        return status;
    }

    /** What was not there is not there any more, which is what was wanted; but it is said. */
    private int outcome(Reply reply) {
        if (!reply.isSuccess()) {
            return weave.print(reply);
        }
        weave.complain(reply.body());
        return ExitStatus.OK;
    }
}
