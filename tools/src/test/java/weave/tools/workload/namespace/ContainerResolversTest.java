package weave.tools.workload.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ContainerResolversTest {
    private static final String ONE = "nameserver 192.0.2.1\n";

    @TempDir private Path folder;

    private static List<InetAddress> addresses(String... texts) {
        return Stream.of(texts).map(InetAddress::ofLiteral).toList();
    }

    @Test
    void shouldListDockersForwardersWhenItsServerIsUsed() {
        String comment = "# ExtServers: [192.0.2.2 host(127.0.0.53)]\n";

        assertEquals(
                new ContainerResolvers(
                        addresses("127.0.0.11", "192.0.2.2"), addresses("127.0.0.53")),
                ContainerResolvers.parse("nameserver 127.0.0.11\n" + comment));
        assertEquals(
                new ContainerResolvers(addresses("192.0.2.1", "fd00::1"), List.of()),
                ContainerResolvers.parse(
                        ONE
                                + "nameserver dns.test\n"
                                + "#nameserver 192.0.2.9\n"
                                + "nameserver\tfd00::1\r\n"
                                + comment));
    }

    @Test
    void shouldReadOnlyTheStartWhenTheFileIsHuge() throws IOException {
        Path file = Files.writeString(folder.resolve("resolv.conf"), ONE);
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(1L << 33);
        }

        assertEquals(
                addresses("192.0.2.1"), ContainerResolvers.readFrom(folder).orElseThrow().own());
    }

    @Test
    void shouldReadNothingWhenTheFileIsMissingAFifoOrBehindALink() throws Exception {
        Path real = Files.createDirectory(folder.resolve("real"));
        Path file = Files.writeString(real.resolve("resolv.conf"), ONE);
        assertEquals(Optional.empty(), ContainerResolvers.readFrom(folder));

        Path linked = Files.createSymbolicLink(folder.resolve("etc"), real);
        assertEquals(Optional.empty(), ContainerResolvers.readFrom(linked));
        Path own = Files.createSymbolicLink(folder.resolve("resolv.conf"), file);
        assertEquals(Optional.empty(), ContainerResolvers.readFrom(folder));

        Files.delete(own);
        assertEquals(0, new ProcessBuilder("mkfifo", own.toString()).start().waitFor());
        assertEquals(Optional.empty(), ContainerResolvers.readFrom(folder));
    }
}
