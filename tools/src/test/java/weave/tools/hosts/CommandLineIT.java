package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** What the launchers of the distribution answer to what nobody should have typed. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandLineIT {
    @RegisterExtension final Lab lab = new Lab();

    private Host host;

    @BeforeAll
    void startHost() {
        host = lab.host("alone");
        host.start();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--no-such-flag",
                "--port=70000",
                "--port=many",
                "--name=nobody",
                "--mtu=12",
                "--conn-limit=-1",
                "--trusted-subnets=10.0.0.0/40",
                "--min-protocol-version=3",
                "--log-level=loud",
                "--http-addr=nowhere",
                "--interface=a-name-that-is-too-long",
                "--peers=host:port:what",
            })
    void shouldRefuseABadFlagInOneLine(String flag) {
        refused(host.namespace().run(Host.WEAVED, flag), flag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no-such-command", "status nothing", "connect", "forget"})
    void shouldRefuseABadCommandInOneLine(String arguments) {
        NetworkNamespace.Result result = host.weaveProcess(arguments.split(" "));
        assertTrue(result.exit() != 0, arguments);
        assertEquals(1, result.stderr().strip().lines().count(), result.stderr());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "connections",
                "peers",
                "targets",
                "dns",
                "ipam",
                "dataplane",
                "versions"
            })
    void shouldShowStatusWithoutAJvmAsWithOne(String page) {
        List<String> status = page.isEmpty() ? List.of("status") : List.of("status", page);
        List<String> quick =
                new ArrayList<>(List.of("env", "WEAVED_JAVA_HOME=/nowhere", Host.WEAVE));
        quick.addAll(status);
        List<String> whole = new ArrayList<>(List.of(Host.WEAVE, "--http-addr=127.0.0.1:6784"));
        whole.addAll(status);
        // Numbers of frames and times change between the two.
        assertEquals(
                host.run(whole).orFail().replaceAll("[0-9]+", "0"),
                host.run(quick).orFail().replaceAll("[0-9]+", "0"));
    }

    @Test
    void shouldSayHowToUseIt() {
        String weaved = Host.WEAVED;
        assertTrue(host.namespace().run(weaved, "--help").orFail().contains("--peers"));
        assertTrue(host.namespace().run(weaved, "--version").orFail().contains("."));
        assertTrue(host.weaveProcess("--help").orFail().contains("status"));
        assertTrue(host.weaveProcess("version").orFail().contains("weave"));
        assertTrue(
                host.namespace()
                        .run(weaved, "--print-peer-name", "--name=" + host.peerName())
                        .orFail()
                        .contains(host.peerName()));
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /connect, peer=nobody:a:b, 400",
        "POST, /connect, peer=, 400",
        "GET, /nothing, '', 404",
        "DELETE, /status, '', 405"
    })
    void shouldRefuseABadRequest(String method, String path, String form, int code) {
        HttpAnswer answer = host.http(method, path, form == null ? "" : form);
        assertEquals(code, answer.code(), answer.body());
        assertEquals(1, answer.body().strip().lines().count(), answer.body());
    }

    private static void refused(NetworkNamespace.Result result, String what) {
        assertEquals(2, result.exit(), what + ": " + result.stdout() + result.stderr());
        assertEquals(1, result.stderr().strip().lines().count(), result.stderr());
        assertEquals("", result.stdout());
    }
}
