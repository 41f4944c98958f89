package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** A dead host is the same finding in every view, until it has left for good. */
@Privileged
class FindingsIT {
    private static final String REASON = "HostUnreachable";
    private static final String MESSAGE = "two is not reachable";

    /** Prints the subject of each finding about a host. */
    private static final String SUBJECTS =
            "{{range .Findings}}{{if eq .Reason \"" + REASON + "\"}}{{.Subject}}{{end}}{{end}}";

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;

    @Test
    void shouldReportADeadHostOnceInEveryViewWhenItHasNotLeftForGood() {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        two.start("--ipalloc-init=consensus=2");
        one.start("--peers=" + two.address());
        one.awaitConnectedTo(two);
        two.weave("expose").orFail();
        Await.until(
                "two owns addresses",
                Host.SOON,
                () -> one.get("/status/ipam").contains(two.peerName()));

        two.kill();
        awaitDead();
        assertEveryViewShowsIt();

        one.kill();
        one.start("--page=off");
        awaitDead();
        assertEquals(200, one.http("DELETE", "/peer/" + two.peerName(), "").code());
        assertFalse(one.get("/report").contains(REASON), one.get("/report"));

        assertLeavesWithoutAddresses();
    }

    private void assertEveryViewShowsIt() {
        String remedy = "weave rmpeer " + two.peerName();
        String status = one.weave("status").orFail();
        assertTrue(status.contains("Finding: " + MESSAGE + "\n         Reason: " + REASON), status);
        assertTrue(status.contains(remedy), status);
        assertFalse(status.contains("ConnectionFailed"), status);
        assertTrue(status.indexOf(REASON) < status.indexOf("NoPassword"), status);

        String check = one.weave("check").stdout();
        List<String> lines =
                check.lines().filter(line -> line.matches(".{6}(host|connection) .*")).toList();
        assertEquals(1, lines.size(), check);
        assertTrue(lines.getFirst().startsWith("warn  host          " + MESSAGE), check);
        assertTrue(lines.getFirst().endsWith(remedy + " [" + REASON + "]"), check);

        assertEquals(
                two.peerName(),
                one.get("/report?format=" + URLEncoder.encode(SUBJECTS, StandardCharsets.UTF_8))
                        .strip());
        String series = "weave_findings{reason=\"" + REASON + "\",severity=\"warn\"} 1";
        assertTrue(one.get("/metrics").contains(series), one.get("/metrics"));

        try (PageReader page = PageReader.of(one, "6784")) {
            page.await(REASON, Host.SOON, now -> now.values().stream().anyMatch(this::isIt));
        }
    }

    private boolean isIt(JsonNode value) {
        return value.path("reason").asText().equals(REASON)
                && value.path("text").asText().equals(MESSAGE);
    }

    /** The ring does not show whether such a host has died or left. */
    private void assertLeavesWithoutAddresses() {
        two.start("--ipalloc-range=", "--peers=" + one.address());
        one.awaitConnectedTo(two);
        two.weave("reset").orFail();
        Await.until(
                "two is gone", Host.SOON, () -> !one.get("/status/peers").contains(two.peerName()));
        assertFalse(one.get("/report").contains(REASON), one.get("/report"));

        two.start("--ipalloc-range=", "--peers=" + one.address());
        one.awaitConnectedTo(two);
        two.kill();
        awaitDead();
        one.http("DELETE", "/peer/two", "");
        Await.until("two is removed", Host.SOON, () -> !one.get("/report").contains(REASON));
    }

    private void awaitDead() {
        Await.until(
                () -> "two is reported: " + one.get("/status"),
                Host.SOON,
                () -> one.get("/status").contains(REASON));
    }
}
