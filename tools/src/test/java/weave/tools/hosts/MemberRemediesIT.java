package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.hosts.MemberHosts.assertFound;
import static weave.tools.hosts.MemberHosts.assertRefused;
import static weave.tools.hosts.MemberHosts.awaitMembers;
import static weave.tools.hosts.MemberHosts.awaitStatusWithout;
import static weave.tools.hosts.MemberHosts.invite;
import static weave.tools.hosts.MemberHosts.join;
import static weave.tools.hosts.MemberHosts.weave;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Takes the steps of each remedy in {@code members.md}, and checks that they help. */
@Privileged
@Soak
class MemberRemediesIT {
    private static final String PASSWORD = "a-password-for-the-test";

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host one;
    private Host two;
    private Host three;

    @BeforeEach
    void connectHosts() {
        one = lab.host("one");
        two = lab.host("two");
        three = lab.host("three");
        lab.network(Lab.ETHERNET_MTU, one, two, three);
    }

    @Test
    void shouldJoinWhenTheRemedyForARefusedHostIsFollowed() {
        one.start();
        Container first = lab.attached(one);
        String token = invite(one);

        two.start("--ipalloc-range=10.64.0.0/16");
        assertEquals(1, weave(two, "join", token).exit());
        Remedy.inRow("another `--ipalloc-range`").says("set the network's value, and restart");
        two.terminate();
        two.start();

        Container second = lab.attached(two);
        two.weave("expose").orFail();
        assertEquals(1, weave(two, "join", token).exit());
        second.detach(two);
        Remedy.inRow("addresses from").says("detach its containers").run(two, "weave hide");

        three.start();
        join(three, invite(two));
        lab.attached(three).detach(three);
        assertEquals(1, weave(three, "join", token).exit());
        Remedy.inRow("a ring that it shares").run(three, "weave reset");
        three.awaitExit();
        join(three.start(), token);
        lab.attached(three).awaitReaches(first, Host.SOON);
    }

    @Test
    void shouldKeepContainersWhenEveryAdministratorIsLost() {
        formNetwork("--group=db");
        Container second = lab.attached(two);
        Container third = lab.attached(three);
        assertRefused("still has an administrator", weave(two, "invite", "--new-network"));
        one.kill();
        awaitMembers(two, "No administrator is reachable");

        Remedy remedy = Remedy.inSection("When every administrator is lost");
        String token = remedy.token(two, "weave invite --new-network --reusable");
        assertRefused("--replace", weave(three, "join", token));
        Remedy.inRow("the membership of another").says("weave join --replace");
        assertFound(
                "left the groups db", remedy.run(three, "weave join --replace", token).stderr());
        remedy.says("weave invite --withdraw=").run(two, "weave invite", "--withdraw=" + token);
        remedy.run(two, "weave rmpeer", "one");
        Stream.of(two, three).forEach(it -> remedy.run(it, "weave forget", one.address()));

        second.awaitReaches(third, Host.SOON);
        three.terminate();
        three.start();
        awaitMembers(three, "two .* administrator +- +now +db\nthree .* member");
        two.weave("ipam", "check").orFail();
    }

    @Test
    void shouldReadmitAHostWhenItWasRevokedAndRemoved() {
        formNetwork();
        Container first = lab.attached(one);
        Container third = lab.attached(three);
        Remedy.inSection("Administrators").run(one, "weave members promote", "two");

        Remedy remedy = Remedy.inSection("Revoking a host");
        awaitMembers(two, "two .* administrator");
        remedy.run(two, "weave revoke", "one");
        first.awaitCutOffFrom(third, Host.SOON);
        remedy.run(three, "weave forget", one.address());
        first.detach(one);
        remedy.run(two, "weave rmpeer", "one");
        awaitStatusWithout(three, "HostRevoked");

        remedy.says("join it with a new token");
        join(one, invite(two));
        first.attach(one);
        first.awaitReaches(third, Host.SOON);
    }

    @Test
    void shouldVoidLaterRecordsWhenAStolenKeyIsRevoked() {
        Stream.of(one, two, three).forEach(Host::start);
        join(two, invite(one, "--admin"));
        join(three, invite(two));
        awaitMembers(one, "three .* member +two");

        Remedy remedy = Remedy.inSection("Revoking a host").says("--last-record=ID");
        String genuine =
                remedy.run(one, "weave members --records")
                        .stdout()
                        .lines()
                        .filter(it -> it.contains("admit two"))
                        .findAny()
                        .orElseThrow()
                        .substring(0, 16);
        remedy.run(one, "weave revoke", "two", "--last-record=" + genuine);
        awaitMembers(one, "three .* void");
    }

