package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostCheckTest {
    private final HostCheck check = new HostCheck("Node1.example.test");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":6784",
                "localhost",
                "LocalHost:6784",
                "node1",
                "NODE1.example.test:1",
                "192.0.2.7",
                " 192.0.2.7:80 ",
                "[2001:db8::7]",
                "[2001:db8::7]:6784"
            })
    void shouldServeWhoeverAsksForThisHost(String host) {
        assertDoesNotThrow(() -> check.require(headers(host, null)));
        assertDoesNotThrow(() -> check.require(headers(host, "http://" + host.strip())));
    }

    @Test
    void shouldServeProgramsThatNameNoHost() {
        assertDoesNotThrow(() -> check.require(headers(null, null)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "example.test", "node1.evil.test", "node1.example.test.evil.test",
                        "192.0.2.7.evil.test",
                "[2001:db8::7", "[evil.test]:6784", "evil.test:6784", "192.0.2.256"
            })
    void shouldRefuseNamesThatAnybodyMayPointHere(String host) {
        assertEquals(
                "403 Host \"" + host + "\" is not known here: ask by address, or as localhost\n",
                refusal(headers(host, null)));
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-, http://evil.test",
                "-, http://localhost",
                "-, null",
                "localhost, http://evil.test",
                "localhost, https://localhost",
                "localhost, http://localhost:8080",
                "localhost:6784, http://localhost",
                "localhost, localhost"
            })
    void shouldRefuseThePagesOfOthers(String host, String origin) {
        assertEquals(
                "403 asked for by a web page of \"" + origin + "\"\n",
                refusal(headers(host, origin)));
    }

    @Test
    void shouldRepeatNothingThatATerminalObeys() {
        assertEquals(
                "403 asked for by a web page of \"a?[2J~ b\"\n",
                refusal(headers("localhost", "a\u001b[2J~ b")));
    }

    private String refusal(HttpHeaders headers) {
        Response response =
                assertThrows(RefusalException.class, () -> check.require(headers)).response();
        return response.status() + " " + response.body();
    }

    private static HttpHeaders headers(String host, String origin) {
        // Whatever a client has sent.
        HttpHeaders headers =
                DefaultHttpHeadersFactory.headersFactory().withValidation(false).newHeaders();
        if (host != null) {
            headers.set("Host", host);
        }
        if (origin != null) {
            headers.set("Origin", origin);
        }
        return headers;
    }
}
