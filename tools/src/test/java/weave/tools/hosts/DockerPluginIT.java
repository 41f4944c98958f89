package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.testkit.Vectors;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;

/** The drivers of Docker's networks, as dockerd asks them. */
@Privileged
class DockerPluginIT {

    private static final String WEAVE = "--network=weave";

    /** So that Docker does not wait for programs that do not mind being asked to end. */
    private static final String QUICK = "--stop-signal=KILL";

    @RegisterExtension final Lab lab = new Lab();

    private static BareHttp.Reply ask(Path socket, String path, String body) throws Exception {
        return new BareHttp(new HttpAddress.Unix(socket), Duration.ofSeconds(30))
                .exchange("POST", path, "application/json", body.getBytes(StandardCharsets.UTF_8));
    }

    /** Addresses and MACs are whoever's turn it is; what JSON lacks is said in other words. */
    private static String comparable(String answer) {
        return answer.replaceAll("\"Address\":\"10.32.0.[0-9]+/16\"", "\"Address\":\"…\"")
                .replaceAll("\"MacAddress\":\"[0-9a-f:]{17}\"", "\"MacAddress\":\"…\"")
                .replaceAll("(?s)(Unable to decode JSON payload: ).*", "$1");
    }

    @Test
    void shouldAnswerDockerAsWeaveNetDoes() throws Exception {
        Host host = lab.host("one");
        Path mesh = host.folder().resolve("plugins/weavemesh.sock");
        Path swarm = host.folder().resolve("plugins/weave.sock");
        host.start(
                "--plugin-v2",
                "--docker-api=",
                "--ipalloc-range=10.32.0.0/16",
                "--plugin-mesh-socket=" + mesh,
                "--plugin-socket=" + swarm);
        String status = host.weave("status").orFail();
        assertTrue(status.contains("\n        Service: plugin (v2)\n"), status);
        JsonNode cases = Vectors.document("docker_api").path("Cases");
        assertTrue(cases.size() > 30);
        for (JsonNode one : cases) {
            boolean isGlobal = one.path("socket").asText().startsWith("global");
            String path = one.path("path").asText();
            String request = one.path("request").asText();
            BareHttp.Reply answer = ask(isGlobal ? swarm : mesh, path, request);
            String asked = path + " " + request;
            if (path.equals("/NetworkDriver.DiscoverNew")) {
                // Weave Net has dockerd complain in its log.
                assertEquals("{}\n", answer.body());
                continue;
            }
            assertEquals(one.path("status").asInt(), answer.status(), asked + answer.body());
            assertEquals(
                    comparable(one.path("response").asText()), comparable(answer.body()), asked);
        }
    }

    @Soak
    @Test
    void shouldDetachANetworksContainersWhenTheHostIsReset() throws Exception {
        Host host = lab.host("one").keepMounts();
        try (Docker docker = Docker.installed(host)) {
            host.start("--plugin", "--docker-api=" + docker.endpoint());
            awaitNetwork(docker);
            String id = docker.sleeper("web", WEAVE, QUICK);

            host.weave("reset").orFail();

            String links = docker.docker("exec", id, "busybox", "ip", "link").orFail();
            assertFalse(links.contains("ethwe"), links);
            // Docker would wait a minute for the driver to stop the container.
            host.start("--plugin", "--docker-api=" + docker.endpoint());
            docker.docker("rm", "-f", id).orFail();
        }
    }

    private static String addressOf(Docker docker, String container, String network) {
        return docker.docker(
                        "inspect",
                        "-f",
                        "{{.NetworkSettings.Networks." + network + ".IPAddress}}",
                        container)
                .orFail()
                .strip();
    }

    private static void awaitNetwork(Docker docker) {
        Await.until(
                "the network is there",
                Host.SOON,
                () -> docker.docker("network", "inspect", "weave").exit() == 0);
    }

    private static void awaitName(Host host, String name, String address) {
        Await.until(
                () -> name + " is " + address + ": " + host.weave("status", "dns").stdout(),
                Host.SOON,
                () -> host.weave("dns-lookup", name).stdout().contains(address + "\n"));
    }

