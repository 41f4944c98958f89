package weave.tools.mesh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.gossip.crypto.Password;
import weave.gossip.store.StateStore;
import weave.testkit.Await;

class PasswordHistoryTest {
    private static final String KEY = "password-checksums";

    private StateStore store;

    /** A fixed salt, so that no run meets a collision of the checksums. */
    @BeforeEach
    void openStore(@TempDir Path folder) throws IOException {
        store = StateStore.open(folder + "/");
        store.put(KEY, new byte[16]);
    }

    private PasswordHistory start(int recorded, String... secrets) {
        PasswordHistory history = new PasswordHistory(store);
        history.use(
                Stream.of(secrets).map(one -> new Password("label", one.getBytes(UTF_8))).toList());
        awaitRecorded(recorded);
        return history;
    }

    private void awaitRecorded(int count) {
        Await.until(
                count + " checksums are stored",
                Duration.ofSeconds(60),
                () -> store.get(KEY).map(value -> value.length).orElse(0) == 16 + 2 * count);
    }

    @Test
    void shouldSeeNoRemovalWhenPasswordsAreOnlyAdded() {
        assertFalse(start(1, "one").isAnyRemoved());
        assertFalse(start(2, "two", "one").isAnyRemoved());
    }

    @Test
    void shouldRememberARemovalWhenTheDaemonEndsBeforeItHasSettled() {
        start(2, "one", "two");
        assertTrue(start(2, "two").isAnyRemoved());

        PasswordHistory again = start(2, "two");
        again.settle();
        assertTrue(again.isAnyRemoved());
        awaitRecorded(1);
        assertFalse(start(1, "two").isAnyRemoved());
    }

    @Test
    void shouldAssumeARemovalWhenThereIsNoHistory() throws IOException {
        store.remove(KEY);
        assertTrue(start(1, "one").isAnyRemoved());
    }
}
