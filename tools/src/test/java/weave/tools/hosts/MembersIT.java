package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.MemberHosts.assertFound;
import static weave.tools.hosts.MemberHosts.assertRefused;
import static weave.tools.hosts.MemberHosts.awaitMembers;
import static weave.tools.hosts.MemberHosts.awaitStatus;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.hosts.HostAccounts.User;

/** The commands invite, members and revoke, and a member's files, with real daemons. */
@Privileged
class MembersIT {
    private static final String SAVED = "\uFEFF# flags\r\n#--identity-file=/old\r\n--no-dns";
    private static final String PASSWORD = "--password=a-shared-password";

    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldKeepMembersAndRevocationsWhenDaemonsRestart() throws IOException {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        Path flags = Files.writeString(one.folder().resolve("weaved.conf"), SAVED);
        one.start("@" + flags);
        two.start();
        assertRefused("not a member of a network", one.weave("members"));

        String token = invite(one, "--reusable", "--expires=2d");
        assertEquals(SAVED + "\r\n--identity-file=" + key(one) + "\r\n", Files.readString(flags));
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(key(one))));
        assertFound("add --identity-file=" + key(two), join(two, token).stderr());
        awaitMembers(two, "one +\\S+ +\\w{16} +administrator +- +now");
        assertRefused("not an administrator; run the command on one", two.weave("revoke", "one"));
        assertRefused("the last administrator cannot be revoked", one.weave("revoke", "one"));
        one.weave("members", "promote", two.peerName()).orFail();
        awaitMembers(two, "two +\\S+ +\\w{16} +administrator +one +this host");
        one.weave("members", "demote", "two").orFail();

        two.kill();
        awaitMembers(one, "two .* member +one +\\d+ \\w+ ago");
        one.terminate();
        one.start("@" + flags);
        assertFound("two .* member +one +\\d+ \\w+ ago", one.weave("members").orFail());
        two.start(one.address());
        awaitMembers(one, "two .* now");

        Result revoked = one.weave("revoke", "two");
        assertFound("^Revoked " + two.peerName(), revoked.orFail());
        assertFound("weave rmpeer " + two.peerName(), revoked.stderr());
        String id =
                one.weave("invite", "--list").orFail().lines().toList().getLast().substring(0, 16);
        assertFound("weave invite --withdraw=" + id, revoked.stderr());
        one.weave("invite", "--withdraw=" + token).orFail();
        assertFalse(one.weave("revoke", "two").stderr().contains("warning"));
        awaitStatus(two, "Membership(Refused|Ended) \\(fail\\)");
        assertFalse(two.get("/status").contains("weave rmpeer"));
        assertFound("two .* revoked by one .* ago", one.weave("members", "--all").orFail());
        assertFound("one +revoke two", one.weave("members", "--records").orFail());
        assertFound("\"Role\": \"revoked\"", one.weave("members", "--all", "--json").orFail());
        assertEquals(1, one.metric("weave_members{role=\"former\"}"));
        one.awaitLog("member .*\\(two\\) was revoked by one", Host.SOON);
        String shown = one.log() + one.get("/report") + one.get("/status") + two.log();
        assertFalse(shown.contains(token.substring(60, 80)), shown);

        one.weave("reset").orFail();
        assertEquals(SAVED + "\r\n", Files.readString(flags));
        try (Stream<Path> files = Files.list(one.folder())) {
            assertEquals(
                    List.of(),
                    files.filter(it -> it.toString().matches(".*/weave(id|mem|root).*")).toList());
        }
    }

    @Test
    void shouldServeOnlyRootAndRefuseToStartWhenTheKeyIsLost() throws IOException {
        Host host = lab.host("one");
        HostAccounts accounts = new HostAccounts(host);
        accounts.shell("mkdir /etc/weave; echo --control-socket=/run/api >/etc/weave/weaved.conf");
        accounts.shell("echo --db-prefix=" + host.folder() + "/weave >>/etc/weave/weaved.conf");
        host.start("@/etc/weave/weaved.conf");
        assertRefused("give one with --address", accounts.weave(User.ROOT, "invite"));
        for (User user : List.of(User.MEMBER, User.OTHER)) {
            assertRefused("only root", accounts.weave(user, "invite", "--address=192.0.2.1"));
        }
        assertEquals(403, host.http("POST", "/members/tokens", "seconds=9&address=a").code());
        assertEquals(403, host.http("GET", "/members", "").code());
        // The test does not see the daemon's /run, like a client on another host.
        assertRefused("does not work over TCP", host.weave("members"));
        assertFalse(Files.exists(key(host)));

        accounts.weave(User.ROOT, "invite", "--address=192.0.2.1").orFail();
        Files.setPosixFilePermissions(key(host), PosixFilePermissions.fromString("rw-r--r--"));
        awaitStatus(host, "IdentityFileExposed \\(warn\\)");
        Files.delete(key(host));
        awaitStatus(host, "IdentityFileUnusable \\(fail\\)");
        host.terminate();
        host.launch("@/etc/weave/weaved.conf");
        host.awaitExit();
        assertEquals(1, host.exitStatus());
        assertRefused(
                "cannot read this host's key.*weave join", accounts.weave(User.ROOT, "status"));

        accounts.weave(User.ROOT, "reset", "--force").orFail();
        assertFalse(accounts.shell("cat /etc/weave/weaved.conf").contains("identity"));
    }

    @Test
    void shouldFoundOneNetworkWhenAPasswordMeshMoves() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start(PASSWORD);
        two.start(PASSWORD, one.address());
        one.awaitConnectedTo(two);

        List<String> tokens = Stream.of(one, one, one).parallel().map(MembersIT::invite).toList();
        assertEquals(1, tokens.stream().map(it -> it.substring(0, 40)).distinct().count());
        awaitMembers(one, "two +" + two.peerName() + " +password");
        assertRefused("has a network already, with one", two.weave("invite"));

        join(two, tokens.getFirst());
        awaitMembers(one, "remove the password");
        assertFound("the password still admits", one.weave("revoke", "two").stderr());
    }

    @Test
    void shouldOfferOnlyAddressesThatOthersCanDialWhenInviting() {
        Host host = lab.host("one");
        String links =
                """
                add() {
                    ip link add $1 type veth peer name $1-far
                    ip link set $1 up; ip link set $1-far up; ip address add $2 dev $1
                }
                add docker0 172.17.0.1/16; add virbr0 192.168.122.1/24; add second 198.51.100.7/24
                add uplink 192.0.2.7/24; ip address add 169.254.1.1/16 dev uplink
                ip address add 2001:db8::7/64 dev uplink nodad; ip route add default via 192.0.2.1
                """;
        host.run(List.of("sh", "-ec", links)).orFail();
        host.start("--port=7000", "--advertise-address=192.0.2.200:443");
        host.weave("expose", "10.2.0.1/16").orFail();

        assertFound(
                Pattern.quote(
                        " at 192.0.2.200:443 or 192.0.2.7:7000 or [2001:db8::7]:7000 or"
                                + " 198.51.100.7:7000\n"),
                host.weave("invite").stderr());
        assertFound(
                Pattern.quote(" at one.example:7000 or [2001:db8::9]:7000\n"),
                host.weave("invite", "--address=one.example,2001:db8::9").stderr());
        for (String wrong : List.of("--address=a b", "--address=a:99999", "--expires=0")) {
            assertEquals(2, host.weave("invite", wrong).exit(), wrong);
        }
    }

    @Soak
    @Test
    void shouldWarnWhenAPasswordConnectsMembersOfTwoNetworks() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        for (Host host : List.of(one, two)) {
            host.start(PASSWORD);
            invite(host);
        }

        two.weave("connect", one.address()).orFail();

        awaitStatus(one, "two is a member of another network");
        awaitStatus(two, "one is a member of another network");
        assertFound("PeerOfAnotherNetwork", one.get("/report"));
    }

    @Soak
    @Test
    void shouldRefuseToFoundWhenUnencryptedPeersWouldBeCutOff() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start(one.address());
        one.awaitConnectedTo(two);
        assertRefused("\\(two\\); .* --encryption-transition", one.weave("invite"));

        one.terminate();
        one.start("--encryption-transition", two.address());
        one.awaitConnectedTo(two);
        invite(one);
        awaitMembers(one, "two +" + two.peerName() + " +unencrypted");
    }

    @Soak
    @Test
    void shouldSpreadARevocationWhenTheLogCannotBeWritten() throws IOException {
        List<Host> hosts = Stream.of("one", "two", "three").map(lab::host).toList();
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        hosts.forEach(Host::start);
        Host one = hosts.getFirst();
        hosts.subList(1, 3).forEach(host -> join(host, invite(one)));
        awaitMembers(one, "two .* now\nthree .* now");
        Path obstacle = Files.createDirectories(one.folder().resolve("weavemembers.db.new/x"));

        Result revoked = one.weave("revoke", "three");
        assertEquals(1, revoked.exit());
        assertFound("in effect .* but is not stored here: cannot write", revoked.stderr());
        hosts.get(1).awaitLog("\\(three\\) was revoked by one", Host.SOON);
        awaitStatus(one, "MembershipLogUnwritable \\(fail\\)");
        String records = one.weave("members", "--records").orFail();
        assertRefused("cannot write", one.weave("invite"));
        assertEquals(records, one.weave("members", "--records").orFail());

        Files.delete(obstacle);
        one.weave("revoke", "three").orFail();
        hosts.forEach(Host::kill);
        one.start();
        assertFound("three .* revoked by one", one.weave("members", "--all").orFail());
    }

    @Soak
    @Test
    void shouldVoidLaterCertificatesWhenAnAdministratorIsRevokedAfterARecord() {
        List<Host> hosts = Stream.of("one", "two", "three").map(lab::host).toList();
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        hosts.forEach(Host::start);
        Host one = hosts.getFirst();
        Host two = hosts.get(1);
        join(two, invite(one, "--admin"));
        awaitMembers(two, "two .* administrator");
        join(hosts.getLast(), invite(two));
        awaitMembers(one, "three .* member +two");
        hosts.getLast().awaitConnectedTo(one);
        assertFound("invited stay members: three", one.weave("revoke", "two").stderr());

        String records = one.weave("members", "--records").orFail();
        String last =
                records.lines().filter(it -> it.contains("admit two")).findAny().orElseThrow();
        Result revoked = one.weave("revoke", "two", "--last-record=" + last.substring(0, 16));
        assertFound("must join again: three", revoked.stderr());
        awaitStatus(hosts.getLast(), "Membership(Refused|Ended) \\(fail\\)");
    }

    @Soak
    @Test
    void shouldResumeAsAMemberWhenTheFirstHandoverFails() throws Exception {
        Host host = lab.host("one").keepMounts();
        Path file = Files.writeString(host.folder().resolve("passwords"), "long-enough-for-a-test");
        String passwords = "--password-file=" + file;
        host.start("--handover", passwords);
        invite(host, "--address=192.0.2.1");
        Files.writeString(file, "");

        try (ServerSocket taken = host.namespace().call(() -> new ServerSocket(0))) {
            String metrics = "--metrics-addr=127.0.0.1:" + taken.getLocalPort();
            assertEquals(1, host.startSuccessor("--handover", passwords, metrics).waitFor());
        }

        host.awaitLog("the new daemon did not start", Host.SOON);
        host.awaitAnswers();
        assertFound("this host", host.weave("members").orFail());
    }

    @Soak
    @Test
    void shouldKeepRunningWhenASuccessorLacksTheKey() throws Exception {
        Host host = lab.host("one").keepMounts();
        host.start("--handover");
        invite(host, "--address=192.0.2.1");
        String flag = "--identity-file=" + key(host);
        host.handOver("--handover", flag);
        assertFound("single", host.weave("invite", "--list").orFail());

        Path copy = Files.move(key(host), host.folder().resolve("copy"));
        assertNotEquals(0, host.startSuccessor("--handover", flag).waitFor());
        assertFound("this host", host.weave("members").orFail());

        host.terminate();
        Files.move(copy, key(host));
        host.launch("--name=02:00:5e:00:53:ee");
        host.awaitExit();
        host.awaitLog("belongs to peer " + host.peerName() + ".*cloned machine", Host.SOON);
    }

    private static Path key(Host host) {
        return host.folder().resolve("weaveidentity");
    }

    private static String invite(Host host, String... options) {
        String[] command =
                Stream.concat(Stream.of("invite"), Stream.of(options)).toArray(String[]::new);
        String printed = host.weave(command).orFail();
        assertTrue(printed.matches("weave join weave1-\\S+\n"), printed);
        return printed.strip().substring("weave join ".length());
    }

    private static Result join(Host host, String token) {
        Result result = host.weave("join", token);
        result.orFail();
        return result;
    }
}