    /** With the DNS server on all addresses, as the package configures it. */
    private static void assertFoundWithDnsArgs(Host host, Docker docker, String name) {
        List<String> run = new ArrayList<>(List.of("run", "--rm", WEAVE));
        run.addAll(List.of(host.weave("dns-args").orFail().strip().split(" ")));
        run.addAll(List.of(Docker.IMAGE, "busybox", "ping", "-c1", "-w60", name));
        docker.docker(run.toArray(String[]::new)).orFail();
    }

    /** The subnet has two addresses besides the reserved ones, wherever they are allocated. */
    private static void assertReservedOnBothHosts(Docker first, Docker second) {
        String create =
                "network create --driver=weavemesh --ipam-driver=weavemesh --subnet=10.33.4.0/29"
                        + " --gateway=10.33.4.1 --aux-address=a=10.33.4.2"
                        + " --aux-address=b=10.33.4.3 --aux-address=c=10.33.4.5 ";
        first.docker((create + "gate").split(" ")).orFail();
        second.docker((create + "gate").split(" ")).orFail();
        second.docker((create + "twin").split(" ")).orFail();
        second.docker("network", "rm", "twin").orFail();
        first.docker("network", "rm", "gate").orFail();
        first.docker(create.replaceFirst(" --gateway.*", " plain").split(" ")).orFail();
        for (String reserved : List.of("--ip=10.33.4.1", "--ip=10.33.4.2")) {
            String error = refusal(first, "run", "--rm", "--network=plain", reserved, "busy", "sh");
            assertTrue(error.contains("is reserved by a Docker network on"), error);
        }
        first.sleeper("near", "--network=plain", QUICK);
        second.sleeper("far", "--network=gate", QUICK);
        assertEquals(
                Set.of("10.33.4.4", "10.33.4.6"),
                Set.of(addressOf(first, "near", "plain"), addressOf(second, "far", "gate")));
        second.docker("rm", "-f", "far").orFail();
        second.docker("network", "rm", "gate").orFail();
        String[] free = {"run", "--rm", "--network=plain", "--ip=10.33.4.1", "busy", "sh"};
        Await.until("the gateway is free", Host.SOON, () -> first.docker(free).exit() == 0);
    }

    private static boolean reaches(Docker docker, String from, String to) {
        return docker.exec(from, "ping", "-c", "1", "-W", "1", to).exit() == 0;
    }

    private Host host(String name) {
        return lab.host(name).keepMounts();
    }

    /** Docker is there before the daemon, and after it. */
    @Test
    void shouldConnectContainersOfTwoHostsWhenTheyHaveNamesAndWhoeverStartsAnew() throws Exception {
        Host one = host("one");
        Host two = host("two");
        lab.cable(one, two);
        try (Docker first = Docker.installed(one)) {
            one.start("--plugin", "--docker-api=" + first.endpoint());
            two.start(
                    "--plugin", "--docker-api=unix:///run/docker.sock", "--peers=" + one.address());
            one.awaitConnectedTo(two);
            try (Docker second = Docker.installed(two)) {
                awaitNetwork(first);
                awaitNetwork(second);
                first.sleeper("web", WEAVE, QUICK, "--network-alias=shop");
                second.sleeper("db", WEAVE, QUICK, "--hostname=db1.weave.local");
                String web = addressOf(first, "web", "weave");
                String db = addressOf(second, "db", "weave");
                Await.until("they are connected", Host.SOON, () -> reaches(first, "web", db));
                for (String name : new String[] {"web", "shop"}) {
                    awaitName(two, name, web);
                }
                awaitName(one, "db", db);
                awaitName(one, "db1", db);
                assertFoundWithDnsArgs(one, first, "db");
                assertReservedOnBothHosts(first, second);

                one.kill();
                one.start(
                        "--plugin", "--docker-api=" + first.endpoint(), "--peers=" + two.address());
                one.awaitConnectedTo(two);
                Await.until("they are still there", Host.SOON, () -> reaches(second, "db", web));
                awaitName(two, "shop", web);
                assertTrue(one.weave("ps", "web").orFail().contains(web));

                second.stop();
                second.start();
                second.docker("start", "db").orFail();
                String again = addressOf(second, "db", "weave");
                Await.until("it is back", Host.SOON, () -> reaches(first, "web", again));
                first.docker("rm", "-f", "web").orFail();
                Await.until(
                        "its name is gone",
                        Host.SOON,
                        () -> two.weave("dns-lookup", "shop").stdout().isEmpty());
            }
        }
    }

