package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Open security settings are warnings in every view, and a hardened daemon has no findings. */
@Privileged
class HardeningIT {
    private static final List<String> OPEN =
            List.of("NoPassword", "ControlApiOpen", "ContainerPeersAllowed");

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldWarnInEveryViewWhenDefaultsAreOpen() {
        Host host = lab.host("one");
        lab.cable(host, lab.host("two"));
        host.start("--docker-api=");

        assertEquals(OPEN, matches("Reason: (\\w+)", host.weave("status").orFail()));
        NetworkNamespace.Result check = host.weave("check");
        assertEquals(0, check.exit(), check.stdout());
        assertEquals(OPEN, matches("warn  hardening .* \\[(\\w+)]", check.stdout()));
        assertEquals(
                OPEN.stream().sorted().toList(),
                matches("weave_findings\\{reason=\"(\\w+)\",severity=\"warn\"} 1", metrics(host))
                        .stream()
                        .sorted()
                        .toList());
        try (PageReader page = PageReader.of(host, "6784")) {
            page.await(
                    "the advisories",
                    Host.SOON,
                    now ->
                            now.values().stream().filter(one -> one.has("advisory")).count()
                                    == OPEN.size());
        }
        host.awaitLog("^INFO: .* Encryption: off", Host.SOON);
        host.awaitLog("^WARN: .* no password is set", Host.SOON);

        host.terminate();
        host.start(
                "--docker-api=",
                "--password=wfvAwt7sj",
                "--datapath=sleeve",
                "--min-protocol-version=2",
                "--http-read-only",
                "--refuse-container-peers");
        assertFalse(host.get("/status").contains("Reason:"), host.get("/status"));
        assertTrue(matches("(weave_findings\\{)", metrics(host)).isEmpty());
    }

    private static String metrics(Host host) {
        return host.get("/metrics");
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(one -> one.group(1)).toList();
    }
}
