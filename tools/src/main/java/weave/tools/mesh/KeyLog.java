package weave.tools.mesh;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.crypto.SessionListener;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;
import weave.tools.support.task.Threads;

/**
 * Appends a line to a file for each key that a capture of this host's traffic needs:
 *
 * <pre>
 *   features PUBLIC-KEY FEATURES-KEY
 *   session PUBLIC-KEY SESSION-KEY DIALLER ACCEPTOR
 *   "IPv4","FROM","TO","0xSPI","AES-GCM with 16 octet ICV [RFC4106]","0xKEY","NULL",""
 * </pre>
 *
 * The last form is that of Wireshark's own file {@code esp_sa}. Whatever happens to the file later,
 * connections do not notice. Status shows a warning for as long as the file is in use.
 */
public final class KeyLog implements SessionListener, Service {
    private static final Logger LOG = System.getLogger("weaved");

    private static final String TITLE =
            "# Session keys of weaved's connections, for Wireshark: see"
                    + " docs/operating/troubleshooting.md.\n"
                    + "# Anyone who has them can decrypt the traffic between these hosts.\n";

    /** While a disk hangs; with a line for each of 200 neighbours there is room for more. */
    private static final int WAITING_MAX = 1000;

    private static final int CLOSE_SECONDS = 1;
    private static final HexFormat HEX = HexFormat.of();

    private final Path file;
    private final ExecutorService disk = Threads.serial("weaved-key-log", WAITING_MAX);

    /** {@code null} until the first key, on a daemon that has started unencrypted. */
    private volatile FileChannel channel;

    /**
     * Why the last line is not in the file; {@code null} if it is. Written by the disk's thread.
     */
    private volatile String failure;

    private KeyLog(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * @return empty without {@code --key-log}
     * @throws HostException if the file cannot be written
     */
    public static Optional<KeyLog> of(NodeConfig config) {
        if (config.keyLog().isEmpty()) {
            return Optional.empty();
        }
        if (!config.isEncrypted()) {
            LOG.log(Level.WARNING, "--key-log: there are no keys without encryption");
            return Optional.of(new KeyLog(config.keyLog().get(), null));
        }
        KeyLog log = open(config.keyLog().get());
        LOG.log(Level.WARNING, "--key-log: " + log.warning());
        return Optional.of(log);
    }

    /**
     * Opens the file and writes what it is into it.
     *
     * @throws HostException if that cannot be
     */
    static KeyLog open(Path file) {
        try {
            return new KeyLog(file, create(file));
        } catch (FileSystemException e) {
            throw FileTrouble.explained("cannot write", "--key-log", e);
        } catch (IOException e) {
            throw new HostException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private static FileChannel create(Path file) throws IOException {
        FileChannel channel = SecretFile.append(file);
        try {
            SecretFile.write(channel, TITLE.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            channel.close();
            throw new FileSystemException(file.toString(), null, e.getMessage());
        }
        return channel;
    }

    @Override
    public void begun(byte[] publicKey, byte[] sessionKey, PeerName dialler, PeerName acceptor) {
        append(
                "session %s %s %s %s\n"
                        .formatted(
                                HEX.formatHex(publicKey),
                                HEX.formatHex(sessionKey),
                                dialler,
                                acceptor));
    }

    @Override
    public void featuresSealed(byte[] publicKey, byte[] featuresKey) {
        append("features %s %s\n".formatted(HEX.formatHex(publicKey), HEX.formatHex(featuresKey)));
    }

    /**
     * Frames from one address to another are encrypted by the kernel.
     *
     * @param key of AES-256, and its salt
     */
    void esp(String from, String to, int spi, byte[] key) {
        append(
                Stream.of(
                                from.contains(":") ? "IPv6" : "IPv4",
                                from,
                                to,
                                "0x" + HEX.toHexDigits(spi),
                                "AES-GCM with 16 octet ICV [RFC4106]",
                                "0x" + HEX.formatHex(key),
                                "NULL",
                                "")
                        .collect(Collectors.joining("\",\"", "\"", "\"\n")));
    }

    private void append(String line) {
        disk.execute(() -> write(line));
    }

    private void write(String line) {
        try {
            if (channel == null) {
                LOG.log(Level.WARNING, "--key-log: " + warning());
                channel = create(file);
            }
            // A line that was cut off stays alone.
            String start = failure == null ? "" : "\n";
            SecretFile.write(channel, (start + line).getBytes(StandardCharsets.US_ASCII));
            failure = null;
        } catch (IOException e) {
            if (failure == null) {
                LOG.log(Level.WARNING, "cannot write keys to " + file + ": " + e.getMessage());
            }
            failure = e.getMessage();
        }
    }

    @Override
    public String name() {
        return "key log";
    }

    @Override
    public Optional<String> trouble() {
        return channel == null && failure == null ? Optional.empty() : Optional.of(warning());
    }

    /** What an operator should not forget, in one line. */
    private String warning() {
        return "the keys of all connections are written to "
                + file
                + ": anyone who can read it can decrypt this host's traffic"
                + Optional.ofNullable(failure).map(why -> "; some are missing: " + why).orElse("");
    }

    /** Writes what is still to be written, unless the disk hangs. */
    @Override
    public void close() {
        disk.shutdown();
        try {
            disk.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
