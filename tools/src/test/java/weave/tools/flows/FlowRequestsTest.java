package weave.tools.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;

/** The ends of a flow query. */
class FlowRequestsTest {
    private static Request to(String end) {
        return Request.of("GET", "/flows?to=" + URLEncoder.encode(end, StandardCharsets.UTF_8), "");
    }

    @ParameterizedTest
    @CsvSource({
        "[fd48::a20:1], fd48::a20:1",
        "fd48::/64, fd48::/64",
        "10.32.0.0/12, 10.32.0.0/12",
        "db:port-7, db:port-7",
        "default/web, default/web"
    })
    void shouldAcceptAnEndWhenItIsAnAddressOrAName(String given, String wanted) {
        assertEquals(wanted, FlowRequests.parse(to(given)).to());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.32.0.256", "fd48::g", "fd48::/129", "[fd48::1]:80", "[fd48::1"})
    void shouldRefuseAnEndWhenItIsAMalformedAddress(String given) {
        assertThrows(RefusalException.class, () -> FlowRequests.parse(to(given)));
    }
}
