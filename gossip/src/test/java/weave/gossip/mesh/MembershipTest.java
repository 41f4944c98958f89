package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.gossip.crypto.Keyring;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SigningKey;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** Joining, revoking and leaving passwords behind, in a mesh in virtual time. */
class MembershipTest {
    private final Random random = new Random(Seed.next(MembershipTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);

    @Test
    void shouldFormAnEncryptedMeshWhenHostsJoinWithTokens() throws MembershipException {
        List<TestMember> mesh = members(4);

        for (TestMember host : mesh) {
            assertEquals(4, host.membership().roster().members().size());
            assertTrue(host.peer.status().encryption());
            assertTrue(neighbours(host).stream().allMatch(it -> it.key().isPresent()));
        }
    }

    @Test
    void shouldNameTheReasonWhenATokenIsUsedExpiredOrWithdrawn() throws MembershipException {
        TestMember first = host(1).found();
        TestMember late = host(3);
        JoinToken once = first.invite(false, false);
        JoinToken withdrawn = first.invite(true, false);
        JoinToken expired = first.invite(true, false);
        first.admin().withdraw(first.membership().roster().tokens().get(1));

        assertInstanceOf(JoinOutcome.Accepted.class, host(2).join(once));

        assertEquals(new JoinOutcome.Refused(Refusal.TOKEN_USED), late.join(once));
        assertEquals(new JoinOutcome.Refused(Refusal.TOKEN_WITHDRAWN), late.join(withdrawn));
        loop.runSeconds(3602);
        assertEquals(new JoinOutcome.Refused(Refusal.TOKEN_EXPIRED), late.join(expired));
    }

    @Test
    void shouldAcceptTheSameKeyAgainWhenItsCertificateCouldNotBeStored() throws Exception {
        TestMember first = host(1).found();
        TestMember second = host(2);
        JoinToken token = first.invite(false, false);
        SigningKey key = SigningKey.generate(random);

        first.isDiskFull = true;
        assertEquals(
                new JoinOutcome.Refused(Refusal.NOT_STORED),
                second.request(token, key, second.peer.name, false));
        first.isDiskFull = false;

        assertInstanceOf(
                JoinOutcome.Accepted.class, second.request(token, key, second.peer.name, false));
        assertEquals(3, first.saved.size());
    }

    @Test
    void shouldLeaveTheTokenUnusedWhenAHostOnlyAsks() throws MembershipException {
        TestMember first = host(1).found();
        TestMember second = host(2);
        first.peer.router.membership().describeNetworkBy(() -> Map.of("range", "10.32.0.0/12"));
        JoinToken token = first.invite(false, false);

        assertEquals(
                new JoinOutcome.Accepted(
                        first.peer.name, Optional.empty(), Map.of("range", "10.32.0.0/12")),
                second.request(token, SigningKey.generate(random), second.peer.name, true));

        assertInstanceOf(JoinOutcome.Accepted.class, second.join(token));
    }

    @Test
    void shouldAdmitByTheCertificateWhenNoAdministratorIsOnline() throws MembershipException {
        List<TestMember> mesh = members(2);
        TestMember absent = mesh.get(1);
        absent.stop();
        TestMember deputy = joined(3, mesh.getFirst().invite(false, true));
        TestMember newest = joined(4, deputy.invite(false, false));
        mesh.getFirst().stop();
        deputy.stop();

        absent.start();
        newest.peer.connect(absent.peer);

        assertTrue(loop.runUntil(5, () -> newest.peer.isEstablishedWith(absent.peer)));
        loop.runSeconds(1);
        assertEquals(Member.Status.MEMBER, absent.entryOf(newest).status());
    }

    @Test
    void shouldListAMemberAgainWhenTheOnlyRecordOfItWasLost() throws MembershipException {
        TestMember first = host(1).found();
        TestMember second = host(2);
        second.admitBy(first);
        first.stop();
        first.saved = List.of();
        first.start();

        second.peer.connect(first.peer);
        loop.runSeconds(5);

        first.admin().revoke(first.entryOf(second));
        assertTrue(loop.runUntil(1, () -> second.peer.establishedCount() == 0));
    }

    @Test
    void shouldExpelAHostEverywhereWhenItIsRevoked() throws MembershipException {
        List<TestMember> mesh = members(4);
        TestMember gone = mesh.getLast();
        TestMember rolledBack = mesh.get(1);
        List<LogRecord> backup = rolledBack.saved;

        mesh.getFirst().admin().revoke(mesh.getFirst().entryOf(gone));

        assertTrue(loop.runUntil(1, () -> gone.peer.establishedCount() == 0));
        assertEquals(List.of(gone.peer.name), rolledBack.peer.overlay.unexpected());
        rolledBack.stop();
        rolledBack.saved = backup;
        rolledBack.start();
        rolledBack.peer.connect(gone.peer, mesh.get(2).peer);
        loop.runSeconds(2);
        assertFalse(loop.runUntil(900, () -> gone.peer.establishedCount() > 0));
        assertEquals(2, rolledBack.peer.establishedCount());
        assertEquals(
                Refusal.KEY_REVOKED,
                gone.peer.router.membership().rejection().orElseThrow().reason());
    }

    @Test
    void shouldReadmitARevokedHostWhenItJoinsWithANewKey() throws MembershipException {
        List<TestMember> mesh = members(3);
        TestMember first = mesh.getFirst();
        TestMember again = mesh.getLast();
        assertEquals(
                new JoinOutcome.Refused(Refusal.NAME_TAKEN),
                again.join(first.invite(false, false)));
        first.admin().revoke(first.entryOf(again));
        loop.runSeconds(600);

        again.join(first.invite(false, false));

        assertTrue(loop.runUntil(5, () -> again.peer.establishedCount() == 2));
        assertEquals(Optional.empty(), again.peer.router.membership().rejection());
    }

    @Test
    void shouldKeepTheSeniorWhenTwoAdministratorsRevokeEachOther() throws MembershipException {
        List<TestMember> mesh = members(4);
        TestMember senior = mesh.get(0);
        TestMember junior = mesh.get(1);
        senior.admin().promote(senior.entryOf(junior));
        loop.runSeconds(1);
        forEachAcross(mesh, network::cut);
        senior.admin().revoke(senior.entryOf(junior));
        junior.admin().revoke(junior.entryOf(senior));
        loop.runSeconds(100);

        forEachAcross(mesh, network::mend);
        mesh.get(3).peer.connect(mesh.get(2).peer);

        assertTrue(loop.runUntil(60, () -> senior.peer.establishedCount() == 2));
        assertEquals(Member.Status.ADMINISTRATOR, mesh.get(3).entryOf(senior).status());
        assertEquals(0, junior.peer.establishedCount());
        assertThrows(
                MembershipException.class, () -> senior.admin().revoke(senior.entryOf(senior)));
    }

    @Test
    void shouldSignNoMoreWhenAnAdministratorIsRevokedWhileConnected() throws MembershipException {
        List<TestMember> mesh = members(2);
        TestMember senior = mesh.get(0);
        TestMember junior = mesh.get(1);
        senior.admin().promote(senior.entryOf(junior));
        loop.runSeconds(1);

        junior.admin().revoke(junior.entryOf(senior));
        loop.runSeconds(1);

        assertEquals(Member.Status.REVOKED, senior.entryOf(senior).status());
        assertThrows(
                MembershipException.class, () -> senior.admin().revoke(senior.entryOf(junior)));
    }

    @Test
    void shouldKeepEveryConnectionWhenAPasswordMeshMovesToIdentities() throws Exception {
        List<TestMember> mesh = IntStream.rangeClosed(1, 4).mapToObj(this::host).toList();
        mesh.forEach(host -> host.peer.router.useKeyring(Keyring.of(new byte[] {1})));
        mesh.stream().skip(1).forEach(host -> host.peer.connect(mesh.getFirst().peer));
        awaitFull(mesh);
        Set<Long> before = connections(mesh);
        JoinToken token = mesh.getFirst().found().invite(true, false);

        mesh.stream().skip(1).forEach(host -> host.join(token));
        loop.runSeconds(1);
        for (TestMember host : mesh) {
            host.peer.router.useKeyring(Keyring.of(null));
            loop.runSeconds(40);
        }

        assertEquals(before, connections(mesh));
        assertTrue(neighbours(mesh.getLast()).stream().noneMatch(it -> it.sharesPassword()));
    }

    @Test
    void shouldEncryptBetweenMembersOnlyWhenAnOpenMeshIsInTransition() throws Exception {
        List<TestMember> mesh = IntStream.rangeClosed(1, 3).mapToObj(this::host).toList();
        mesh.stream().skip(1).forEach(host -> host.peer.connect(mesh.getFirst().peer));
        awaitFull(mesh);
        mesh.subList(0, 2).forEach(it -> it.peer.router.useKeyring(new Keyring(List.of(), true)));

        mesh.get(1).join(mesh.getFirst().found().invite(false, false));

        awaitFull(mesh);
        assertEquals(
                List.of(mesh.get(1).peer.name),
                neighbours(mesh.getFirst()).stream()
                        .filter(MeshMembership.Neighbour::isEncrypted)
                        .map(MeshMembership.Neighbour::name)
                        .toList());
    }

    @Test
    void shouldRefuseACallerWhenItHasAPasswordAnotherNetworkOrNothing() {
        TestMember member = host(1).found();
        List<TestMember> callers = List.of(host(2), host(3), host(4).found());
        callers.getFirst().peer.router.useKeyring(Keyring.of(new byte[] {1}));

        callers.forEach(caller -> caller.peer.connect(member.peer));

        assertFalse(loop.runUntil(120, () -> member.peer.router.peers().count() > 1));
        callers.forEach(caller -> assertEquals(1, caller.peer.router.peers().count()));
    }

    private TestMember host(int number) {
        return new TestMember(loop, network, random, number);
    }

    private TestMember joined(int number, JoinToken token) {
        TestMember host = host(number);
        assertInstanceOf(JoinOutcome.Accepted.class, host.join(token));
        loop.runSeconds(1);
        return host;
    }

    private List<TestMember> members(int count) throws MembershipException {
        List<TestMember> mesh = new ArrayList<>(List.of(host(1).found()));
        while (mesh.size() < count) {
            mesh.add(joined(mesh.size() + 1, mesh.getFirst().invite(false, false)));
        }
        awaitFull(mesh);
        return mesh;
    }

    private void awaitFull(List<TestMember> mesh) {
        BooleanSupplier isFull =
                () -> mesh.stream().allMatch(it -> it.peer.establishedCount() == mesh.size() - 1);
        loop.runSeconds(1);
        assertTrue(loop.runUntil(60, isFull));
        loop.runSeconds(30);
    }

    /** For each pair of an odd and an even host. */
    private static void forEachAcross(
            List<TestMember> mesh, BiConsumer<InetAddress, InetAddress> action) {
        for (TestMember one : mesh) {
            mesh.stream()
                    .filter(other -> one.number % 2 < other.number % 2)
                    .forEach(other -> action.accept(one.peer.host, other.peer.host));
        }
    }

    private static List<MeshMembership.Neighbour> neighbours(TestMember host) {
        return host.peer.router.membership().neighbours();
    }

    private static Set<Long> connections(List<TestMember> mesh) {
        return mesh.stream()
                .flatMap(host -> host.peer.router.connector().connections().stream())
                .map(LiveConnection::uid)
                .collect(Collectors.toSet());
    }
}
