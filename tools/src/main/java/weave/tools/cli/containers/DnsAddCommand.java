package weave.tools.cli.containers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import weave.tools.cli.client.NameClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave dns-add}. */
@Command(
        name = "dns-add",
        description = "Adds a DNS record for a container or an external address.",
        footer = {
            "",
            "Examples:",
            "  weave dns-add box -h db.weave.local",
            "  weave dns-add 10.32.0.1 box -h db.weave.local",
            "  weave dns-add -h www.weave.local --cname web.weave.local"
        })
final class DnsAddCommand extends Subcommand {
    @Mixin private NameArguments names;

    @Override
    public Integer call() throws IOException {
        refuseIf(names.hostname == null, "want a name, with -h");
        List<String> given = names.addresses(spec);
        List<String> records = names.records(spec);
        if (given.isEmpty() && records.isEmpty() && !names.hasContainer()) {
            throw usageError("want an IP address, a container, --cname or --srv");
        }
        NameClient client = weave.names();
        names.checkHostname(spec, client);
        String container = names.container(client);
        List<String> addresses = new ArrayList<>(given);
        if (given.isEmpty() && records.isEmpty()) {
            addresses.addAll(client.addressesOf(container));
            if (addresses.isEmpty()) {
                throw new CommandException(
                        "container " + container + " has no IP address: specify one");
            }
        }
        for (String address : addresses) {
            requireSuccess(client.add(container, names.hostname, address));
        }
        for (String record : records) {
            requireSuccess(client.addRecord(container, names.hostname, record));
        }
        return ExitStatus.OK;
    }
}
