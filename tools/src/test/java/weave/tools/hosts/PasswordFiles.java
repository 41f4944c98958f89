package weave.tools.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import weave.testkit.Await;

/** The password file of a host, edited as an operator does it. */
final class PasswordFiles {
    private PasswordFiles() {}

    /** Rewrites the file in place, and returns the flag that names it. */
    static String write(Host host, String... passwords) {
        Path file = host.folder().resolve("passwords");
        try {
            Files.write(file, List.of(passwords));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "--password-file=" + file;
    }

    /** Rewrites the file, and waits until the running daemon has loaded it. */
    static void change(Host host, String... passwords) {
        String loaded = "Passwords from";
        long before = host.log().stream().filter(line -> line.contains(loaded)).count();
        write(host, passwords);
        host.awaitLogCount(loaded, Math.toIntExact(before + 1), Host.SOON);
    }

    /** Waits until a whole line of the password status matches. */
    static void awaitStatus(Host host, String line) {
        Pattern pattern = Pattern.compile("^" + line + "$", Pattern.MULTILINE);
        Await.until(
                () -> line + " in:\n" + host.get("/password"),
                Host.SOON,
                () -> pattern.matcher(host.get("/password")).find());
    }

    /** The number of connections that the daemon has removed from the mesh. */
    static long disconnections(Host host) {
        return host.log().stream().filter(line -> line.contains("connection deleted")).count();
    }
}
