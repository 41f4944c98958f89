package weave.tools.cli.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MacOwnerCacheTest {
    private static final MacOwnerCache.Owner OWNER =
            new MacOwnerCache.Owner("02:00:00:00:00:01", new SenderLabel("one", ""));

    private final Map<Long, MacOwnerCache.Owner> known = new HashMap<>(Map.of(1L, OWNER));
    private int asked;

    @Test
    void shouldAskOnceForManyFramesOfOneWhomNobodyKnows() {
        MacOwnerCache directory = new MacOwnerCache(this::ask);

        for (int i = 0; i < 1000; i++) {
            assertEquals(OWNER, directory.require(1));
            assertNull(directory.require(2));
        }

        assertEquals(2, asked);
    }

    @Test
    void shouldGoOnWithoutNamesWhenTheDaemonIsAway() {
        MacOwnerCache directory =
                new MacOwnerCache(() -> {
                    throw new IOException("nobody answers");
                });

        assertNull(directory.find(1));
    }

    private Map<Long, MacOwnerCache.Owner> ask() {
        asked++;
        return known;
    }
}
