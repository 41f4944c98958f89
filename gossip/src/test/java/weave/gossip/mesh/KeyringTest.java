package weave.gossip.mesh;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.wire.WireException;
import weave.testkit.Seed;

/** Password changes in a running mesh, in virtual time. A password's label is its text. */
class KeyringTest {
    private final Random random = new Random(Seed.next(KeyringTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);

    @Test
    void shouldKeepEveryConnectionWhenThePasswordIsRotatedHostByHost() {
        List<TestPeer> mesh =
                new ArrayList<>(IntStream.rangeClosed(1, 5).mapToObj(n -> peer(n, "old")).toList());
        mesh.stream().skip(1).forEach(peer -> peer.connect(mesh.getFirst()));
        assertTrue(loop.runUntil(60, () -> mesh.stream().allMatch(p -> p.establishedCount() == 4)));
        loop.runSeconds(60);
        long ended = terminations(mesh);

        for (Keyring step : List.of(keyring("old", "new"), keyring("new"))) {
            Collections.shuffle(mesh, random);
            for (TestPeer peer : mesh) {
                peer.router.useKeyring(step);
                loop.runSeconds(random.nextDouble(0.1, 40));
            }
        }

        assertEquals(ended, terminations(mesh));
        for (TestPeer peer : mesh) {
            assertEquals(Collections.nCopies(4, List.of("new")), shared(peer));
            assertTrue(neighbours(peer).stream().allMatch(KeyringStatus.Neighbour::hybrid));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldExpelAPeerWhenItsOnlyPasswordIsRemoved(boolean isDialler) {
        TestPeer one = peer(1, "old", "new");
        TestPeer stale = peer(2, "old");
        connect(isDialler ? stale : one, isDialler ? one : stale);
        assertEquals(List.of(List.of("old")), shared(one));

        one.router.useKeyring(keyring("new"));

        assertEquals(List.of(), shared(one));
        assertEquals(List.of(stale.name), one.overlay.unexpected());
        assertFalse(loop.runUntil(600, () -> one.establishedCount() > 0));
        assertTrue(one.status().troubles().getFirst().text().startsWith("different password?"));
    }

    @Test
    void shouldNameEveryExpelledPeerWhenAHostReplacesItsPassword() {
        List<TestPeer> mesh = IntStream.rangeClosed(1, 6).mapToObj(n -> peer(n, "old")).toList();
        mesh.stream().skip(1).forEach(peer -> peer.connect(mesh.getFirst()));
        assertTrue(loop.runUntil(60, () -> mesh.stream().allMatch(p -> p.establishedCount() == 5)));
        TestPeer changed = mesh.getLast();

        changed.router.useKeyring(keyring("new"));
        loop.runSeconds(0.1);

        assertEquals(
                5,
                changed.status().troubles().stream()
                        .map(trouble -> trouble.address().split(":", 2)[0])
                        .distinct()
                        .count());
    }

    @Test
    void shouldReadmitAtOnceWhenAnExpelledDiallerGetsTheNewPassword() {
        TestPeer one = peer(1, "old");
        TestPeer two = peer(2, "old");
        two.router.begin(List.of());
        connect(two, one);
        one.router.useKeyring(keyring("new"));
        loop.runSeconds(900);

        two.router.useKeyring(keyring("old", "new"));

        assertTrue(loop.runUntil(1, () -> two.isEstablishedWith(one)));
        assertEquals(List.of(), one.overlay.unexpected());
    }

    /** Each end still holds the other's earlier proofs when it removes a password. */
    @Test
    void shouldCloseWhenBothEndsRemoveDifferentPasswordsAtOnce() {
        TestPeer one = peer(1, "a", "b");
        TestPeer two = peer(2, "a", "b");
        connect(one, two);

        one.router.useKeyring(keyring("a"));
        two.router.useKeyring(keyring("b"));
        loop.runSeconds(1);

        assertEquals(List.of(), shared(one));
        assertEquals(List.of(), shared(two));
    }

    @Test
    void shouldDialWithEachPasswordInTurnWhenTheFirstOnesAreRefused() {
        TestPeer one = peer(1, "a", "b", "c");
        TestPeer two = peer(2, "d", "c");

        connect(one, two);

        assertEquals(List.of(List.of("c")), shared(one));
        assertEquals(List.of(), one.status().troubles());
        assertEquals(List.of(), two.status().troubles());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldConnectUnencryptedOnlyWhileInTransition(boolean isDialler) {
        TestPeer open = peer(1);
        TestPeer moving = peer(2);
        moving.router.useKeyring(new Keyring(keyring("a", "b").passwords(), true));
        connect(isDialler ? moving : open, isDialler ? open : moving);
        assertTrue(moving.onlyConnection().info().startsWith("unencrypted"));
        assertNull(moving.overlay.requests().getLast().sessionKey());

        moving.router.useKeyring(keyring("a", "b"));

        assertFalse(loop.runUntil(600, () -> moving.establishedCount() > 0));
    }

    @Test
    void shouldNeverFallBackWhenBothEndsInTransitionHavePasswords() {
        TestPeer one = peer(1);
        TestPeer two = peer(2);
        one.router.useKeyring(new Keyring(keyring("a").passwords(), true));
        two.router.useKeyring(new Keyring(keyring("b").passwords(), true));
        one.connect(two);
        assertFalse(loop.runUntil(600, () -> one.establishedCount() > 0));

        two.router.useKeyring(new Keyring(keyring("b", "a").passwords(), true));

        assertTrue(loop.runUntil(600, () -> one.establishedCount() > 0));
        assertTrue(one.onlyConnection().info().startsWith("encrypted"));
    }

    @Test
    void shouldRefuseAnEmptyKeyringWhenEncryptionIsOn() {
        TestPeer one = peer(1, "a");

        assertThrows(IllegalArgumentException.class, () -> one.router.useKeyring(keyring()));
    }

    @Test
    void shouldNotCountAProofWhenItIsReflectedOrFromAnotherConnection() throws WireException {
        Keyring both = keyring("old", "new");
        Password old = both.passwords().getFirst();
        byte[] key = new byte[32];
        byte[] otherKey = key.clone();
        otherKey[0] = 1;
        PasswordProofs dialler = new PasswordProofs(old, key, true, true);

        dialler.receive(dialler.message(both).payload());
        assertEquals(List.of(), dialler.shared(both));
        dialler.receive(new PasswordProofs(old, otherKey, false, true).message(both).payload());
        assertEquals(List.of(), dialler.shared(both));
        dialler.receive(new PasswordProofs(old, key, false, true).message(both).payload());
        assertEquals(both.passwords(), dialler.shared(both));
        assertThrows(WireException.class, () -> dialler.receive(new byte[33]));
        assertThrows(WireException.class, () -> dialler.receive(new byte[17 * 32]));
    }

    private TestPeer peer(int number, String... passwords) {
        TestPeer peer = TestPeer.start(loop, network, number, random.nextLong(), same -> same);
        peer.router.useKeyring(keyring(passwords));
        return peer;
    }

    /** Within a second, which is less than the first back-off. */
    private void connect(TestPeer dialler, TestPeer acceptor) {
        dialler.connect(acceptor);
        assertTrue(
                loop.runUntil(
                        0.9,
                        () ->
                                dialler.isEstablishedWith(acceptor)
                                        && acceptor.isEstablishedWith(dialler)));
        loop.runSeconds(1);
    }

    private static Keyring keyring(String... passwords) {
        return new Keyring(
                Stream.of(passwords)
                        .map(text -> new Password(text, text.getBytes(US_ASCII)))
                        .toList(),
                false);
    }

    private static List<KeyringStatus.Neighbour> neighbours(TestPeer peer) {
        return peer.router.keyringStatus().neighbours();
    }

    private static List<List<String>> shared(TestPeer peer) {
        return neighbours(peer).stream().map(KeyringStatus.Neighbour::labels).toList();
    }

    private static long terminations(List<TestPeer> mesh) {
        return mesh.stream().mapToLong(peer -> peer.status().terminationCount()).sum();
    }
}
