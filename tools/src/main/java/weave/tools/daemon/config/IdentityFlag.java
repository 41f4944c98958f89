package weave.tools.daemon.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static weave.tools.daemon.config.IdentitySettings.FLAG;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import weave.gossip.text.PlainText;
import weave.tools.support.AtomicFile;

/**
 * Adds {@code --identity-file} to a file of flags, and removes it. All else stays as it is: the
 * encoding, line ends, owner and mode.
 */
public final class IdentityFlag {
    private static final String VALUE = "(?:\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^\\s\"'])+";
    private static final String WRITTEN = "[\"']?" + FLAG + "(?:=|\\s+)" + VALUE + "[\"']?";

    /** The flag on a line of its own, or anywhere else. */
    private static final Pattern OCCURRENCE =
            Pattern.compile("(?m)^\\h*" + WRITTEN + "\\h*(?:\r\n?|\n|\\z)|" + WRITTEN);

    private IdentityFlag() {}

    /** The flag as it is written in a file. */
    public static String text(Path identity) {
        String path = identity.toString();
        return path.matches("[\\w./@+-]+")
                ? FLAG + "=" + path
                : FLAG + "=\"" + path.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    /** The flag's value in a file, or in one that it includes. */
    public static Optional<Path> valueIn(Path file) throws IOException {
        // WrittenArguments takes an unreadable file for a plain argument.
        Files.newInputStream(file).close();
        try {
            return valueIn(WrittenArguments.read("@" + file).texts());
        } catch (UsageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns false if the file has the flag already. Concurrent calls add it once. */
    public static boolean add(Path file, Path identity) throws IOException {
        Optional<Path> present = valueIn(file);
        if (present.map(Path::toAbsolutePath).equals(Optional.of(identity))) {
            return false;
        }
        try (FileChannel channel =
                        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            byte[] bytes = Channels.newInputStream(channel).readAllBytes();
            List<String> words = words(bytes);
            if (valueIn(words).equals(Optional.of(identity))) {
                return false;
            }
            if (words.contains("--")) {
                throw new IOException("a flag cannot follow the -- in it");
            }
            // In place, so that a bind mount keeps working. The last of a repeated flag counts.
            append(channel, addition(bytes, identity));
            return true;
        }
    }

    /** Returns false if the file lacks the flag. */
    public static boolean remove(Path file) throws IOException {
        if (valueIn(file).isEmpty()) {
            return false;
        }
        Path real = file.toRealPath();
        byte[] bytes = without(Files.readAllBytes(real));
        try {
            AtomicFile.replaceDurably(
                    real,
                    next -> {
                        Files.copy(real, next, StandardCopyOption.COPY_ATTRIBUTES);
                        Files.write(next, bytes);
                    });
        } catch (IOException _) {
            // A bind-mounted file cannot be replaced, and a full disk has no room for a copy.
            try (FileChannel channel = FileChannel.open(real, StandardOpenOption.WRITE)) {
                Channels.newOutputStream(channel).write(bytes);
                channel.truncate(bytes.length).force(true);
            }
        }
        if (valueIn(file).isPresent()) {
            throw new IOException("it is in an included file, or in an unusual form");
        }
        return true;
    }

    /** Drops each match whose removal changes no other word, and so none in a comment. */
    private static byte[] without(byte[] bytes) throws IOException {
        Charset charset = charsetOf(bytes);
        String text = new String(bytes, charset);
        for (var match : OCCURRENCE.matcher(text).results().toList().reversed()) {
            String rest = text.substring(0, match.start()) + text.substring(match.end());
            List<String> before = words(text.getBytes(charset));
            List<String> after = words(rest.getBytes(charset));
            if (after.size() < before.size() && others(after).equals(others(before))) {
                text = rest;
            }
        }
        return text.getBytes(charset);
    }

    private static byte[] addition(byte[] bytes, Path identity) {
        Charset charset = charsetOf(bytes);
        String text = new String(bytes, charset);
        String end = text.contains("\r\n") ? "\r\n" : "\n";
        boolean isClosed = text.isEmpty() || text.endsWith("\n");
        boolean isContinued = text.endsWith("\\" + end);
        String line = (isClosed && !isContinued ? "" : end) + text(identity) + end;
        return line.getBytes(charset.equals(ISO_8859_1) ? UTF_8 : charset);
    }

    private static void append(FileChannel channel, byte[] bytes) throws IOException {
        long size = channel.size();
        try {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            while (buffer.hasRemaining()) {
                channel.write(buffer, size + buffer.position());
            }
            channel.force(true);
        } catch (IOException e) {
            channel.truncate(size);
            throw e;
        }
    }

    /** Latin-1 stands for all single-byte encodings and UTF-8: it preserves every byte. */
    private static Charset charsetOf(byte[] bytes) {
        String start = new String(bytes, 0, Math.min(2, bytes.length), ISO_8859_1);
        if (start.matches("\\xFE\\xFF|\\x00[^\\x00]")) {
            return UTF_16BE;
        }
        return start.matches("\\xFF\\xFE|[^\\x00]\\x00") ? UTF_16LE : ISO_8859_1;
    }

    private static List<String> words(byte[] bytes) throws IOException {
        try {
            return Words.of(PlainText.ofFile(bytes)).stream().map(Words.Word::text).toList();
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Optional<Path> valueIn(List<String> words) {
        return WrittenArguments.lastValue(words, FLAG).map(Path::of);
    }

    private static List<String> others(List<String> words) {
        List<String> others = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).equals(FLAG)) {
                i++;
            } else if (!words.get(i).startsWith(FLAG + "=")) {
                others.add(words.get(i));
            }
        }
        return others;
    }
}
