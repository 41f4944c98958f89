package weave.tools.membership;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.MembershipException;
import weave.gossip.text.PlainText;
import weave.tools.support.AtomicFile;

/** This host's key and certificate on disk. It is text, so that it survives a secret store. */
public record IdentityFile(Path path) {
    private static final String BEGIN = "-----BEGIN WEAVED IDENTITY PRIVATE KEY-----";
    private static final String END = "-----END WEAVED IDENTITY PRIVATE KEY-----";
    private static final int LENGTH_MAX = 1 << 16;
    private static final int LINE_LENGTH = 64;

    /**
     * @throws IOException with a reason that repeats nothing of the content
     */
    public HostIdentity read() throws IOException {
        String text = text();
        try {
            String body = text.replace(BEGIN, "").replace(END, "").replaceAll("\\s", "");
            return HostIdentity.decode(Base64.getDecoder().decode(body));
        } catch (IllegalArgumentException | MembershipException _) {
            throw new IOException("the file is damaged");
        }
    }

    /** Returns when the identity is on disk. */
    public void write(HostIdentity identity) throws IOException {
        String body =
                Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'})
                        .encodeToString(identity.encode());
        String text = BEGIN + "\n" + body + "\n" + END + "\n";
        AtomicFile.replacePrivately(path, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Whether the file begins as {@link #write} leaves it. */
    boolean hasHeader() {
        try {
            return text().contains(BEGIN);
        } catch (IOException _) {
            return false;
        }
    }

    private String text() throws IOException {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new IOException("not a regular file");
        }
        try (InputStream in = Files.newInputStream(path)) {
            return PlainText.ofFile(in.readNBytes(LENGTH_MAX));
        }
    }

    /** Whether users other than the owner have any access. */
    boolean isExposed() throws IOException {
        return Files.getPosixFilePermissions(path).stream()
                .anyMatch(permission -> !permission.name().startsWith("OWNER"));
    }
}
