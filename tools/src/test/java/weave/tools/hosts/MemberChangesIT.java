package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static weave.tools.hosts.MemberHosts.assertFound;
import static weave.tools.hosts.MemberHosts.assertRefused;
import static weave.tools.hosts.MemberHosts.awaitMembers;
import static weave.tools.hosts.MemberHosts.awaitStatus;
import static weave.tools.hosts.MemberHosts.awaitStatusWithout;
import static weave.tools.hosts.MemberHosts.invite;
import static weave.tools.hosts.MemberHosts.join;
import static weave.tools.hosts.MemberHosts.weave;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.gossip.membership.JoinToken;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.testkit.Released;
import weave.testkit.Soak;

/** Members that are open, renamed, demoted and reset, with real daemons. */
@Privileged
class MemberChangesIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldNameTheRightHostsWhenMembersAreOpenRenamedAndReset() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start("--encryption-transition");
        String token = invite(one, "--group=db,eu", "--admin");
        join(two, token);

        awaitMembers(
                one,
                "two .* administrator +one +now +db,eu\n(?s).*transition admits any host on two");
        assertFound("through two, by --encryption-transition", one.get("/status"));
        String ofTwo = invite(two);
        Await.until(
                "one knows the token",
                Host.SOON,
                () -> one.weave("invite", "--list").orFail().contains("two"));
        assertFound(
                "reusable token " + idOf(ofTwo) + " has ended",
                one.weave("members", "demote", "two").stderr());

        two.terminate();
        two.by("sh", "-c", renamed("one")).start();
        awaitStatusWithout(one, "NetworkOpen");
        assertRefused("ambiguous.*\\(one\\) \\(joined as two\\)", one.weave("revoke", "one"));
        assertRefused("no member is named 'two' any more", one.weave("revoke", "two"));

        assertEquals("", two.weave("reset").stderr());
        two.awaitExit();
        awaitMembers(one, two.peerName() + " +\\w+ +left");
        assertFalse(Files.exists(two.folder().resolve("weavedeparture")));
        two.by(Host.WEAVED).start();
        join(two, invite(one));

        String ask = "echo n | script -qec '%s reset' /dev/null".formatted(Host.WEAVE);
        Result declined = one.run(List.of("sh", "-c", ask));
        assertEquals(1, declined.exit(), declined::toString);
        assertFound("(?s)only administrator.*anyway\\?.*nothing was changed", declined.stdout());
        awaitMembers(one, "two .* member +one +now");
        Result scripted = weave(one, "reset");
        scripted.orFail();
        assertFound("warning: this host is the network's only administrator", scripted.stderr());
        one.awaitExit();
        awaitMembers(two, "No administrator is reachable");
    }

    @Soak
    @Test
    void shouldJoinAgainWhenTheHostWasResetWithoutADaemon() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start();
        String token = invite(one);
        join(two, token);
        two.kill();

        Result reset =
                weave(two, "reset", "--force", "--db-prefix=" + two.folder().resolve("weave"));
        assertFound("no member has learned", reset.orFail() + reset.stderr());
        two.start();
        join(two, token);

        awaitMembers(one, "two .* left .*\ntwo .* member +one +now");
        assertFalse(Files.exists(two.folder().resolve("weavedeparture")));
    }

    @Soak
    @Test
    void shouldReclaimAnEphemeralHostAndLetItReturnWhenItWasAbsent() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start();
        Container permanent = lab.attached(one);
        String token = invite(one, "--ephemeral=10s");
        double logBytes = one.metric("weave_membership_log_bytes");
        join(two, token);
        Container container = lab.attached(two);
        container.awaitReaches(permanent, Host.SOON);
        awaitMembers(one, "two .* ephemeral +one +now");

        container.detach(two);
        two.kill();
        Await.until(
                () -> "two is gone from " + one.weave("members", "--all") + one.get("/status/ipam"),
                Duration.ofMinutes(2),
                () ->
                        !(one.weave("members", "--all").orFail() + one.get("/status/ipam"))
                                .contains(two.peerName()));
        assertEquals(logBytes, one.metric("weave_membership_log_bytes"));

        two.start();
        awaitStatus(two, "(?s)was ephemeral.*`weave join` here");
        join(two, token);
        lab.attached(two).awaitReaches(permanent, Host.SOON);
    }

    @Soak
    @Tag("released")
    @Tag("latest")
    @Test
    void shouldRefuseNewFeaturesAndStayConnectedWhenAMemberRunsTheRelease() {
        Host one = lab.host("one").by(Host.releasedWeaved());
        Host two = lab.host("two").by(Host.releasedWeaved());
        Host three = lab.host("three");
        lab.network(Lab.ETHERNET_MTU, one, two, three);
        Stream.of(one, two, three).forEach(Host::start);
        String token = invite(one);
        String released = Released.distribution().resolve("bin/weave").toString();
        two.run(List.of(released, "join", token)).orFail();
        Container left = lab.attached(one);
        Container right = lab.attached(two);

        restart(one.by(Host.WEAVED));
        join(three, token);
        left.awaitReaches(right, Host.SOON);
        for (String option : List.of("--ephemeral", "--group=db")) {
            assertRefused("needs a newer weaved on two;", one.weave("invite", option));
        }
        three.weave("reset").orFail();
        three.awaitExit();
        awaitMembers(two, "three .* revoked by one");

        restart(two.by(Host.WEAVED));
        awaitMembers(one, "(?s)\\A(?!.*older version)");
        join(three.start(), invite(one, "--ephemeral", "--group=db"));
        restart(two.by(Host.releasedWeaved()));
        two.awaitConnectedTo(one, three);
        left.awaitReaches(right, Host.SOON);
        awaitStatus(one, "ignores on two");
        restart(two.by(Host.WEAVED));
        awaitStatusWithout(one, "MemberOutdated");
    }

    private static void restart(Host host) {
        host.terminate();
        host.start();
    }

    /** A script that starts the daemon with another nickname than the lab's. */
    private static String renamed(String nickName) {
        return "exec %s \"$0\" $(printf '%%s ' \"$@\" | sed 's/--nickname=[^ ]*/--nickname=%s/')"
                .formatted(Host.WEAVED, nickName);
    }

    private static String idOf(String token) {
        return assertDoesNotThrow(() -> JoinToken.parse(token))
                .toString()
                .substring("token ".length());
    }
}
