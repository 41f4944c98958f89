package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.support.FileTrouble;

/**
 * Keeps the network and the configured addresses of each attachment, which the address pool does
 * not, in a file under /run. That outlives the daemon but not a reboot, like the interface, and
 * costs an ADD no disk write. An attachment of an earlier release has no file. Thread-safe.
 *
 * <pre>
 *   ident NEWLINE port index NEWLINE cidr … NEWLINE network
 * </pre>
 *
 * An empty file beside it marks an interface whose MTU the runtime has requested.
 */
final class AttachmentFiles {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final int FIELDS = 4;
    private static final String OWN_MTU = ".mtu";

    private final Path folder;
    private final Map<Attachment, Entry> entries = new ConcurrentHashMap<>();

    /**
     * @param port the index of the veth's host end; 0 for {@code weave-ipam}
     */
    record Entry(
            Attachment attachment, int port, List<Cidr> addresses, String network, Instant added) {}

    /** Loads the files of earlier daemons. */
    AttachmentFiles(Path folder) {
        this.folder = folder;
        try (Stream<Path> files = Files.list(folder)) {
            files.flatMap(file -> read(file).stream())
                    .forEach(one -> entries.put(one.attachment, one));
        } catch (NoSuchFileException _) {
            // There has been no attachment since the host booted.
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot read " + folder + ": " + FileTrouble.reason(e));
        }
    }

    /** A failure does not fail the ADD: the next daemon treats it as one of an earlier release. */
    void write(InterfaceSpec spec, int port, List<Cidr> addresses) {
        entries.put(
                spec.attachment(),
                new Entry(
                        spec.attachment(),
                        port,
                        List.copyOf(addresses),
                        spec.network(),
                        Instant.now()));
        String text =
                String.join(
                        "\n",
                        spec.attachment().ident(),
                        Integer.toString(port),
                        addresses.stream().map(Cidr::toString).collect(Collectors.joining(" ")),
                        spec.network());
        Path file = file(spec.attachment());
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            Files.writeString(file, text);
            if (spec.mtu().isPresent()) {
                Files.writeString(folder.resolve(spec.attachment().port() + OWN_MTU), "");
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot write " + file + ": " + FileTrouble.reason(e));
        }
    }

    void delete(Attachment attachment) {
        entries.remove(attachment);
        Path file = file(attachment);
        try {
            Files.deleteIfExists(file);
            Files.deleteIfExists(folder.resolve(attachment.port() + OWN_MTU));
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot delete " + file + ": " + FileTrouble.reason(e));
        }
    }

    static boolean hasOwnMtu(Path folder, String port) {
        return Files.exists(folder.resolve(port + OWN_MTU));
    }

    Optional<Entry> find(Attachment attachment) {
        return Optional.ofNullable(entries.get(attachment));
    }

    List<Entry> all() {
        return List.copyOf(entries.values());
    }

    Set<Attachment> attachments() {
        return Set.copyOf(entries.keySet());
    }

    private Path file(Attachment attachment) {
        return folder.resolve(attachment.port());
    }

    /** Empty if the file is missing or incomplete. */
    private static Optional<Entry> read(Path file) {
        try {
            Instant added = Files.getLastModifiedTime(file).toInstant();
            List<String> fields = List.of(Files.readString(file).split("\n", FIELDS));
            if (fields.size() < FIELDS) {
                return Optional.empty();
            }
            int port = Integer.parseInt(fields.get(1));
            List<Cidr> addresses =
                    Stream.of(fields.get(2).split(" "))
                            .filter(one -> !one.isEmpty())
                            .map(Cidr::parse)
                            .toList();
            return Attachment.ofIdent(fields.getFirst())
                    .map(one -> new Entry(one, port, addresses, fields.getLast(), added));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
