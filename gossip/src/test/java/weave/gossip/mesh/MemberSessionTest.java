package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.gossip.membership.Statement;
import weave.gossip.membership.TestRecords;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.wire.IdentityMessage;
import weave.gossip.wire.Incarnation;
import weave.gossip.wire.ProtocolMessage;
import weave.testkit.Seed;

/** The exchange of records, also with a member that misbehaves after a valid handshake. */
class MemberSessionTest {
    private final Random random = new Random(Seed.next(MemberSessionTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private TestMember founder;

    /** An administrator that is off, and lends its identity to the scripted end. */
    private TestMember deputy;

    @BeforeEach
    void startNetwork() throws MembershipException {
        founder = host(1).found();
        deputy = host(2);
        deputy.join(founder.invite(false, true));
        loop.runSeconds(1);
        deputy.stop();
        loop.runSeconds(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdmitAParkedConnectionOnlyWhenItsKeyIsStillValid(boolean isValid) throws Exception {
        ScriptedMember caller = ScriptedMember.of(deputy.identity, true);
        Incarnation incarnation = new Incarnation(77, Incarnation.Standing.ALONE, 0);
        caller.features.put(Incarnation.FEATURE, incarnation.toFeature());
        caller.dial(network, founder.peer);
        loop.runSeconds(1);
        assertFalse(founder.peer.router.isNeighbour(caller.name));
        if (!isValid) {
            founder.admin().revoke(founder.entryOf(deputy));
        }
        LogRecord offered = chainOf(deputy).pad(1).all.getFirst();

        caller.send(new MembershipMessage.Records(List.of(offered)).encode());
        caller.send(new MembershipMessage.Summary(List.of(), true).encode());
        caller.send(
                new ProtocolMessage(
                        ProtocolMessage.IDENTITY, new IdentityMessage.Admit().encode()));

        assertEquals(isValid, loop.runUntil(5, () -> founder.peer.router.isNeighbour(caller.name)));
        loop.runSeconds(1);
        assertEquals(isValid, founder.saved.contains(offered));
        assertEquals(isValid, recordMessages(caller) > 0);
    }

    @Test
    void shouldCloseTheConnectionAndTakeNothingWhenOneRecordIsForged() {
        ScriptedMember caller = connected();
        List<LogRecord> before = founder.saved;
        LogRecord founding = founder.identity.founding();
        TestRecords forged = new TestRecords(deputy.identity.key(), founding, founding).pad(3);

        caller.send(records(chainOf(deputy).pad(1), forged));

        assertTrue(loop.runUntil(1, () -> caller.isClosed));
        assertEquals(before, founder.saved);
    }

    @Test
    void shouldCloseTheConnectionWhenAMemberProvesAnotherKeyLater() throws MembershipException {
        ScriptedMember caller = connected();
        SigningKey other = SigningKey.generate(random);
        caller.proving(deputy.identity.network(), other, deputy.identity.credential(), true);
        String proof = caller.offer(caller.transcript.ofDialler()).get(MemberProof.FEATURE);

        caller.send(new MembershipMessage.Proof(MemberProof.ofFeature(proof)).encode());

        assertTrue(loop.runUntil(1, () -> caller.isClosed));
    }

    @Test
    void shouldPaceItsAnswersWhenAMemberAsksForTheLogAgainAndAgain() throws MembershipException {
        founder.membership().merge(chainOf(founder).pad(1000).all);
        ScriptedMember caller = connected();

        for (int i = 0; i < 500; i++) {
            caller.send(new MembershipMessage.Summary(List.of(), false).encode());
        }
        loop.runSeconds(5);

        assertEquals(2, recordMessages(caller));
    }

    @Test
    void shouldKeepFewOfItsRecordsWhenADemotedAdministratorSignsMany() throws MembershipException {
        founder.admin().demote(founder.entryOf(deputy));
        ScriptedMember caller = connected();

        for (int round = 0; round < 5; round++) {
            SigningKey puppet = SigningKey.generate(random);
            TestRecords own = chainOf(deputy);
            LogRecord term = own.certify(puppet.publicKey(), TestPeer.nameOf(50), true);
            TestRecords cuts = new TestRecords(puppet, term, term);
            for (int i = 0; i < 100; i++) {
                cuts.add(new Statement.Revocation(founder.key(), List.of()));
            }
            caller.send(records(own, cuts));
            caller.send(records(own.pad(200)));
            loop.runSeconds(1);
        }

        assertTrue(founder.saved.size() < 50, () -> founder.saved.size() + " records");
        assertTrue(founder.admin().isAdministrator());
        assertFalse(caller.isClosed);
    }

    /** Each host is ahead in one chain, and holds a record that names its fork of the other. */
    @Test
    void shouldAgreeWhenTwoForkedChainsReferToEachOther() throws MembershipException {
        TestMember other = host(3);
        other.join(founder.invite(false, false));
        loop.runSeconds(1);
        network.cut(founder.peer.host, other.peer.host);
        MemberKey nobody = SigningKey.generate(random).publicKey();
        for (TestMember host : List.of(founder, other)) {
            TestRecords shorter = chainOf(host == founder ? founder : deputy).pad(30);
            TestRecords longer = chainOf(host == founder ? deputy : founder);
            longer.add(new Statement.Revocation(nobody, List.of(shorter.all.getLast().id())));
            host.membership().merge(shorter.all);
            host.membership().merge(longer.pad(60).all);
        }

        network.mend(founder.peer.host, other.peer.host);

        assertTrue(loop.runUntil(60, () -> founder.peer.isEstablishedWith(other.peer)));
        loop.runSeconds(5);
        assertEquals(Set.copyOf(founder.saved), Set.copyOf(other.saved));
    }

    @Test
    void shouldExpelAHostWithinFiveSecondsWhenItIsAtTheEndOfALongChain() throws Exception {
        List<TestMember> chain = new ArrayList<>(List.of(founder));
        for (int number = 3; number < 100; number++) {
            TestMember host = host(number);
            host.admitBy(founder);
            host.peer.connect(chain.getLast().peer);
            chain.add(host);
        }
        TestMember last = chain.getLast();
        TestPeer second = chain.get(1).peer;
        assertTrue(loop.runUntil(60, 0.5, () -> founder.peer.forwardsTo(last.peer, second)));

        founder.admin().revoke(founder.entryOf(last));

        assertTrue(loop.runUntil(5, 0.1, () -> last.peer.establishedCount() == 0));
        assertTrue(loop.runUntil(30, 0.1, () -> !founder.peer.forwardsTo(last.peer, second)));
    }

    private TestMember host(int number) {
        return new TestMember(loop, network, random, number, number, false);
    }

    private ScriptedMember connected() {
        ScriptedMember caller = ScriptedMember.of(deputy.identity, true);
        caller.dial(network, founder.peer);
        loop.runSeconds(1);
        assertTrue(founder.peer.router.isNeighbour(caller.name));
        return caller;
    }

    private TestRecords chainOf(TestMember host) {
        LogRecord term = founder.entryOf(host).certificate();
        return new TestRecords(host.identity.key(), term, term);
    }

    private static ProtocolMessage records(TestRecords... chains) {
        List<LogRecord> all = Stream.of(chains).flatMap(chain -> chain.all.stream()).toList();
        return new MembershipMessage.Records(all).encode();
    }

    private static long recordMessages(ScriptedMember end) throws MembershipException {
        return end.membershipMessages().stream()
                .filter(MembershipMessage.Records.class::isInstance)
                .count();
    }
}