    @Test
    void shouldGiveWhatIsAskedForAndRefuseTheRestInALine() throws Exception {
        Host host = host("one");
        try (Docker docker = Docker.installed(host)) {
            host.start(
                    "--plugin",
                    "--docker-api=" + docker.endpoint(),
                    "--ipalloc-default-subnet=10.32.0.0/16");
            awaitNetwork(docker);
            String status = host.weave("status").orFail();
            assertTrue(
                    status.contains("\n        Service: plugin (legacy)\n     DriverName: weave\n"),
                    status);
            docker.sleeper("fixed", WEAVE, QUICK, "--ip=10.32.9.9");
            assertEquals("10.32.9.9", addressOf(docker, "fixed", "weave"));
            assertTrue(
                    refusal(docker, "run", "--rm", WEAVE, QUICK, "--ip=10.32.9.9", "busy", "sh")
                            .contains("10.32.9.9 is in use"));
            assertTrue(
                    refusal(docker, "run", "--rm", WEAVE, "--ip=10.32.255.255", "busy", "sh")
                            .contains("broadcast"));
            assertTrue(
                    refusal(
                                    docker,
                                    "network",
                                    "create",
                                    "-d",
                                    "weavemesh",
                                    "--ipv6",
                                    "--subnet=fd00::/64",
                                    "--ipam-driver=weavemesh",
                                    "six")
                            .contains("IPv6"));
            docker.docker(
                            "network",
                            "create",
                            "--driver=weavemesh",
                            "--ipam-driver=weavemesh",
                            "--subnet=10.33.1.0/24",
                            "--opt=works.weave.multicast=true",
                            "apart")
                    .orFail();
            docker.docker("network", "connect", "apart", "fixed").orFail();
            assertEquals("10.33.1.1", addressOf(docker, "fixed", "apart"));
            // One route for multicast is all that a container can have.
            String routes = docker.exec("fixed", "ip", "route").orFail();
            assertTrue(routes.contains("224.0.0.0/4 dev ethwe0"), routes);
            awaitName(host, "fixed", "10.33.1.1");
            docker.docker("network", "disconnect", "apart", "fixed").orFail();
            Await.until(
                    "its name is of one address again",
                    Host.SOON,
                    () -> !host.weave("dns-lookup", "fixed").stdout().contains("10.33.1.1"));

            docker.docker(
                            "network",
                            "create",
                            "--driver=weavemesh",
                            "--ipam-driver=weavemesh",
                            "--subnet=10.99.0.0/16",
                            "far")
                    .orFail();
            assertTrue(
                    refusal(docker, "run", "--rm", "--network=far", "busy", "sh")
                            .contains("use a subnet of 10.32.0.0/12"));

            // Before its program runs, a container has no namespace to look at.
            docker.docker("create", "--name=both", WEAVE, QUICK, "busy", "sleep", "600").orFail();
            docker.docker("network", "connect", "apart", "both").orFail();
            docker.docker("start", "both").orFail();
            docker.docker("rm", "-f", "both").orFail();

            host.weave("expose").orFail();
            String overlap =
                    refusal(
                            docker,
                            "network",
                            "create",
                            "-d",
                            "weavemesh",
                            "--ipam-driver=weavemesh",
                            "again");
            assertTrue(overlap.contains("--subnet=10.32.0.0/16"), overlap);
            docker.docker("rm", "-f", "fixed").orFail();
            host.weave("stop").orFail();
            assertTrue(docker.docker("network", "inspect", "weave").exit() != 0);
        }
    }

    private static String refusal(Docker docker, String... command) {
        NetworkNamespace.Result result = docker.docker(command);
        assertTrue(result.exit() != 0, result.toString());
        return result.stderr();
    }
}
