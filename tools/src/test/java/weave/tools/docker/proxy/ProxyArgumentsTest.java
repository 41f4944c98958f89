package weave.tools.docker.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.support.http.HttpAddress;

class ProxyArgumentsTest {
    @Test
    void shouldBeOffUnlessAskedFor() {
        assertEquals(Optional.empty(), proxy("-H", "tcp://10.0.0.1"));
        assertEquals(Optional.empty(), proxy("--proxy=false"));
    }

    @Test
    void shouldListenWhereDockersClientsLook() {
        assertEquals(List.of("/var/run/weave/weave.sock"), addresses("--proxy"));
        assertEquals(
                List.of("/a.sock", "/b.sock", "10.0.0.1:12375", "127.0.0.1:12375", "0.0.0.0:9999"),
                addresses(
                        "--proxy",
                        "-H=unix:///a.sock",
                        "-H=/b.sock",
                        "-H",
                        "tcp://10.0.0.1",
                        "-H=tcp://",
                        "-H=tcp://:9999"));
        assertEquals(List.of("[::1]:12375"), addresses("--proxy", "-H=tcp://[::1]"));
    }

    @Test
    void shouldListenWhereDockerWasAskedIfThatIsHere() {
        Map<String, String> expected =
                Map.of(
                        "tcp://127.0.0.1:2375", "127.0.0.1:12375",
                        "tcp://localhost", "127.0.0.1:12375",
                        "tcp://192.0.2.1:2375", "/var/run/weave/weave.sock",
                        "tcp://a:b:c", "/var/run/weave/weave.sock",
                        "unix:///a", "/var/run/weave/weave.sock");
        expected.forEach((docker, proxy) ->
                assertEquals(
                        proxy,
                        proxy(new Environment(Map.of("DOCKER_HOST", docker), ""), "--proxy")
                                .orElseThrow()
                                .addresses()
                                .getFirst()
                                .toString()));
    }

    @Test
    void shouldReadWhatContainersGet() {
        ProxySettings byDefault = proxy("--proxy").orElseThrow();
        assertTrue(byDefault.attachesByDefault() && byDefault.rewritesHosts());
        assertTrue(byDefault.hasMulticastRoute() && byDefault.usesDns());
        assertFalse(byDefault.rewritesInspect());
        assertTrue(byDefault.tls().isDetected());
        assertEquals("web", renamed(byDefault, "web"));
        ProxySettings other =
                proxy(
                                "--proxy",
                                "--hostname-match=^aws-[0-9]+-(.*)$",
                                "--hostname-replacement=my-${1}-$1")
                        .orElseThrow();
        assertEquals("my-app-app", renamed(other, "aws-12-app"));
    }

    @Test
    void shouldTakeCertificatesWithTlsOnly() {
        ProxySettings.Tls tls =
                proxy("--proxy", "--tlsverify", "--tlscacert=a", "--tlscert=b", "--tlskey=c")
                        .orElseThrow()
                        .tls();
        assertEquals(
                new ProxySettings.Tls(false, true, true, Path.of("a"), Path.of("b"), Path.of("c")),
                tls);
        assertFalse(proxy("--proxy", "--no-detect-tls").orElseThrow().tls().isDetected());
    }

    @Test
    void shouldRefuseWhatCannotBe() {
        refused("-H", "-H=ftp://a:1");
        refused("-H", "-H=tcp://127.0.0.1:99999");
        refused("--hostname-match", "--hostname-match=(");
        refused("--hostname-replacement", "--hostname-replacement=$2");
        refused("--tlscert", "--tls");
        refused("--tlscacert", "--tlsverify", "--tlscert=b", "--tlskey=c");
        refused("--tlskey", "--tlskey=c");
    }

    private static void refused(String flag, String... arguments) {
        String[] all = new String[arguments.length + 1];
        all[0] = "--proxy";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        UsageException refusal = assertThrows(UsageException.class, () -> proxy(all));
        assertTrue(refusal.getMessage().contains(flag), refusal.getMessage());
        assertEquals(1, refusal.getMessage().lines().count());
    }

    private static String renamed(ProxySettings settings, String name) {
        return settings.hostnameRewrite().apply(name);
    }

    private static List<String> addresses(String... arguments) {
        return proxy(arguments).orElseThrow().addresses().stream()
                .map(HttpAddress::toString)
                .toList();
    }

    private static Optional<ProxySettings> proxy(String... arguments) {
        return proxy(new Environment(Map.of(), ""), arguments);
    }

    private static Optional<ProxySettings> proxy(Environment environment, String... arguments) {
        ProxyOptions options = new ProxyOptions();
        new CommandLine(new Holder(options)).parseArgs(arguments);
        return options.settings(/* node= */ null, environment);
    }

    @CommandLine.Command
    private record Holder(@CommandLine.Mixin ProxyOptions options) {}
}
