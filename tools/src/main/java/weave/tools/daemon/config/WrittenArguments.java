package weave.tools.daemon.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import weave.gossip.text.PlainText;

/**
 * A command line as it was meant: {@code @FILE} stands for the arguments in a file, and whatever
 * was pasted along with an argument is gone.
 */
public final class WrittenArguments {
    private static final int FILE_LENGTH_MAX = 1 << 20;

    /** Texts of which every character counts. */
    private static final Set<String> EXACT = Set.of("--password", "-password", "--format", "-f");

    /** What word processors make of {@code --}. */
    private static final Pattern DASHES =
            Pattern.compile("^[-\u2010-\u2015\u2212]*[\u2010-\u2015\u2212]-*(?=[A-Za-z])");

    private final List<Argument> arguments = new ArrayList<>();
    private final Set<Path> files = new HashSet<>();
    private final Set<Path> filesRead = new HashSet<>();
    private Path firstFile;
    private boolean isExact;

    private WrittenArguments() {}

    /**
     * @throws UsageException if a file cannot be read
     */
    public static WrittenArguments read(String... given) {
        WrittenArguments written = new WrittenArguments();
        for (String argument : given) {
            written.add(argument, "", null);
        }
        return written;
    }

    /** The arguments, for a parser. */
    public List<String> texts() {
        return arguments.stream().map(Argument::text).toList();
    }

    public List<Argument> arguments() {
        return arguments;
    }

    /** Whether this file was expanded, under any of its names. */
    public boolean includes(Path file) {
        for (Path read : filesRead) {
            try {
                if (Files.isSameFile(read, file)) {
                    return true;
                }
            } catch (IOException _) {
                // One of the two does not exist.
            }
        }
        return false;
    }

    /** The value of the last flag with one of these names, in either of its two forms. */
    public static Optional<String> lastValue(List<String> arguments, String... names) {
        String value = null;
        for (int i = 0; i < arguments.size(); i++) {
            String[] parts = arguments.get(i).split("=", 2);
            if (!List.of(names).contains(parts[0])) {
                continue;
            }
            if (parts.length == 2) {
                value = parts[1];
            } else if (i + 1 < arguments.size()) {
                value = arguments.get(i + 1);
            }
        }
        return Optional.ofNullable(value);
    }

    /** The first file that the command line itself names, unless that is a pipe or the like. */
    public Optional<Path> firstFile() {
        return Optional.ofNullable(firstFile).filter(Files::isRegularFile);
    }

    private void add(String given, String location, Words.Word word) {
        String argument = DASHES.matcher(PlainText.value(given)).replaceFirst("--");
        int equals = argument.indexOf('=');
        String text;
        if (isExact) {
            text = given;
            isExact = false;
        } else if (argument.startsWith("@@")) {
            text = argument.substring(1);
        } else if (argument.startsWith("@") && isFile(argument.substring(1))) {
            addAll(Path.of(argument.substring(1)), location);
            return;
        } else if (!argument.startsWith("-") || equals < 0) {
            text = argument;
            isExact = EXACT.contains(argument);
        } else if (EXACT.contains(argument.substring(0, equals))) {
            text = argument.substring(0, equals) + given.substring(given.indexOf('='));
        } else {
            String value = PlainText.value(argument.substring(equals + 1));
            text = argument.substring(0, equals + 1) + value;
        }
        arguments.add(new Argument(text, location, word));
    }

    private static boolean isFile(String path) {
        try {
            Path file = Path.of(path);
            return !path.isEmpty() && Files.isReadable(file) && !Files.isDirectory(file);
        } catch (InvalidPathException _) {
            return false;
        }
    }

    private void addAll(Path file, String location) {
        if (!files.add(file.toAbsolutePath().normalize())) {
            throw new UsageException(location + ": @" + file + ": the file includes itself");
        }
        if (firstFile == null) {
            firstFile = file.toAbsolutePath();
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_LENGTH_MAX + 1);
            if (bytes.length > FILE_LENGTH_MAX) {
                throw new UsageException(
                        "@" + file + ": too large for a flags file: more than 1 MB");
            }
            for (Words.Word word : Words.of(PlainText.ofFile(bytes))) {
                add(word.text(), "@" + file + ": line " + word.line(), word);
            }
            filesRead.add(file);
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageException("@" + file + ": " + e.getMessage());
        }
        files.remove(file.toAbsolutePath().normalize());
    }
}
