package weave.testkit;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.nio.file.Path;

/** The release that {@code tools/check --soak released} has built for comparison. */
public final class Released {
    private Released() {}

    /** Its {@code tools/target/dist}. */
    public static Path distribution() {
        String folder = System.getenv("WEAVED_RELEASED");
        assertNotNull(folder, "run this with tools/check --soak released");
        return Path.of(folder);
    }
}
