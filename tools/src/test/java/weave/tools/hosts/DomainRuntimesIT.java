package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.domains.DnsMessages.A;
import static weave.tools.hosts.DomainLab.assertBlocked;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.domains.DomainClient;

/** Rules with domain names for real containers, with the resolvers that their runtimes set. */
@Privileged
class DomainRuntimesIT {
    private static final String POLICY = DomainLab.allowing("*.wild.test");

    @RegisterExtension final Lab lab = new Lab();

    @Tag("netavark")
    @Test
    void shouldAllowTheFirstPacketWhenPodmanUsesOurDnsServer() throws Exception {
        connectFromPodman("bridges", 50);
    }

    @Soak
    @Tag("netavark")
    @ParameterizedTest
    @ValueSource(strings = {"bridges", "0.0.0.0:53"})
    void shouldAllowEveryFirstPacketWhenPodmanConnectsTenThousandTimes(String listen)
            throws Exception {
        connectFromPodman(listen, 10_000);
    }

    /** The network has a subnet of its own, so its gateway appears with its first container. */
    private void connectFromPodman(String listen, int connections) throws Exception {
        Host host = lab.host("one").keepMounts();
        NetavarkPodman podman = new NetavarkPodman(host);
        podman.setUp().orFail();
        try (DomainLab site = new DomainLab(lab, host)) {
            site.upstream.changeEverySecond("now.wild.test").changeEveryQuery("new.wild.test");
            site.upstream.set("other.test", 60, "203.0.113.11");
            site.upstream.set("first.wild.test", 60, "203.0.113.12");
            site.start(POLICY, "--dns-listen-address=" + listen);
            host.weave("hide", DomainLab.GATEWAY + "/12").orFail();
            podman.run("network create -d weave --subnet=10.40.9.0/24 blue").orFail();
            podman.runToEnd("--network=blue", "nc -w 30 first.wild.test 443").orFail();
            podman.serve("--name=web --network=blue").orFail();
            String resolver = nameserver(podman.exec("web", "cat /etc/resolv.conf").orFail());
            try (NetworkNamespace inside =
                    enter(podman.run("inspect -f {{.State.Pid}} web").orFail())) {
                DomainClient client = new DomainClient(inside, resolver);
                for (String name : List.of("now.wild.test", "new.wild.test")) {
                    var outcome = client.resolveAndConnect(name, count -> count < connections);
                    System.out.println(name + ": " + outcome);
                    assertEquals(0, outcome.retransmissions());
                }
                assertEquals(1, client.resolve("other.test", A).size());
                assertBlocked(client, "203.0.113.11");
                assertBlocked(client, "203.0.113.12");
            }
            assertTrue(site.findings("default/web").matches("(DomainAddressesEvicted.*)?"));
        } finally {
            podman.removeAll();
        }
    }

    private static String nameserver(String resolvConf) {
        return resolvConf.replaceFirst("(?s).*?nameserver (\\S+).*", "$1");
    }

    private static NetworkNamespace enter(String pid) {
        return NetworkNamespace.attach("inside", Path.of("/proc", pid.strip(), "ns/net"));
    }

    @Soak
    @Tag(Sid.TAG)
    @Tag(Sid.ONLY)
    @Test
    void shouldReportDockerContainersWhenTheyLeaveByAnotherBridge() throws Exception {
        Host host = lab.host("one").keepMounts();
        try (DomainLab site = new DomainLab(lab, host);
                Docker docker = Docker.newest(host)) {
            site.upstream.set("a.wild.test", 60, "203.0.113.10");
            site.start(POLICY, "--plugin", "--docker-api=" + docker.endpoint());
            Await.until(
                    "the network weave exists",
                    Host.SOON,
                    () -> docker.docker("network", "inspect", "weave").exit() == 0);
            docker.sleeper("plugged", "--network=weave", "--dns=172.17.0.1");
            docker.sleeper("attached", "--network=bridge", "--dns=172.17.0.1");
            host.weave("attach", "attached").orFail();
            docker.sleeper("alone", "--network=none", "--dns=" + DomainLab.GATEWAY);
            host.weave("attach", "alone").orFail();

            site.awaitFinding("default/plugged", "its IPv4 default route is on eth");
            site.awaitFinding("default/attached", "its IPv4 default route is on eth0");
            site.awaitFinding("default/attached", "resolver 172.17.0.1 is reached through eth0");
            assertEquals("", site.findings("default/alone"));

            String pid = docker.docker("inspect", "-f", "{{.State.Pid}}", "alone").orFail();
            try (NetworkNamespace inside = enter(pid)) {
                inside.ip("route add default via " + DomainLab.GATEWAY);
                docker.exec("alone", "nc", "-w", "30", "a.wild.test", "443").orFail();
            }
            pid = docker.docker("inspect", "-f", "{{.State.Pid}}", "attached").orFail();
            try (NetworkNamespace inside = enter(pid)) {
                inside.ip("route replace default via " + DomainLab.GATEWAY);
                inside.ip("route add 172.17.0.1 via " + DomainLab.GATEWAY);
                site.awaitNoFinding("default/attached");
            }
        }
    }
}
