package weave.tools.hosts;

import java.util.ArrayList;
import java.util.List;
import weave.testkit.NetworkNamespace.Result;

/** Gives a host its own /etc with the group weave, and runs commands there as different users. */
final class HostAccounts {
    /** The distribution, at a path that every user can read. */
    static final String WEAVE = "/run/dist/bin/weave";

    private static final String GROUP_ID = "64123";
    private static final String SET_UP =
            """
            mkdir /run/etc /run/work /run/dist
            mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work overlay /etc
            mount --bind "$1" /run/dist
            rm -rf /etc/weave /etc/systemd/system/weaved.service*
            sed -i '/^weave:/d' /etc/group
            echo "weave:x:$2:" >>/etc/group
            """;

    /** Who runs a command. */
    enum User {
        ROOT("--keep-groups"),
        MEMBER("--reuid=65534", "--regid=65534", "--groups=" + GROUP_ID),
        OTHER("--reuid=65534", "--regid=65534", "--clear-groups");

        private final String flags;

        User(String... flags) {
            this.flags = String.join(" ", flags);
        }

        List<String> command(String... words) {
            List<String> command = new ArrayList<>(List.of(("setpriv " + flags).split(" ", -1)));
            command.addAll(List.of(words));
            return command;
        }
    }

    private final Host host;

    HostAccounts(Host host) {
        this.host = host.keepMounts();
        host.run(List.of("sh", "-ec", SET_UP, "sh", Host.DIST.toString(), GROUP_ID)).orFail();
    }

    Result weave(User user, String... arguments) {
        List<String> command = user.command(WEAVE);
        command.addAll(List.of(arguments));
        return host.run(command);
    }

    /** Runs a script as root and returns its output. */
    String shell(String script) {
        return host.run(List.of("sh", "-ec", script)).orFail();
    }
}
