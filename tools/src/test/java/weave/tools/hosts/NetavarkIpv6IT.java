package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** Podman and netavark on a host with an IPv6 prefix. */
@Privileged
@Tag("netavark")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NetavarkIpv6IT {
    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private Host outside;
    private NetavarkPodman podman;

    @BeforeAll
    void start() throws IOException {
        host = lab.host("one", Lab.Stack.DUAL).keepMounts();
        outside = lab.host("outside", Lab.Stack.DUAL);
        lab.cable(host, outside);
        podman = new NetavarkPodman(host);
        podman.setUp().orFail();
        host.start("--ipv6-prefix=fd48::/64");
    }

    @AfterEach
    void removeContainers() {
        podman.removeAll();
    }

    @Test
    void shouldPublishPortsInBothFamiliesWhenAContainerIsDualStack() {
        podman.serve("--name=web --network=weave:ip=10.32.7.7 -p 8081:8000").orFail();

        assertTrue(host.weave("ps", "web").orFail().contains("10.32.7.7/12 fd48::a20:707/108"));
        for (String address : List.of(host.address(), host.ipv6Address())) {
            Await.until(
                    "the port is open at " + address,
                    Host.SOON,
                    () ->
                            outside.namespace()
                                            .run(
                                                    "timeout",
                                                    "5",
                                                    "bash",
                                                    "-c",
                                                    ": </dev/tcp/$0/8081",
                                                    address)
                                            .exit()
                                    == 0);
        }
    }

    @Test
    void shouldResolveAndMasqueradeWhenANetworkHasOnlyAnIpv6Subnet() {
        podman.run("network create -d weave --ipv6 --subnet=fd48::a28:900/120 six").orFail();
        podman.serve("--name=db --network=six").orFail();

        String link = podman.exec("db", "ip addr show eth0").orFail();
        assertTrue(link.contains("inet6 fd48::a28:9") && !link.contains("inet "), link);
        for (String target : List.of("db.weave.local", outside.ipv6Address())) {
            Await.until(
                    target + " responds",
                    Host.SOON,
                    () -> podman.exec("db", "ping -c1 -W2 " + target).exit() == 0);
        }
    }
}
