package weave.tools.mesh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.text.PlainText;
import weave.tools.support.FileTrouble;

/**
 * The content of {@code --password-file}. A file is text with one password per line. A directory,
 * such as a mounted Kubernetes Secret, has one byte-exact password per file.
 *
 * @param passwords at least one, except on a member
 * @param isExposed whether every local user can read a password
 */
public record PasswordFile(List<Password> passwords, boolean isExposed) {
    /** The key of Weave Net's Secret. Its peers know no other, so it is dialled with first. */
    private static final String FIRST_ENTRY = "weave-passwd";

    private static final int FILE_LENGTH_MAX = 64 * 1024;

    /**
     * Reads a file or a directory.
     *
     * @param isMember whether the host has a certificate, and so needs no password
     * @throws IOException with one line that names the path and the cause, and never a password
     */
    public static PasswordFile read(Path path, boolean isMember) throws IOException {
        try {
            PasswordFile file = Files.isDirectory(path) ? ofDirectory(path) : ofLines(path);
            if (file.passwords.isEmpty() && !isMember) {
                throw refusal(path, "contains no password");
            }
            if (file.passwords.size() > Keyring.PASSWORDS_MAX) {
                throw refusal(path, "contains more than " + Keyring.PASSWORDS_MAX + " passwords");
            }
            return file;
        } catch (FileSystemException e) {
            throw new IOException(printable(e.getFile()) + ": " + FileTrouble.reason(e), e);
        } catch (UncheckedIOException e) {
            throw new IOException(path + ": " + FileTrouble.reason(e.getCause()), e);
        }
    }

    private static PasswordFile ofLines(Path file) throws IOException {
        List<Password> passwords = new ArrayList<>();
        List<String> lines = PlainText.ofFile(content(file)).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = PlainText.strip(lines.get(i));
            if (line.chars().anyMatch(c -> Character.isISOControl(c) && c != '\t')) {
                throw refusal(file, "line " + (i + 1) + " contains a control character");
            }
            if (!line.isEmpty() && !line.startsWith("#")) {
                passwords.add(new Password("line " + (i + 1), line.getBytes(UTF_8)));
            }
        }
        return new PasswordFile(passwords, isOpen(file, OTHERS_READ));
    }

    private static PasswordFile ofDirectory(Path directory) throws IOException {
        requireProtected(directory);
        List<Password> passwords = new ArrayList<>();
        boolean isExposed = false;
        for (Path entry : entries(directory)) {
            byte[] content = content(entry);
            if (!PlainText.strip(new String(content, UTF_8)).isEmpty()) {
                passwords.add(new Password(printable(name(entry)), content));
                isExposed |= isOpen(entry, OTHERS_READ);
            }
        }
        return new PasswordFile(passwords, isExposed);
    }

    /** Leaves out kubelet's {@code ..data}, and editors' files that would keep an old password. */
    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(entry -> !name(entry).matches("(?s)[.#].*|.*~"))
                    .filter(Files::isRegularFile)
                    .sorted(
                            Comparator.comparing((Path entry) -> !name(entry).equals(FIRST_ENTRY))
                                    .thenComparing(PasswordFile::name))
                    .limit(2L * Keyring.PASSWORDS_MAX)
                    .toList();
        }
    }

    private static byte[] content(Path file) throws IOException {
        if (!Files.readAttributes(file, PosixFileAttributes.class).isRegularFile()) {
            throw refusal(file, "is not a regular file");
        }
        requireProtected(file);
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FILE_LENGTH_MAX + 1);
            if (content.length > FILE_LENGTH_MAX) {
                throw refusal(file, "is longer than " + FILE_LENGTH_MAX + " bytes");
            }
            return content;
        }
    }

    /** A local user who can add a password can join the mesh. A Secret is mounted read-only. */
    private static void requireProtected(Path path) throws IOException {
        if (isOpen(path, OTHERS_WRITE) && Files.isWritable(path)) {
            throw refusal(path, "every local user can change it; remove that with chmod o-w");
        }
    }

    /** Whether every user can reach a path, and has a permission on it. */
    private static boolean isOpen(Path path, PosixFilePermission permission) throws IOException {
        Path real = path.toRealPath();
        boolean isOpen = Files.getPosixFilePermissions(real).contains(permission);
        for (Path above = real.getParent(); isOpen && above != null; above = above.getParent()) {
            isOpen = Files.getPosixFilePermissions(above).contains(OTHERS_EXECUTE);
        }
        return isOpen;
    }

    private static String name(Path entry) {
        return entry.getFileName().toString();
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    private static FileSystemException refusal(Path path, String reason) {
        return new FileSystemException(path.toString(), null, reason);
    }
}
