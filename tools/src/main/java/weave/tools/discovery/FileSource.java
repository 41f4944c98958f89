package weave.tools.discovery;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/** The peers in a file. */
record FileSource(Path file) implements PeerSource {
    static final String FLAG = "--peers-file";

    @Override
    public String flag() {
        return FLAG;
    }

    @Override
    public String value() {
        return file.toString();
    }

    @Override
    public List<String> read() throws IOException {
        // Opening a pipe would block until it has a writer.
        if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
            throw new IOException("not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return PeerListText.read(in);
        }
    }
}
