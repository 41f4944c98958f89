package weave.tools.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.gossip.store.StateStore;

class StateOwnerTest {
    @TempDir private Path root;
    private StateStore store;

    @BeforeEach
    void begin() throws IOException {
        store = StateStore.open(root + "/");
        store.put("peer-name", new byte[] {1});
        store.put("names", new byte[] {2});
        store.put("direct-peers", new byte[] {3});
    }

    private StateOwner on(String machine) throws IOException {
        Files.createDirectories(root.resolve("etc"));
        Files.writeString(root.resolve("etc/machine-id"), machine);
        return new StateOwner(store, root);
    }

    @Test
    void shouldTellACopyByItsMachine() throws IOException {
        on("one").claim();
        assertFalse(on("one").isAnother());
        StateOwner copy = on("two");
        assertTrue(copy.isAnother());
        copy.dropWhatIsAnothers();
        copy.claim();
        assertEquals(Set.of("direct-peers", "machine"), store.keys());
        assertFalse(on("two").isAnother());
        assertTrue(on("one").isAnother());
    }

    @Test
    void shouldTakeAStateForOursThatDoesNotSay() throws IOException {
        assertFalse(on("one").isAnother());
    }

    @Test
    void shouldTakeAStateForOursWhenThisMachineHasNoId() throws IOException {
        on("one").claim();
        StateOwner nameless = on("");
        assertFalse(nameless.isAnother());
        nameless.claim();
        assertTrue(on("two").isAnother());
    }
}
