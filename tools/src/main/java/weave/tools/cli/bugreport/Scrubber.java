package weave.tools.cli.bugreport;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.gossip.text.PlainText;
import weave.tools.membership.join.TokenText;
import weave.tools.weaved.Installation;

/**
 * Takes tokens and the mesh's password out of texts: where a flag, a variable or a field says that
 * there is one, and wherever a password that is known occurs.
 */
final class Scrubber {
    private static final String VARIABLE = "WEAVE_PASSWORD";
    private static final String HIDDEN = "[hidden]";

    /** Shorter ones occur everywhere by chance; flags and variables are recognised all the same. */
    private static final int KNOWN_LENGTH_MIN = 4;

    private static final int FILE_LENGTH_MAX = 1 << 16;
    private static final String VALUE = "(\"(?:\\\\.|[^\"\\\\])*\"|'[^']*'|[^\\s'\"]+)";

    /** {@code --password=x}, {@code -pasword x}, {@code "--password", "x"}. */
    private static final Pattern FLAG =
            Pattern.compile(
                    "(?i)(?<![\\w-])(--?pas+wo?r?d)(\\s*=\\s*|[\"']?\\s*,\\s*|\\s+)" + VALUE);

    /** {@code WEAVE_PASSWORD=x}, {@code "WEAVE_PASSWORD": "x"}. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)(WEAVE_PASSWORD)([\"']?\\s*[=:]\\s*)" + VALUE);

    private final List<String> known;

    /**
     * @param known passwords
     */
    Scrubber(Collection<String> known) {
        // A password may be a part of another.
        this.known =
                known.stream()
                        .filter(password -> password.length() >= KNOWN_LENGTH_MIN)
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .toList();
    }

    /** Knows the passwords of the installed configuration and of every process we can inspect. */
    static Scrubber ofHost(Installation installation) {
        Set<String> passwords = new TreeSet<>(installation.secrets());
        installation
                .value("--password-file")
                .ifPresent(path -> collectFromFiles(Path.of(path), passwords));
        String own = System.getenv(VARIABLE);
        if (own != null) {
            passwords.add(own);
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            all.forEach(process -> collect(process.resolve("environ"), passwords));
        } catch (IOException e) {
            // Without /proc there are the flags and variables.
        }
        return new Scrubber(passwords);
    }

    String scrub(String text) {
        String scrubbed = FLAG.matcher(TokenText.hide(text)).replaceAll("$1$2" + HIDDEN);
        scrubbed = ASSIGNMENT.matcher(scrubbed).replaceAll("$1$2" + HIDDEN);
        for (String password : known) {
            scrubbed = scrubbed.replace(password, HIDDEN);
        }
        return scrubbed;
    }

    /** A password file, or a directory of them. */
    private static void collectFromFiles(Path source, Set<String> into) {
        try (Stream<Path> files = Files.walk(source, 1, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (InputStream in = Files.newInputStream(file)) {
                    PlainText.ofFile(in.readNBytes(FILE_LENGTH_MAX))
                            .lines()
                            .forEach(line -> into.add(line.strip()));
                }
            }
        } catch (IOException | UncheckedIOException _) {
            // Not readable by this user.
        }
    }

    private static void collect(Path environment, Set<String> into) {
        try {
            for (String variable : Files.readString(environment).split("\0")) {
                if (variable.startsWith(VARIABLE + "=")) {
                    into.add(variable.substring(VARIABLE.length() + 1));
                }
            }
        } catch (IOException e) {
            // Somebody else's, or gone.
        }
    }
}
