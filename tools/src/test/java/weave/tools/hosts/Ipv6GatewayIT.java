package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** An exposed host between a container and a router that has a route to the containers' prefix. */
@Privileged
class Ipv6GatewayIT {
    private static final int PORT = 80;

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host host;
    private Host router;

    @BeforeEach
    void connect() {
        host = lab.host("host", Lab.Stack.IPV6);
        router = lab.host("router", Lab.Stack.IPV6);
        lab.cable(host, router);
        router.namespace().ip("route add default via " + host.address());
        Internet.shell(host.namespace(), "sysctl -qw net.ipv4.ip_forward=1");
    }

    @Test
    void shouldRouteWhenThePrefixIsGlobal() throws Exception {
        host.start("--ipv6-prefix=2001:db8:48::/64");

        assertEquals(InetAddress.ofLiteral("2001:db8:48::a20:7"), sourceSeen("2001:db8:48::"));
    }

    @Soak
    @ParameterizedTest
    @CsvSource({
        "2001:db8:48::, --ipv6-masquerade=true, fd99:1::1",
        "fd48::, --ipv6-masquerade=false, fd48::a20:7",
        "fd48::, --ipv6-only, fd99:1::1"
    })
    void shouldMasqueradeAsConfiguredWhenAFlagIsGiven(String prefix, String flag, String source)
            throws Exception {
        host.start("--ipv6-prefix=" + prefix + "/64", flag);

        assertEquals(InetAddress.ofLiteral(source), sourceSeen(prefix));
    }

    @Test
    void shouldReportThatForwardingIsOffWhenSysctlsAreReadOnly() {
        String readOnly = "mount --bind -o ro /proc/sys /proc/sys && exec \"$@\"";
        host.by("sh", "-c", readOnly, "sh", Host.WEAVED);
        host.start("--ipv6-prefix=fd48::/64");
        assertFalse(isReported());

        host.weave("expose").orFail();
        Await.until("the finding", Host.SOON, this::isReported);

        Internet.shell(host.namespace(), "sysctl -qw net.ipv6.conf.all.forwarding=1");
        Await.until("the finding ends", Host.SOON, () -> !isReported());
    }

    private boolean isReported() {
        return host.get("/report").contains("Ipv6ForwardingOff");
    }

    /** The address from which the router sees a container connect. */
    private InetAddress sourceSeen(String prefix) throws Exception {
        Box box = new Box(lab, "box");
        host.weave("expose", "10.32.0.1/12").orFail();
        host.weave("attach", "10.32.0.7/12", box.name()).orFail();
        box.namespace().ip("route add default via " + prefix + "a20:1");
        box.awaitReaches(router.address());
        try (ServerSocket server = router.namespace().call(() -> new ServerSocket(PORT));
                SocketChannel client = box.namespace().call(SocketChannel::open)) {
            client.connect(new InetSocketAddress(InetAddress.ofLiteral(router.address()), PORT));
            try (Socket accepted = server.accept()) {
                return accepted.getInetAddress();
            }
        }
    }
}
