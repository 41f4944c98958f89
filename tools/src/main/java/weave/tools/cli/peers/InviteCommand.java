package weave.tools.cli.peers;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Subcommand;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.support.http.BareHttp.Reply;

/** {@code weave invite}. */
@Command(
        name = "invite",
        sortOptions = false,
        description = {
            "Prints the command with which another host joins this network.",
            "",
            "The first invitation founds the network: this host becomes its administrator, and"
                    + " encrypts from then on. The token is a secret, and works only while this"
                    + " host is reachable. Needs root.",
            ""
        },
        footer = {
            "",
            "Examples:",
            "  weave invite",
            "  weave invite --admin --address=host1.example.com",
            "  weave invite --reusable --expires=30d",
            "  weave invite --reusable --expires=30d --ephemeral=15m --group=workers",
            "  weave invite --reusable --new-network",
            "  weave invite --withdraw=3fa81c0e5b7d9246"
        })
final class InviteCommand extends Subcommand {
    private static final Duration LIFETIME_DEFAULT = Duration.ofHours(1);
    private static final Duration LIFETIME_MAX = Duration.ofDays(3650);

    /** A shorter one could end a host that only restarts its daemon. */
    private static final Duration ABSENCE_MIN = Duration.ofSeconds(10);

    @Option(
            names = "--expires",
            paramLabel = "<duration>",
            description = "Lifetime of the token, such as 10m, 12h or 30d. [1h]")
    private String expires;

    @Option(names = "--reusable", description = "Admit any number of hosts instead of one.")
    private boolean isReusable;

    @Option(names = "--admin", description = "Make the new host an administrator.")
    private boolean isAdmin;

    @Option(
            names = "--group",
            paramLabel = "<name>",
            description = "Put the new host in a group, which policies can select; repeatable.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--ephemeral",
            paramLabel = "<absence>",
            arity = "0..1",
            fallbackValue = "1h",
            description =
                    "End the new host's membership, and reclaim its addresses, after it has been"
                            + " absent for this time. [1h]")
    private String ephemeral;

    @Option(
            names = "--new-network",
            description =
                    "When every administrator is lost, or the log is full: leave this host's"
                        + " network, and found another. Run the printed command on all other hosts."
                        + " Containers keep their addresses.")
    private boolean isNewNetwork;

    @Option(
            names = "--address",
            paramLabel = "<host[:port]>",
            description = "Address at which the new host reaches this one; repeatable. [its own]")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--list", description = "List the valid tokens of all administrators.")
    private boolean isList;

    @Option(
            names = "--withdraw",
            paramLabel = "<id>",
            description = "Invalidate a token. Hosts that have joined with it stay members.")
    private String withdrawn;

    @Override
    public Integer call() throws IOException {
        boolean hasTerms =
                expires != null
                        || isReusable
                        || isAdmin
                        || !addresses.isEmpty()
                        || !groups.isEmpty()
                        || ephemeral != null
                        || isNewNetwork;
        refuseIf(isList && (hasTerms || withdrawn != null), "--list takes no other option");
        refuseIf(withdrawn != null && hasTerms, "--withdraw takes no other option");
        refuseIf(isAdmin && ephemeral != null, "an --ephemeral host cannot be an --admin");
        var terms =
                new MembersClient.Invitation(
                        expires == null
                                ? LIFETIME_DEFAULT
                                : duration("--expires", expires, Duration.ofSeconds(1)),
                        isReusable,
                        isAdmin,
                        Arguments.split(addresses),
                        Arguments.split(groups),
                        Optional.ofNullable(ephemeral)
                                .map(it -> duration("--ephemeral", it, ABSENCE_MIN)),
                        isNewNetwork);
        MembersClient client = MemberCommands.connect(weave);
        if (isList) {
            return weave.print(client.tokens());
        }
        if (withdrawn != null) {
            return MemberCommands.print(weave, out(), client.withdraw(idOf(withdrawn)));
        }
        Reply reply = client.invite(terms);
        // Also after a refusal, which may have come after the founding.
        MembersClient.Host host = MemberCommands.host(client);
        if (reply.isSuccess() || (!host.network().isEmpty() && host.flagsFile().isPresent())) {
            MemberCommands.persistFlag(weave, host);
        }
        return MemberCommands.print(weave, out(), reply);
    }

    private Duration duration(String flag, String text, Duration min) {
        Optional<Duration> given =
                text.matches("[0-9]{1,9} ?(d|days?)")
                        ? Optional.of(Duration.ofDays(Long.parseLong(text.replaceAll("\\D", ""))))
                        : Durations.parse(text);
        return given.filter(time -> time.compareTo(min) >= 0 && time.compareTo(LIFETIME_MAX) <= 0)
                .orElseThrow(() ->
                        usageError(
                                "%s: want a duration from %ss to 3650d"
                                        .formatted(flag, min.toSeconds())));
    }

    /** A whole token stands for its ID. */
    private static String idOf(String given) {
        int start = given.indexOf(JoinToken.PREFIX);
        try {
            return start < 0
                    ? given
                    : HexFormat.of().toHexDigits(JoinToken.parse(given.substring(start)).id());
        } catch (MembershipException e) {
            throw new CommandException(e.getMessage());
        }
    }
}
