package weave.tools.hosts;

import java.util.List;
import java.util.stream.Stream;

/** Steps that the tests of members' traffic share. */
final class MemberHosts {
    private MemberHosts() {}

    /** Returns a token for any number of hosts; the first call founds the network. */
    static String invite(Host issuer) {
        return weave(issuer, "invite", "--reusable", "--address=" + issuer.address())
                .strip()
                .substring("weave join ".length());
    }

    static void join(Host host, String token) {
        weave(host, "join", token);
    }

    static void revoke(Host administrator, Host victim) {
        weave(administrator, "revoke", victim.nickname());
    }

    /** These commands need the daemon's unix socket. */
    private static String weave(Host host, String... arguments) {
        List<String> command = Stream.concat(Stream.of(Host.WEAVE), Stream.of(arguments)).toList();
        return host.run(command).orFail();
    }
}
