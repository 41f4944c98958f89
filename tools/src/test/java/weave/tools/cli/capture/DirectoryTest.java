package weave.tools.cli.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DirectoryTest {
    private static final Directory.Owner OWNER =
            new Directory.Owner("02:00:00:00:00:01", new Sender("one", ""));

    private final Map<Long, Directory.Owner> known = new HashMap<>(Map.of(1L, OWNER));
    private int asked;

    @Test
    void shouldAskOnceForManyFramesOfOneWhomNobodyKnows() {
        Directory directory = new Directory(this::ask);

        for (int i = 0; i < 1000; i++) {
            assertEquals(OWNER, directory.require(1));
            assertNull(directory.require(2));
        }

        assertEquals(2, asked);
    }

    @Test
    void shouldGoOnWithoutNamesWhenTheDaemonIsAway() {
        Directory directory =
                new Directory(() -> {
                    throw new IOException("nobody answers");
                });

        assertNull(directory.find(1));
    }

    private Map<Long, Directory.Owner> ask() {
        asked++;
        return known;
    }
}
