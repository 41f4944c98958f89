package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.registry.RuntimeContainer;

class HostsFileTest {
    private static final List<Cidr> ADDRESSES =
            List.of(Cidr.parse("10.32.0.1/12"), Cidr.parse("10.2.0.1/16"));

    private static final List<HostEntry> NONE = List.of();

    @Test
    void shouldPutItsOwnNameFirstAndDropOtherAddressesOfIt() {
        List<String> before = List.of("127.0.0.1\tlocalhost", "172.17.0.2\ta1.weave.local a1");
        List<String> after =
                List.of(
                        "# created by Weave - BEGIN",
                        "10.32.0.1\ta1.weave.local a1",
                        "10.2.0.1\ta1.weave.local a1",
                        "# created by Weave - END",
                        "127.0.0.1\tlocalhost");
        assertEquals(
                after,
                HostsFile.rewritten(before, container("a1", "weave.local"), ADDRESSES, NONE));
        assertEquals(
                after, HostsFile.rewritten(after, container("a1", "weave.local"), ADDRESSES, NONE));
        assertEquals(
                after,
                HostsFile.rewritten(before, container("a1.weave.local", ""), ADDRESSES, NONE));
    }

    @Test
    void shouldGetAlongWithoutADomain() {
        assertEquals(
                List.of(
                        "# created by Weave - BEGIN",
                        "10.32.0.1\ta1",
                        "# created by Weave - END",
                        "10.0.0.9 a11"),
                HostsFile.rewritten(
                        List.of("10.0.0.9 a11"),
                        container("a1", ""),
                        ADDRESSES.subList(0, 1),
                        NONE));
    }

    @Test
    void shouldAddNamesAndReplaceTheirAddressesLater() {
        List<String> own = List.of("127.0.0.1\tlocalhost", "172.17.0.2\ta1");
        RuntimeContainer container = container("a1", "");
        List<String> first =
                HostsFile.rewritten(own, container, List.of(), entries("db:10.2.0.5 www:10.2.0.6"));
        assertEquals(
                List.of(
                        "# created by Weave - BEGIN",
                        "10.2.0.5\tdb",
                        "10.2.0.6\twww",
                        "# created by Weave - END",
                        "127.0.0.1\tlocalhost",
                        "172.17.0.2\ta1"),
                first);
        assertEquals(
                List.of(
                        "# created by Weave - BEGIN",
                        "10.32.0.1\ta1",
                        "10.2.0.6\twww",
                        "10.2.0.9\tdb",
                        "fd00::9\tdb",
                        "# created by Weave - END",
                        "127.0.0.1\tlocalhost"),
                HostsFile.rewritten(
                        first,
                        container,
                        ADDRESSES.subList(0, 1),
                        entries("db:10.2.0.9 db=[fd00::9]")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "db", "db:", ":10.2.0.5", "db:10.2.0", "a b:10.2.0.5", "db:\n::1"})
    void shouldRefuseWhatIsNoEntry(String text) {
        IllegalArgumentException refused =
                assertThrows(IllegalArgumentException.class, () -> HostEntry.parse(text));
        assertTrue(refused.getMessage().endsWith("want <name>:<address>, like db:10.32.0.1"));
        assertEquals(1, refused.getMessage().lines().count());
    }

    private static List<HostEntry> entries(String texts) {
        return Stream.of(texts.split(" ")).map(HostEntry::parse).toList();
    }

    private static RuntimeContainer container(String hostname, String domainname) {
        return new RuntimeContainer(
                "f00",
                "a1",
                1,
                hostname,
                domainname,
                Path.of("/hosts"),
                Map.of(),
                List.of(),
                List.of());
    }
}
