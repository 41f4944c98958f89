package weave.tools.cli.containers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A configuration file that {@code weave attach} shares with the user. Our lines are in a marked
 * block, and the user's lines that they replace are commented out until the block is removed. The
 * file is rewritten in place, because running programs have its inode bind-mounted.
 */
record ManagedFile(Path path) {
    private static final String BEGIN =
            "# Begin weave attach --resolv-conf; weave detach removes it";
    private static final String END = "# End weave attach --resolv-conf";
    private static final String DISABLED = "#weave# ";

    /** The lines as they are without our changes; none if there is no file. */
    List<String> usersLines() throws IOException {
        List<String> lines = new ArrayList<>(lines());
        blockIn(lines).clear();
        lines.removeAll(List.of(BEGIN, END));
        lines.replaceAll(
                line -> line.startsWith(DISABLED) ? line.substring(DISABLED.length()) : line);
        return lines;
    }

    /** The lines of our block, with its markers; none if the file has no block. */
    List<String> ownLines() throws IOException {
        return blockIn(lines());
    }

    /** A view of the block, from marker to marker. */
    private static List<String> blockIn(List<String> lines) {
        int begin = lines.indexOf(BEGIN);
        int end = lines.indexOf(END);
        return begin >= 0 && end > begin ? lines.subList(begin, end + 1) : lines.subList(0, 0);
    }

    private List<String> lines() throws IOException {
        String text = Files.exists(path) ? Files.readString(path, ISO_8859_1) : "";
        return text.isEmpty() ? List.of() : List.of(text.replaceFirst("\n\\z", "").split("\n", -1));
    }

    /**
     * @param replaces selects the user's lines to comment out
     * @return whether this has commented out any
     */
    boolean write(List<String> block, Predicate<String> replaces) throws IOException {
        List<String> before = lines();
        List<String> lines = new ArrayList<>(List.of(BEGIN));
        lines.addAll(block);
        lines.add(END);
        boolean hasDisabled = false;
        for (String line : usersLines()) {
            boolean isReplaced = replaces.test(line);
            hasDisabled |= isReplaced && !before.contains(DISABLED + line);
            lines.add(isReplaced ? DISABLED + line : line);
        }
        boolean isNew = !Files.exists(path);
        save(lines);
        if (isNew) {
            // Whatever the umask: programs in the namespace may drop root.
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
        }
        return hasDisabled;
    }

    /** Undoes {@link #write}, and returns whether there was anything to undo. */
    boolean restore() throws IOException {
        if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                || !Files.isReadable(path)
                || !lines().contains(BEGIN)) {
            return false;
        }
        List<String> lines = usersLines();
        if (lines.isEmpty()) {
            Files.delete(path);
        } else {
            save(lines);
        }
        return true;
    }

    private void save(List<String> lines) throws IOException {
        Files.writeString(path, String.join("\n", lines) + "\n", ISO_8859_1);
    }
}
