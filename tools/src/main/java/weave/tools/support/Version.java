package weave.tools.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The version of these programs. */
public final class Version {
    private static final String CURRENT = read();

    private Version() {}

    /**
     * The release with the commit's time and hash, such as {@code 1.2.3+20270101150000.27464aa3}.
     */
    public static String current() {
        return CURRENT;
    }

    private static String read() {
        try (InputStream resource = Version.class.getResourceAsStream("version.txt")) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
