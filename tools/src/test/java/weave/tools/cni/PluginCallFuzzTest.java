package weave.tools.cni;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Seed;
import weave.tools.Mutations;
import weave.tools.support.http.RefusalException;

class PluginCallFuzzTest {
    private static final String HEAD =
            "POST /weave-net?CNI_COMMAND=ADD&CNI_CONTAINERID=a&CNI_IFNAME=eth0&CNI_ARGS=a%3Db"
                    + " HTTP/1.1\r\ncontent-length: ";
    private static final String BODY = "{\"cniVersion\":\"1.0.0\",\"ipam\":{\"ips\":[1]}}";
    private static final List<String> TOKENS =
            List.of("\r\n", "\n", " ", "%", "%0A", "&", "=", "-", "9", "[", "{\"a\":", "\"", "\0");

    private final Random random = new Random(Seed.next(PluginCallFuzzTest.class));
    private ServerSocketChannel listener;

    @BeforeEach
    void listen(@TempDir Path folder) throws IOException {
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(folder.resolve("s")));
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void shouldReadOrRefuseWhenARequestIsDamaged() throws IOException {
        assertEquals("", refusal(request(BODY)));
        for (int round = 0; round < Seed.rounds(3_000); round++) {
            String request =
                    random.nextBoolean()
                            ? Mutations.of(request(BODY), TOKENS, random)
                            : request(Mutations.of(BODY, TOKENS, random));
            assertDoesNotThrow(() -> refusal(request), request);
        }
    }

    @Test
    void shouldRefuseWhenTheLengthOrTheNestingIsHuge() throws IOException {
        for (String length : List.of("2147483647", "9".repeat(5_000), "-1", "1\n2")) {
            String refusal = refusal(HEAD + length + "\r\n\r\n");
            assertTrue(refusal.matches("malformed request: .{0,80}"), refusal);
        }
        assertTrue(refusal(request("[".repeat(50_000))).startsWith("the configuration on stdin"));
    }

    private static String request(String body) {
        return HEAD + body.length() + "\r\n\r\n" + body;
    }

    /** Empty if the request is accepted or incomplete. */
    private String refusal(String request) throws IOException {
        try (SocketChannel plugin = SocketChannel.open(listener.getLocalAddress());
                PluginCall call = new PluginCall(listener.accept())) {
            plugin.configureBlocking(false);
            plugin.write(ByteBuffer.wrap(request.getBytes(ISO_8859_1)));
            plugin.shutdownOutput();
            CniRequest.of(call.question());
            return "";
        } catch (EOFException _) {
            return "";
        } catch (CniException refused) {
            assertEquals(1, refused.json().lines().count());
            return refused.getMessage();
        } catch (RefusalException refused) {
            return refused.getMessage();
        }
    }
}
