package weave.tools.mesh.traversal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.traversal.Traversal;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.weaved.Flags;

class TraversalOptionsTest {
    private static TraversalSettings read(String... flags) {
        return Flags.parse(flags)
                .config(new Environment(Map.of(), "host"))
                .of(TraversalOptions.class);
    }

    @Test
    void shouldUseTheMeshPortWhenAnAddressHasNone() {
        TraversalSettings settings =
                read(
                        "--port=7100",
                        "--advertise-address=192.0.2.1, home.test:7000",
                        "--advertise-address=",
                        "--advertise-address=192.0.2.1:7100");

        assertEquals(
                List.of(
                        InetSocketAddress.createUnresolved("192.0.2.1", 7100),
                        InetSocketAddress.createUnresolved("home.test", 7000)),
                settings.advertised());
    }

    @ParameterizedTest
    @CsvSource({
        "--port=6783, true, true",
        "--no-discovery, false, true",
        "--no-nat-traversal, false, true",
        "--no-tcp-fallback, true, false"
    })
    void shouldDisableOnlyItsOwnPartWhenAFlagIsGiven(
            String flag, boolean connects, boolean fallsBack) {
        assertEquals(new Traversal.Settings(null, 6783, connects, fallsBack), read(flag).mesh());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fe80::1",
                "[fd00::1]:0",
                "192.0.2.1:70000",
                "192.0.2.300",
                "192.0.2.0/24",
                "http://home.test",
                "a,b,c,d,e,f,g,h,i"
            })
    void shouldRefuseInOneLineWhenAnAddressIsInvalid(String address) {
        String message =
                assertThrows(UsageException.class, () -> read("--advertise-address=" + address))
                        .getMessage();

        assertTrue(message.matches("--advertise-address.*"), message);
    }
}
