package weave.tools.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.weaved.Flags;

class DiscoveryOptionsTest {
    private static Optional<DiscoverySettings> read(String flags) {
        Environment environment = new Environment(Map.of(), "host");
        return Flags.parse(flags.split(" ", -1)).config(environment).of(DiscoveryOptions.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--ipalloc-init=consensus=3",
                "--ipalloc-init=seed=::1",
                "--ipalloc-init=observer",
                "--ipalloc-range="
            })
    void shouldAcceptASourceWhenTheQuorumDoesNotDependOnIt(String init) {
        assertEquals(1, read("--peers-dns=a.test:7000 " + init).orElseThrow().sources().size());
    }

    @ParameterizedTest
    @CsvSource({
        "--peers-dns=a.test, requires --ipalloc-init",
        "--peers-file=/x --peers=a --ipalloc-init=consensus, requires --ipalloc-init",
        "--peers-file=/x --observer --kubernetes, cannot be combined",
        "--peers-dns=a..test --observer, want one name",
        "--peers-srv=a.test:53 --observer, want one name",
        "--peers-reclaim-after=1h, requires --peers-dns",
        "--peers-file=/x --observer --peers-reclaim-after=9m, at least 10m",
        "--peers-file=/x --observer --peers-reclaim-after=1h --peers-interval=1h, four times",
        "--peers-file=/x --ipalloc-range= --peers-reclaim-after=1h, requires --ipalloc-range",
        "--peers-interval=5s, requires --peers-dns",
        "--peers-file=/x --observer --peers-interval=0, want a duration"
    })
    void shouldRefuseWhenTheFlagsAreInvalid(String flags, String part) {
        String message = assertThrows(UsageException.class, () -> read(flags)).getMessage();
        assertTrue(message.contains(part), message);
    }
}