    @Test
    void shouldCloseTheNetworkWhenAPasswordMeshMoves() throws IOException {
        Path passwords = Files.writeString(lab.folder().resolve("passwords"), PASSWORD);
        for (Host host : List.of(one, two, three)) {
            host.start("--password-file=" + passwords, one.address());
        }
        one.awaitConnectedTo(two, three);
        Remedy remedy = moveMesh();

        remedy.says("Empty each password file");
        Remedy.ofFinding(one, "NetworkOpen").says("empty the password file");
        Files.writeString(passwords, "");
        awaitStatusWithout(one, "NetworkOpen");
        one.awaitConnectedTo(two, three);
    }

    @Test
    void shouldCloseTheNetworkWhenAnUnencryptedMeshMoves() {
        List<Host> hosts = List.of(one, two, three);
        hosts.forEach(host -> host.keepMounts().start("--handover", one.address()));
        one.awaitConnectedTo(two, three);
        assertRefused("--encryption-transition", weave(one, "invite"));
        Remedy.inRow("unencrypted peers").says("move the whole mesh");
        Remedy.inSection("Moving a running mesh")
                .says("restart each daemon with `--encryption-transition`");
        hosts.forEach(
                host -> host.handOver("--handover", "--encryption-transition", one.address()));
        one.awaitConnectedTo(two, three);

        moveMesh().says("the transition flag, and reload");
        Remedy.ofFinding(one, "NetworkOpen").says("remove the flag there, and reload");
        hosts.forEach(host -> host.handOver("--handover", one.address()));
        awaitStatusWithout(one, "NetworkOpen");
        one.awaitConnectedTo(two, three);
    }

    @Test
    void shouldBeAMemberAgainWhenAKeyIsLost() throws IOException {
        formNetwork();
        Path key = two.folder().resolve("weaveidentity");
        Remedy remedy = Remedy.inRow("the key is lost").says("restore it before weaved restarts");
        Path backup = Files.move(key, two.folder().resolve("backup"));
        Remedy.ofFinding(two, "IdentityFileUnusable").says("restore the file");
        Files.move(backup, key);
        awaitStatusWithout(two, "IdentityFileUnusable");

        Files.delete(key);
        Remedy finding = Remedy.ofFinding(two, "IdentityFileUnusable").says("revoke this host");
        remedy.says("revoke the host on another administrator, and join it with a new token");
        MemberHosts.revoke(one, two);
        finding.run(two, "weave join", invite(one));
        awaitStatusWithout(two, "IdentityFileUnusable");
        two.terminate();
        two.start().awaitConnectedTo(one);
    }

    @Test
    void shouldJoinACloneWhenItHasAnotherName() throws IOException {
        Stream.of(one, two).forEach(Host::start);
        String token = invite(one);
        join(two, token);
        Files.copy(
                two.folder().resolve("weaveidentity"),
                three.folder().resolve("weaveidentity"),
                StandardCopyOption.COPY_ATTRIBUTES);
        three.launch("--name=" + two.peerName(), one.address());
        three.awaitLog(".*peer names collision.*", Host.SOON);
        Remedy.inRow("an exact clone").says("its own name").says("then run `weave join`");
        three.terminate();
        three.namespace().ip("link del weave");

        Remedy.inRow("a clone with a new machine ID").says("run `weave join` on it");
        Remedy.inSection("Lost keys and cloned machines")
                .says("`WEAVE_CONFIG`")
                .says("start weaved yourself and repeat `weave join`");
        String flags =
                "--name=%s --db-prefix=%s"
                        .formatted(three.peerName(), three.folder().resolve("weave"));
        Path conf = Files.writeString(three.folder().resolve("conf"), flags);
        assertFound(
                "weaved can start again",
                three.run(List.of("env", "WEAVE_CONFIG=" + conf, Host.WEAVE, "join", token))
                        .stderr());
        three.start();
        Remedy.ofFinding(three, "MembershipEnded").run(three, "weave join", token);
        three.awaitConnectedTo(one, two);
    }

    /** Steps 2 and 3. */
    private Remedy moveMesh() {
        Remedy remedy = Remedy.inSection("Moving a running mesh");
        String token = remedy.token(one, "weave invite --reusable");
        remedy.run(two, "weave join", token);
        remedy.run(three, "weave join", token);
        remedy.says("withdraw the token");
        one.weave("invite", "--withdraw=" + token).orFail();
        awaitMembers(
                one, "(?s)is open: .* on one, three, two\\..*Every peer in the mesh is a member");
        return remedy;
    }

    private void formNetwork(String... options) {
        Stream.of(one, two, three).forEach(Host::start);
        String token = invite(one, options);
        join(two, token);
        join(three, token);
        two.awaitConnectedTo(three);
    }
}
