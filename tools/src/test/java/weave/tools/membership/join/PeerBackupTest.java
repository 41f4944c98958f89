package weave.tools.membership.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.gossip.store.StateStore;
import weave.testkit.Seed;
import weave.tools.daemon.config.IdentitySettings;

/** The copy of a member's peers beside its key. */
class PeerBackupTest {
    private static final Map<String, String> PEERS =
            Map.of(
                    "direct-peers", "[fd00::1]:7000\nhost2",
                    "supplied-peers", "",
                    "issuer-peer", "host2",
                    "member-addresses", "02:00:00:00:00:03 192.0.2.3:6783 dialled");

    @TempDir Path folder;

    @Test
    void shouldRestoreThePeersWhenTheStateIsLost() throws IOException {
        StateStore store = start("first", true);
        PEERS.forEach(
                (key, value) -> store.putOrDefer(key, value.getBytes(StandardCharsets.UTF_8)));
        assertEquals(PEERS, contentOf(start("second", true)));
    }

    @Test
    void shouldCopyThePeersWhenAMemberHasBeenUpgraded() throws IOException {
        StateStore store = StateStore.open(folder + "/first");
        PEERS.forEach(
                (key, value) -> store.putOrDefer(key, value.getBytes(StandardCharsets.UTF_8)));
        start("first", true);
        assertEquals(PEERS, contentOf(start("second", true)));
    }

    @Test
    void shouldWriteNothingWhenTheHostIsNoMember() throws IOException {
        start("first", false).put("direct-peers", new byte[] {'a'});
        assertFalse(Files.exists(folder.resolve("identity.peers")));
    }

    @Test
    void shouldStartWithoutPeersWhenTheCopyIsDamaged() throws IOException {
        Random random = new Random(Seed.next(PeerBackupTest.class));
        for (int i = 0; i < 20; i++) {
            byte[] noise = new byte[random.nextInt(2000)];
            random.nextBytes(noise);
            Files.write(folder.resolve("identity.peers"), noise);
            assertEquals(Map.of(), contentOf(start("state" + i, true)));
        }
    }

    private StateStore start(String prefix, boolean isMember) throws IOException {
        StateStore store = StateStore.open(folder + "/" + prefix);
        var identity =
                new IdentitySettings(folder.resolve("identity"), false, isMember, Optional.empty());
        new PeerBackup(identity, store).begin();
        return store;
    }

    private static Map<String, String> contentOf(StateStore store) {
        return store.keys().stream()
                .collect(
                        Collectors.toMap(
                                key -> key,
                                key ->
                                        new String(
                                                store.get(key).orElseThrow(),
                                                StandardCharsets.UTF_8)));
    }
}
