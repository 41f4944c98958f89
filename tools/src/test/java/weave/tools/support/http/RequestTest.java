package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestTest {
    @Test
    void shouldFindParametersInTheQueryAndThenInTheForm() {
        Request request = Request.of("POST", "/a?x=1&y&=z&&x=a%3Db+c", "x=3&w=%C3%A4=");
        assertEquals("/a", request.path());
        assertEquals(
                Map.of(
                        "x", List.of("1", "a=b c", "3"),
                        "y", List.of(""),
                        "", List.of("z"),
                        "w", List.of("\u00E4=")),
                request.parameters());
        assertEquals(List.of(), request.all("v"));
        assertEquals(Map.of(), Request.of("GET", "/a", "").parameters());
        assertEquals("", Request.of("GET", "?x", "").path());
    }

    @Test
    void shouldLeaveOutWhatWasPastedAlong() {
        Request request =
                Request.of(
                        "GET",
                        "/?x=+10.32.0.0%2F12+&x=%22c1%22&f=%22%7B%7B.%7D%7D%22",
                        "n=7%0D%0A");
        assertEquals(List.of("10.32.0.0/12", "c1"), request.all("x"));
        assertEquals(7, request.number("n", 1, 9));
        assertEquals(List.of("\"{{.}}\""), request.exact("f"));
        assertEquals("c1", request.withParts(Map.of("id", "c1%0A")).part("id"));
    }

    @Test
    void shouldTakeAThousandParametersAndNoMore() {
        String thousand = "x&".repeat(1_000);
        assertEquals(1_000, Request.of("GET", "/?" + thousand, "").all("x").size());
        assertEquals(
                "malformed form: more than 1000 parameters",
                refused(() -> Request.of("GET", "/", thousand + "x")));
    }

    @Test
    void shouldSayWhatIsMalformed() {
        assertEquals(
                "malformed request: \"%4\": a percent sign wants two hex digits",
                refused(() -> Request.of("GET", "/?x=%4", "")));
        Request request = Request.of("GET", "/", "");
        assertEquals(
                "malformed request: \"%zz\": a percent sign wants two hex digits",
                refused(() -> request.withParts(Map.of("id", "%zz"))));
    }

    @Test
    void shouldLeaveAPlusSignInAPathAsItIs() {
        Request request = Request.of("GET", "/", "x=y").withParts(Map.of("id", "a+b%20c%2B"));
        assertEquals("a+b c+", request.part("id"));
        assertEquals(List.of("y"), request.all("x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x=", "x=+", "x=1&x=2"})
    void shouldRefuseWhatIsNotThereExactlyOnce(String query) {
        Request request = Request.of("GET", "/?" + query, "");
        assertEquals("x: want a name, once", refused(() -> request.one("x", "a name")));
    }

    @Test
    void shouldReadNumbersUpToTheirLimits() {
        Request request = Request.of("GET", "/?low=-1&high=9&word=one", "");
        assertEquals(-1, request.number("low", -1, 9));
        assertEquals(9, request.number("high", -1, 9));
        assertEquals("low: \"-1\": want 0 to 9", refused(() -> request.number("low", 0, 9)));
        assertEquals("high: \"9\": want 0 to 8", refused(() -> request.number("high", 0, 8)));
        assertEquals("word: \"one\": want 0 to 8", refused(() -> request.number("word", 0, 8)));
    }

    @Test
    void shouldTakeASwitchForOffUnlessItIsTrue() {
        Request request = Request.of("GET", "/?on=true&off=false&both=false&both=true&odd=1", "");
        assertTrue(request.flag("on"));
        assertTrue(request.flag("both"));
        assertFalse(request.flag("off"));
        assertFalse(request.flag("missing"));
        assertEquals("odd: \"1\": want true or false", refused(() -> request.flag("odd")));
    }

    @Test
    void shouldRefuseParametersThatNobodyLooksAt() {
        Request request = Request.of("GET", "/?a=1&b=2", "");
        request.expect("b", "c", "a");
        assertEquals("unknown parameter \"b\": want a, c", refused(() -> request.expect("a", "c")));
    }

    private static String refused(Executable call) {
        RefusalException refusal = assertThrows(RefusalException.class, call);
        assertEquals(Response.BAD_REQUEST, refusal.response().status());
        return refusal.getMessage();
    }
}
