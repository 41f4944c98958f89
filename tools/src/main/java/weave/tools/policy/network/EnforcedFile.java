package weave.tools.policy.network;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;

/**
 * The version that this host enforces, kept apart from the newest one: that may become void, be
 * lost or be unusable here. Blocks.
 *
 * <pre>
 *   CRC-32C of the rest (4) │ format (1) │ count (2) │ groups (UTF)… │ document
 * </pre>
 */
public final class EnforcedFile {
    /** After {@code --db-prefix}. */
    public static final String NAME = "policy.enforced";

    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final int FORMAT = 1;

    private final Path path;

    /**
     * @param groups this host's groups in the document's network
     */
    record Entry(Set<String> groups, SignedDocument document) {}

    public EnforcedFile(String databasePrefix) {
        path = Path.of(databasePrefix + NAME);
    }

    public Path path() {
        return path;
    }

    /** Empty if the file is missing or damaged. */
    Optional<Entry> read() {
        try {
            return Optional.of(decode(Files.readAllBytes(path)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | MembershipException damaged) {
            LOG.log(Level.WARNING, "ignoring " + path + ": " + damaged.getMessage());
            return Optional.empty();
        }
    }

    private static Entry decode(byte[] bytes) throws IOException, MembershipException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        if (bytes.length <= Integer.BYTES || in.readInt() != checksum(bytes)) {
            throw new IOException("it is damaged");
        }
        if (in.readByte() != FORMAT) {
            throw new IOException("it needs a newer weaved");
        }
        Set<String> groups = new HashSet<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            groups.add(in.readUTF());
        }
        return new Entry(Set.copyOf(groups), SignedDocument.decode(in.readAllBytes()));
    }

    private static int checksum(byte[] file) {
        CRC32C crc = new CRC32C();
        crc.update(file, Integer.BYTES, file.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** After a failure the outdated file is removed, or the next daemon could go back to it. */
    void write(Entry entry) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(buffer)) {
            out.writeInt(0);
            out.writeByte(FORMAT);
            out.writeShort(entry.groups().size());
            for (String group : entry.groups()) {
                out.writeUTF(group);
            }
            out.write(entry.document().encode());
        }
        byte[] bytes = buffer.toByteArray();
        ByteBuffer.wrap(bytes).putInt(checksum(bytes));
        try {
            AtomicFile.replacePrivately(path, bytes);
        } catch (IOException e) {
            discard();
            throw new IOException("cannot write " + path + ": " + FileTrouble.reason(e), e);
        }
    }

    /** Removes the file if that is possible. */
    void discard() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot remove " + path + ": " + FileTrouble.reason(e));
        }
    }
}
