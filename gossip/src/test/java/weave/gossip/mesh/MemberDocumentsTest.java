package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.crypto.Keyring;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Applicant;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Grant;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Openness;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** Ephemeral hosts, groups, departures, openness and the policy, in a mesh in virtual time. */
class MemberDocumentsTest {
    private static final Grant EPHEMERAL = new Grant(List.of(), Optional.of(Duration.ofDays(1)));
    private static final Grant WEB = new Grant(List.of("web"), Optional.empty());
    private static final byte[] FIRST = {1};
    private static final byte[] SECOND = {2};

    private final Random random = new Random(Seed.next(MemberDocumentsTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final TestMember founder = host(1).found();

    @Test
    void shouldLeaveNoTraceAndRefuseTheKeyWhenAnEphemeralHostIsForgotten() throws Exception {
        TestMember other = joined(2, founder.invite(false, false));
        JoinToken token = founder.invite(EPHEMERAL);
        int logBytes = founder.membership().logBytes();
        TestMember instance = joined(3, token);
        assertTrue(other.entryOf(instance).isEphemeral());
        assertTrue(instance.peer.isEstablishedWith(other.peer));

        instance.stop();
        founder.admin().expire(founder.entryOf(instance));
        settle();
        assertEquals(Member.Status.EXPIRED, other.entryOf(instance).status());
        founder.admin().forget(founder.entryOf(instance));
        settle();
        founder.stop();
        other.stop();
        other.start();
        instance.start();
        instance.peer.connect(other.peer);
        settle();

        assertEquals(Optional.of(Refusal.HOST_EXPIRED), rejectionOf(instance));
        assertEquals(2, other.membership().roster().members().size());
        assertEquals(logBytes, other.membership().logBytes());
    }

    @Test
    void shouldStayUsedWhenTheEphemeralHostOfASingleUseTokenIsForgotten() throws Exception {
        var terms =
                new Administration.TokenTerms(
                        Duration.ofHours(1), false, false, List.of("10.0.0.1"), EPHEMERAL);
        JoinToken token = founder.admin().invite(terms, random);
        TestMember instance = joined(2, token);
        assertEquals(new JoinOutcome.Refused(Refusal.TOKEN_USED), host(3).join(token));
        founder.admin().forget(founder.entryOf(instance));
        assertEquals(new JoinOutcome.Refused(Refusal.TOKEN_WITHDRAWN), host(4).join(token));
    }

    @Test
    void shouldKeepHostsConnectedAndThePolicyValidWhenTheirAdministratorIsDemoted()
            throws Exception {
        TestMember deputy = joined(2, founder.invite(false, true));
        TestMember other = joined(3, founder.invite(false, false));
        TestMember instance = joined(4, deputy.invite(EPHEMERAL));
        deputy.admin().publishPolicy(FIRST, 0);
        settle();
        List<Boolean> wasWhole = new ArrayList<>();
        other.peer
                .router
                .membership()
                .onChange(() ->
                        wasWhole.add(
                                other.membership().roster().holderOf(instance.peer.name).isPresent()
                                        && other.membership().policy().isPresent()));

        founder.admin().demote(founder.entryOf(deputy));
        settle();

        assertEquals(Set.of(true), Set.copyOf(wasWhole));
        assertEquals(List.of(founder.entryOf(instance)), founder.admin().ephemeralHosts());
        assertEquals(founder.key(), other.membership().policy().orElseThrow().author());
        assertArrayEquals(FIRST, other.membership().policy().orElseThrow().body());
    }

    @Test
    void shouldKeepAllEphemeralHostsWhenTheIssuerAdmitsOneAfterLosingItsList() throws Exception {
        JoinToken token = founder.invite(EPHEMERAL);
        List<TestMember> instances = new ArrayList<>(List.of(joined(2, token), joined(3, token)));
        instances.forEach(TestMember::stop);
        founder.stop();
        founder.savedDocuments = List.of();
        founder.start();
        TestMember newest = joined(4, token);
        instances.forEach(TestMember::start);
        instances.forEach(it -> it.peer.connect(founder.peer));
        instances.add(newest);

        assertTrue(
                loop.runUntil(
                        60,
                        () ->
                                founder.peer.establishedCount() == 3
                                        && newest.peer.establishedCount() == 3));
        instances.forEach(it -> assertTrue(founder.entryOf(it).isLive()));
    }

    @Test
    void shouldStoreTheNewestPolicyEverywhereWhenAPartitionHeals() throws Exception {
        TestMember deputy = joined(2, founder.invite(false, true));
        TestMember other = joined(3, founder.invite(false, false));
        other.stop();
        network.cut(founder.peer.host, deputy.peer.host);
        founder.admin().publishPolicy(FIRST, 0);
        deputy.admin().publishPolicy(FIRST, 0);
        SignedDocument newest = deputy.admin().publishPolicy(new byte[SignedDocument.BODY_MAX], 0);
        settle();
        other.start();
        other.peer.connect(founder.peer, deputy.peer);
        settle();

        for (TestMember host : List.of(founder, deputy, other)) {
            assertTrue(host.savedDocuments.contains(newest));
        }
        assertThrows(MembershipException.class, () -> other.admin().publishPolicy(FIRST, 0));
    }

    @Test
    void shouldOfferOnlyALaterPolicyWhenTheEnforcedOneIsVoided() throws Exception {
        TestMember thief = joined(2, founder.invite(false, true));
        SignedDocument old = founder.admin().publishPolicy(FIRST, 0);
        Optional<SignedDocument> enforced =
                Optional.of(thief.admin().publishPolicy(SECOND, Long.MAX_VALUE / 4));
        settle();
        founder.admin().revokeAfter(founder.entryOf(thief), founder.entryOf(thief).certificate());
        assertEquals(Optional.empty(), founder.membership().policy());

        founder.membership().mergeDocuments(List.of(old));
        assertEquals(Optional.empty(), founder.membership().policyAfter(enforced));
        SignedDocument next = founder.admin().publishPolicy(FIRST, 0);
        assertEquals(Optional.of(next), founder.membership().policyAfter(enforced));
    }

    @Test
    void shouldRefuseAPasswordPeerWhenItsNameBelongsToAMemberWithGroups() throws Exception {
        TestMember web = joined(2, founder.invite(WEB));
        assertEquals(Set.of("web"), founder.peer.router.membership().groupsOf(web.peer.name));
        web.stop();
        TestMember impostor = new TestMember(loop, network, random, 3, 2, true);
        TestMember stranger = host(4);
        for (TestMember host : List.of(founder, impostor, stranger)) {
            host.peer.router.useKeyring(Keyring.of(FIRST));
        }
        impostor.peer.connect(founder.peer);
        stranger.peer.connect(founder.peer);
        settle();

        assertEquals(
                List.of(stranger.peer.name),
                founder.peer.router.membership().neighbours().stream()
                        .map(MeshMembership.Neighbour::name)
                        .toList());
        assertEquals(Set.of(), founder.peer.router.membership().groupsOf(stranger.peer.name));
    }

    @Test
    void shouldFreeTheNameWhenAHostDepartsWhileNoAdministratorIsOnline() throws Exception {
        JoinToken token = founder.invite(true, false);
        TestMember leaver = joined(2, token);
        TestMember witness = joined(3, token);
        MemberKey old = leaver.key();
        founder.stop();
        CompletableFuture<Boolean> isTaken = leaver.peer.router.membership().depart();
        settle();
        assertTrue(isTaken.getNow(false));
        leaver.stop();
        founder.start();
        witness.peer.connect(founder.peer);
        settle();

        assertTrue(witness.membership().roster().isRevoked(old));
        assertEquals(Member.Status.LEFT, witness.entryOf(leaver).status());
        assertTrue(witness.entryOf(joined(2, token)).isLive());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveANameOnlyToTheHolderOfItsDepartureWhenTheKeyIsStillValid(boolean isEphemeral)
            throws Exception {
        JoinToken token = founder.invite(isEphemeral ? EPHEMERAL : Grant.NONE);
        TestMember leaver = joined(2, token);
        TestMember other = joined(3, token);
        leaver.stop();
        TestMember again = host(2);

        again.departure = Optional.of(other.membership().signDeparture());
        assertEquals(new JoinOutcome.Refused(Refusal.NAME_TAKEN), again.join(token));
        again.departure = Optional.of(leaver.membership().signDeparture());
        assertInstanceOf(JoinOutcome.Accepted.class, again.join(token));
        settle();

        assertEquals(Member.Status.LEFT, other.entryOf(leaver).status());
        assertTrue(other.entryOf(again).isLive() && other.entryOf(other).isLive());
    }

    @Test
    void shouldTellEveryMemberWhenOneOpensAndClosesTheNetwork() throws Exception {
        TestMember open = joined(2, founder.invite(false, false));
        open.peer.router.useKeyring(new Keyring(List.of(), true));
        settle();
        open.stop();
        founder.stop();
        founder.start();
        assertEquals(
                new Openness(true, false), founder.membership().opennessOf(founder.entryOf(open)));

        open.savedDocuments = List.of();
        open.start();
        open.peer.connect(founder.peer);
        settle();
        assertEquals(Openness.CLOSED, founder.membership().opennessOf(founder.entryOf(open)));
    }

    @Test
    void shouldCountAMemberAsOutdatedWhenItHasNotConnectedSinceItsUpgrade() throws Exception {
        TestMember old = host(2);
        SigningKey key = SigningKey.generate(random);
        Applicant applicant =
                new Applicant(key.publicKey(), old.peer.name, "host2", false, Optional.empty());
        assertEquals(
                Optional.of(Refusal.HOST_OUTDATED),
                founder.admin().check(founder.invite(WEB).id(), applicant));
        Credential credential = founder.admin().admit(founder.invite(false, false).id(), applicant);
        old.use(HostIdentity.of(key, founder.identity.founding(), credential));
        assertEquals(List.of(founder.entryOf(old)), founder.peer.router.membership().outdated());

        old.peer.connect(founder.peer);
        settle();
        old.stop();
        settle();
        assertEquals(List.of(), founder.peer.router.membership().outdated());
    }

    private TestMember host(int number) {
        return new TestMember(loop, network, random, number);
    }

    private TestMember joined(int number, JoinToken token) {
        TestMember host = host(number);
        assertInstanceOf(JoinOutcome.Accepted.class, host.join(token));
        settle();
        return host;
    }

    private void settle() {
        loop.runSeconds(10);
    }

    private static Optional<Refusal> rejectionOf(TestMember host) {
        return host.peer.router.membership().rejection().map(MeshMembership.Rejection::reason);
    }
}
