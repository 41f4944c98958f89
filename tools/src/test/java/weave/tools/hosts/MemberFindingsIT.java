package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.hosts.MemberHosts.awaitStatusWithout;
import static weave.tools.hosts.MemberHosts.invite;
import static weave.tools.hosts.MemberHosts.join;
import static weave.tools.hosts.MemberHosts.weave;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.core.peer.PeerName;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.SigningKey;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.membership.IdentityFile;

/**
 * Takes the steps of the membership findings' remedies, and checks that the findings end. {@link
 * MemberRemediesIT} and {@link MemberChangesIT} have the others.
 */
@Privileged
@Soak
class MemberFindingsIT {
    private static final String PASSWORD = "--password=a-password-for-the-test";

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host one;
    private Host two;

    @BeforeEach
    void connectHosts() {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
    }

    @Test
    void shouldReturnWhenRevokedInItsPresenceOrAbsence() {
        formNetwork();
        MemberHosts.revoke(one, two);
        rejoin("MembershipEnded");

        two.terminate();
        MemberHosts.revoke(one, two);
        two.start();
        rejoin("MembershipRefused");
    }

    @Test
    void shouldEndWhenTheFilesAreRepaired() throws IOException {
        formNetwork();
        Path key = one.folder().resolve("weaveidentity");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        Remedy.ofFinding(one, "IdentityFileExposed").run(one, "chmod 600 " + key);
        awaitStatusWithout(one, "IdentityFileExposed");

        Path obstacle = Files.createDirectories(one.folder().resolve("weavemembers.db.new/x"));
        assertEquals(1, weave(one, "members", "promote", "two").exit());
        Remedy.ofFinding(one, "MembershipLogUnwritable").says("make it writable; weaved retries");
        Files.delete(obstacle);
        awaitStatusWithout(one, "MembershipLogUnwritable");
    }

    @Test
    void shouldKeepOneNetworkWhenAPasswordConnectsTwo() {
        Host three = lab.host("three");
        lab.cable(two, three);
        Stream.of(one, two, three).forEach(host -> host.start(PASSWORD));
        invite(one);
        join(two, weave(three, "invite").orFail().strip().substring("weave join ".length()));
        two.weave("connect", one.address()).orFail();

        Remedy remedy = Remedy.ofFinding(one, "PeerOfAnotherNetwork");
        remedy.run(two, "weave join --replace", remedy.token(one, "weave invite"));
        awaitStatusWithout(one, "PeerOfAnotherNetwork");
    }

    @Test
    void shouldMoveToANewNetworkWhenTheLogIsFull() throws Exception {
        formNetwork();
        Container first = lab.attached(one);
        Container second = lab.attached(two);
        one.terminate();
        appendToLog(one, padding(identityOf(one)));
        one.start();

        Remedy remedy = Remedy.ofFinding(one, "MembershipLogFull");
        remedy.run(
                two,
                "weave join --replace",
                remedy.token(one, "weave invite --new-network --reusable"));
        first.awaitReaches(second, Host.SOON);
        two.terminate();
        two.start();
        awaitStatusWithout(two, "MembershipLogFull");
        awaitStatusWithout(one, "MembershipLogFull");
    }

    @Test
    void shouldReturnWhenAnotherKeyHasTakenItsName() throws Exception {
        Stream.of(one, two).forEach(Host::start);
        invite(one);
        join(two, invite(one));
        // A fork of the founder's chain, as after a rollback, gives the name to an earlier key.
        Membership fork =
                new Membership(
                        identityOf(one),
                        List.of(),
                        _ -> CompletableFuture.completedFuture(null),
                        InstantSource.system());
        var terms =
                new Administration.TokenTerms(Duration.ofHours(1), false, false, List.of("one"));
        MemberKey other = SigningKey.generate(new Random(1)).publicKey();
        fork.administration()
                .admit(
                        fork.administration().invite(terms, new Random(1)).id(),
                        other,
                        PeerName.parse(two.peerName()),
                        "other");
        for (Host host : List.of(one, two)) {
            host.terminate();
            appendToLog(host, LogRecord.encodeAll(fork.roster().records()));
        }
        Stream.of(one, two).forEach(Host::start);

        Remedy.ofFinding(two, "MembershipEnded").says("revoke the other key on an administrator");
        one.weave("revoke", other.abbreviated()).orFail();
        awaitStatusWithout(two, "MembershipEnded");
        two.awaitConnectedTo(one);
    }

    private void formNetwork() {
        Stream.of(one, two).forEach(Host::start);
        join(two, invite(one));
    }

    private void rejoin(String reason) {
        Remedy remedy = Remedy.ofFinding(two, reason);
        remedy.run(two, "weave join", remedy.token(one, "weave invite"));
        awaitStatusWithout(two, "Membership(Ended|Refused)");
    }

    private static HostIdentity identityOf(Host host) throws IOException {
        return new IdentityFile(host.folder().resolve("weaveidentity")).read();
    }

    private static void appendToLog(Host host, byte[] records) throws IOException {
        Files.write(host.folder().resolve("weavemembers.db"), records, StandardOpenOption.APPEND);
    }

    /** Over 7 MiB of the founder's records, of a kind that has no effect. */
    private static byte[] padding(HostIdentity founder) {
        FieldWriter all = new FieldWriter();
        Digest previous = founder.network();
        for (int clock = 1; clock <= 124; clock++) {
            FieldWriter record = new FieldWriter().bytes(founder.network().bytes());
            record.bytes(previous.bytes()).i64(clock).i64(0).u8(200).block(new byte[60_000]);
            record.bytes(founder.key().sign("weaved record", record.toBytes()));
            previous = Digest.of(record.toBytes());
            all.bytes(record.toBytes());
        }
        return all.toBytes();
    }
}
