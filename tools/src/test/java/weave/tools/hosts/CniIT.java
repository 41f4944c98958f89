package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Containers of two hosts that are plugged in by the plugins, as runtimes call them. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CniIT {
    private static final int PORT = 8080;
    private static final RateLimit LIMIT = new RateLimit(1_000_000, 100_000);
    private static final int CHUNKS = 50;

    /** Fits the socket's send buffer, so that one thread can write and read. */
    private static final int CHUNK_BYTES = 8_000;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private CniRuntime runtime;
    private CniRuntime remote;

    @BeforeAll
    void startHosts() {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start("--peers=" + one.address());
        one.awaitConnectedTo(two);
        runtime = new CniRuntime(one);
        remote = new CniRuntime(two);
    }

    @Test
    void shouldWarnWhenTheConfigurationHasAnUnknownKey() {
        Box pod = new Box(lab, "typo");
        String configuration = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"mut\":1300}";
        runtime.call("weave-net", "ADD", pod, configuration).orFail();
        runtime.delete(pod).orFail();
        one.awaitLog("WARN.*unknown key \"mut\"", Host.SOON);
    }

    @Test
    void shouldJoinPodsOfTwoHosts() {
        Box left = new Box(lab, "left");
        Box right = new Box(lab, "right");
        String address =
                CniRuntime.address(
                        runtime.add(left, "CNI_ARGS=K8S_POD_NAME=web-1;K8S_POD_NAMESPACE=a"));
        remote.add(right).orFail();
        right.awaitReaches(address);
        // The host is the way to everywhere else.
        left.awaitReaches(one.address());

        String listed = one.weave("ps", "a/web-1").orFail();
        assertTrue(listed.matches("a/web-1 [0-9a-f:]{17} " + address + "/12\n"), listed);
        // The switch learns whose a MAC is from what it sends.
        Await.until(
                () ->
                        "the report tells of MACs: "
                                + one.get("/report?format={{json .Router.MACs}}"),
                Host.SOON,
                () -> one.get("/report").contains("\"Container\": \"a/web-1\""));
        String attached = one.weave("report", "-f", "{{.Host.Attached}}").orFail();
        assertTrue(attached.contains("a/web-1"), attached);
        assertTrue(one.weave("trace", "a/web-1", "two").orFail().contains("(two)"));
        assertEquals(address + "/12", one.get("/ip/" + left.name()));
        assertEquals("", one.get("/ip/" + left.name().substring(0, left.name().length() - 1)));
        runtime.delete(left).orFail();
        assertFalse(left.namespace().ip("link").contains("eth0"));
        assertFalse(one.get("/ip").contains(address), one.get("/ip"));
        assertEquals("", runtime.delete(left).orFail());
    }

    /** The key under which the address is, and what else the result of this version has. */
    @ParameterizedTest
    @CsvSource({
        "0.1.0, /ip4/ip, /ip4/gateway, /interfaces",
        "0.2.0, /ip4/ip, /ip4/routes/0/gw, /ips",
        "0.3.0, /ips/0/address, /ips/0/version, /ip4",
        "0.3.1, /ips/0/address, /interfaces/1/sandbox, /ip4",
        "0.4.0, /ips/0/address, /ips/0/version, /interfaces/0/sandbox",
        "1.0.0, /ips/0/address, /routes/0/gw, /ips/0/version",
        "1.1.0, /ips/0/address, /interfaces/1/mtu, /ips/0/version"
    })
    void shouldAnswerInTheVersionThatIsAsked(
            String version, String address, String present, String absent) {
        Box pod = new Box(lab, "pod");
        String configuration = "{\"cniVersion\":\"" + version + "\",\"name\":\"weave\"}";
        NetworkNamespace.Result added = runtime.call("weave-net", "ADD", pod, configuration);
        JsonNode result = CniRuntime.json(added);
        assertEquals(version, result.path("cniVersion").asText(), added.toString());
        String own = pod.namespace().ip("addr show eth0");
        assertTrue(own.contains("inet " + result.at(address).asText() + " "), own + added);
        assertFalse(result.at(present).isMissingNode(), added.toString());
        assertTrue(result.at(absent).isMissingNode(), added.toString());
        runtime.call("weave-net", "CHECK", pod, configuration).orFail();
        runtime.delete(pod).orFail();
        JsonNode missing = CniRuntime.json(runtime.call("weave-net", "CHECK", pod, configuration));
        assertEquals(101, missing.path("code").asInt());
    }

    @Test
    void shouldWorkOnArmProcessors() {
        Box pod = new Box(lab, "pod");
        Path plugin = Host.DIST.resolve("libexec/aarch64/weave-cni");
        String added =
                one.run(
                                List.of(
                                        "sh",
                                        "-c",
                                        "echo '{}' | CNI_COMMAND=ADD CNI_IFNAME=eth0"
                                                + " CNI_CONTAINERID=$2 CNI_NETNS=/run/netns/$2"
                                                + " qemu-aarch64-static $1",
                                        "sh",
                                        plugin.toString(),
                                        pod.name()))
                        .orFail();
        assertTrue(added.contains("\"ip4\":{\"ip\":\""), added);
        runtime.call("weave-net", "CHECK", pod, "{}").orFail();
        runtime.delete(pod).orFail();
    }

    @Test
    void shouldGiveWhatIsConfigured() {
        Box pod = new Box(lab, "pod");
        String configuration =
                """
                {"cniVersion":"0.3.1","name":"weave","mtu":1300,"hairpinMode":false,
                 "ipam":{"subnet":"10.40.9.0/24","gateway":"10.40.9.1",
                         "routes":[{"dst":"10.99.0.0/16"},{"dst":"0.0.0.0/0","gw":"10.40.9.2"}]},
                 "dns":{"nameservers":["1.1.1.1"]},
                 "runtimeConfig":{"io.kubernetes.cri.pod-annotations":
                         {"weaved.org/address":"10.40.9.77"}}}
                """;
        JsonNode result = CniRuntime.json(runtime.call("weave-net", "ADD", pod, configuration));
        assertEquals("10.40.9.77/24", result.at("/ips/0/address").asText(), result.toString());
        assertEquals("1.1.1.1", result.at("/dns/nameservers/0").asText());
        String link = pod.namespace().ip("addr show eth0");
        assertTrue(link.contains("mtu 1300") && link.contains("10.40.9.77/24"), link);
        String routes = pod.namespace().ip("route");
        assertTrue(routes.contains("default via 10.40.9.2 dev eth0"), routes);
        assertTrue(routes.contains("10.99.0.0/16 via 10.40.9.1 dev eth0"), routes);
        String check = configuration.replaceFirst("\\{", "{\"prevResult\":" + result + ",");
        check = check.replace("0.3.1", "0.4.0");
        runtime.call("weave-net", "CHECK", pod, check).orFail();
        pod.namespace().ip("route change 10.99.0.0/16 via 10.40.9.3");
        String said = runtime.call("weave-net", "CHECK", pod, check).stdout();
        assertTrue(said.contains("it has no route 10.99.0.0/16 via 10.40.9.1"), said);
        String port = result.at("/interfaces/0/name").asText();
        assertTrue(one.namespace().ip("-d link show " + port).contains("hairpin off"));
        runtime.delete(pod).orFail();
    }

    @Test
    void shouldLendAddressesToOtherPlugins() {
        Box pod = new Box(lab, "pod");
        NetworkNamespace.Result lent =
                runtime.call("weave-ipam", "ADD", pod, CniRuntime.CONFIGURATION);
        JsonNode result = CniRuntime.json(lent);
        assertTrue(result.at("/interfaces").isMissingNode(), lent.toString());
        String address = result.at("/ips/0/address").asText();
        assertEquals(address, one.get("/ip/" + pod.name()));
        assertFalse(pod.namespace().ip("link").contains("eth0"));
        runtime.call("weave-ipam", "CHECK", pod, CniRuntime.CONFIGURATION).orFail();
        runtime.call("weave-ipam", "DEL", pod, CniRuntime.CONFIGURATION).orFail();
        assertFalse(one.get("/ip").contains(address));
    }

    @ParameterizedTest
    @ValueSource(strings = {"weave-net", "weave-ipam"})
    void shouldAnswerWhatIsAskedOfNoContainer(String plugin) {
        Box pod = new Box(lab, "pod");
        String configuration = "{\"cniVersion\":\"1.1.0\",\"name\":\"weave\"}";
        assertEquals("", runtime.call(plugin, "STATUS", pod, configuration).orFail());
        assertEquals("", runtime.call(plugin, "GC", pod, configuration).orFail());
        JsonNode versions = CniRuntime.json(runtime.call(plugin, "VERSION", pod, ""));
        assertEquals(7, versions.path("supportedVersions").size());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ADD | CNI_IFNAME=a/b | {} | 4 | CNI_IFNAME is \"a/b\": want 1 to 15 characters",
                "ADD | CNI_CONTAINERID= | {} | 4 | CNI_CONTAINERID is \"\": want a letter or digit",
                "ADD | CNI_NETNS= | {} | 4 | CNI_NETNS is \"\": want the absolute path",
                "ADD | CNI_NETNS=/proc/1/ns/mnt | {} | 4 | CNI_NETNS is \"/proc/1/ns/mnt\": ",
                "SUB | A=b | {} | 4 | CNI_COMMAND is \"SUB\": want ADD, DEL, CHECK",
                "ADD | A=b | [ | 6 | the configuration on stdin: malformed JSON at line 1",
                "ADD | A=b | [] | 6 | the configuration on stdin is not a JSON object",
                "ADD | A=b | {\"cniVersion\":\"9\"} | 1 | incompatible CNI versions: cniVersion is",
                "ADD | A=b | {\"mtu\":7} | 7 | mtu is \"7\": want 68 to 65535",
                "ADD | A=b | {\"mtu\":\"x\"} | 7 | mtu is \"x\": want 68 to 65535",
                "ADD | A=b | {\"hairpinMode\":1} | 7 | hairpinMode is \"1\": want true or false",
                "ADD | A=b | {\"isGateway\":true} | 7 | isGateway: want false",
                "ADD | A=b | {\"ipam\":{\"type\":\"../static\"}} | 7 | want the file name of",
                "ADD | A=b | {\"ipam\":{\"type\":\"weave-net\"}} | 7 | want the file name of",
                "ADD | A=b | {\"ipam\":{\"type\":\"none\"}} | 7 | plugin none is not installed",
                "ADD | A=b | {\"ipam\":{\"subnet\":\"10.40.9.1/24\"}} | 7 | want a subnet, which"
                        + " is",
                "ADD | A=b | {\"ipam\":{\"ips\":[\"x\"]}} | 7 | want an address like 10.40.0.7/16",
                "ADD | A=b | {\"ipam\":{\"routes\":[{\"dst\":\"x\"}]}} | 7 | ipam.routes.dst is"
                        + " \"x\"",
            })
    void shouldSayWhatIsAccepted(
            String command, String variable, String configuration, int code, String message) {
        Box pod = new Box(lab, "pod");
        NetworkNamespace.Result refused =
                runtime.call("weave-net", command, pod, configuration, variable);
        assertEquals(1, refused.exit(), refused.toString());
        assertEquals(code, CniRuntime.json(refused).path("code").asInt(), refused.toString());
        String said = CniRuntime.json(refused).path("msg").asText();
        assertTrue(said.contains(message), said);
        assertFalse(one.get("/ip").contains(pod.name()));
    }

    @Test
    void shouldRefuseWhatIsTaken() {
        Box pod = new Box(lab, "pod");
        Box other = new Box(lab, "other");
        String address = CniRuntime.address(runtime.add(pod));
        assertTrue(runtime.add(pod).stdout().contains("has an interface eth0 already"));
        runtime.call("weave-net", "CHECK", pod, CniRuntime.CONFIGURATION).orFail();
        String wish = "{\"cniVersion\":\"1.0.0\",\"ipam\":{\"ips\":[\"" + address + "\"]}}";
        NetworkNamespace.Result refused = runtime.call("weave-net", "ADD", other, wish);
        // Whoever has no pod's name is called by the id that the runtime gave.
        assertTrue(
                refused.stdout().contains("already owned by " + pod.name() + "\""),
                refused.toString());
        assertFalse(other.namespace().ip("link").contains("eth0"));
        runtime.delete(pod).orFail();
        assertEquals(address, CniRuntime.address(runtime.call("weave-net", "ADD", other, wish)));
        runtime.delete(other).orFail();
    }

    @Test
    void shouldRefuseADelegatedAddressWhenAnotherHostUsesIt() {
        Box holder = new Box(lab, "holder");
        Box pod = new Box(lab, "pod");
        String address = CniRuntime.address(remote.add(holder));
        String wish =
                """
                {"cniVersion":"1.0.0","name":"weave",
                 "ipam":{"type":"static","addresses":[{"address":"%s/12"}]}}
                """
                        .formatted(address);
        NetworkNamespace.Result refused = runtime.call("weave-net", "ADD", pod, wish);
        assertEquals(100, CniRuntime.json(refused).path("code").asInt(), refused.toString());
        remote.delete(holder).orFail();
        Await.until(
                "the address is free",
                Host.SOON,
                () -> runtime.call("weave-net", "ADD", pod, wish).exit() == 0);
        runtime.call("weave-net", "DEL", pod, wish).orFail();
    }

    @Test
    void shouldSayWhyThereIsNoAddress() throws IOException {
        Host small = lab.host("small").start("--ipalloc-range=10.50.0.0/29");
        CniRuntime few = new CniRuntime(small);
        Set<String> given = new HashSet<>();
        NetworkNamespace.Result last;
        Box pod;
        do {
            pod = new Box(lab, "pod");
            last = few.add(pod);
        } while (last.exit() == 0 && given.add(CniRuntime.address(last)));
        assertEquals(11, CniRuntime.json(last).path("code").asInt(), last.toString());
        assertTrue(last.stdout().contains("to become free: all are in use"), last.toString());
        assertFalse(pod.namespace().ip("link").contains("eth0"));
        // One of six is the host's.
        assertEquals(5, given.size());
    }

    @Test
    void shouldGiveNothingThatCannotBeWrittenDown() throws IOException {
        Path inTheWay = one.folder().resolve("weavestate.db.new/x");
        // The daemon may be writing at this moment.
        Await.until(
                "there is something in the way",
                Host.SOON,
                () -> {
                    try {
                        Files.createDirectories(inTheWay);
                        return true;
                    } catch (IOException inUse) {
                        return false;
                    }
                });
        Box pod = new Box(lab, "pod");
        NetworkNamespace.Result refused = runtime.add(pod);
        String links = pod.namespace().ip("link");
        Files.delete(inTheWay);
        // The daemon's next write removes the empty directory.
        Await.until("the disk is there", Host.SOON, () -> runtime.add(pod).exit() == 0);
        assertEquals(11, CniRuntime.json(refused).path("code").asInt(), refused.toString());
        assertTrue(refused.stdout().contains("weavestate.db"), refused.toString());
        assertFalse(links.contains("eth0"));
        runtime.delete(pod).orFail();
    }

    /** The plugins of others find the host's end in our result. */
    @Test
    void shouldGoWithTheBandwidthPlugin() throws Exception {
        Box pod = new Box(lab, "pod");
        Box other = new Box(lab, "other");
        String first = runtime.add(pod).orFail();
        String address = CniRuntime.address(runtime.add(other));
        String limit =
                "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"bandwidth\","
                        + "\"runtimeConfig\":{\"bandwidth\":{"
                        + LIMIT.settings("egress")
                        + "}},\"prevResult\":"
                        + first
                        + "}";
        runtime.call("bandwidth", "ADD", pod, limit).orFail();
        // The daemon ends the port's bypass after the kernel's notification of the new filter.
        one.awaitLog("instead of bypassing it: it has ingress filter u32", Host.SOON);
        try (ServerSocket listener = TcpPair.listen(other.namespace(), PORT);
                TcpPair pair = TcpPair.open(pod.namespace(), address, PORT, listener)) {
            Await.until("the rate limit sees a whole transfer", Host.SOON, () -> isLimited(pair));
            LIMIT.assertObeyed(pair.client(), pair.server(), "egress");
        }
        runtime.call("bandwidth", "DEL", pod, limit).orFail();
        runtime.delete(pod).orFail();
        runtime.delete(other).orFail();
    }

    private boolean isLimited(TcpPair pair) {
        long before = bytesThroughTheLimit();
        try {
            for (int chunk = 0; chunk < CHUNKS; chunk++) {
                pair.client().getOutputStream().write(new byte[CHUNK_BYTES]);
                pair.server().getInputStream().skipNBytes(CHUNK_BYTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytesThroughTheLimit() - before >= (long) CHUNKS * CHUNK_BYTES;
    }

    private long bytesThroughTheLimit() {
        return CniRuntime.json(one.namespace().run("tc", "-json", "-stats", "qdisc"))
                .valueStream()
                .filter(qdisc -> qdisc.path("kind").asText().equals("tbf"))
                .mapToLong(qdisc -> qdisc.path("bytes").asLong())
                .sum();
    }

    /** What ended, and what was deleted, while no daemon ran is free after its start. */
    @Test
    void shouldCatchUpAfterARestart() throws IOException {
        Box stays = new Box(lab, "stays");
        Box ends = new Box(lab, "ends");
        Box leaves = new Box(lab, "leaves");
        String address = CniRuntime.address(runtime.add(stays));
        runtime.add(ends).orFail();
        runtime.add(leaves).orFail();
        one.kill();
        ends.namespace().close();
        assertEquals("", runtime.delete(leaves).orFail());
        assertTrue(Files.exists(one.folder().resolve("run/weave/cni-deletions")));
        // It may be about to be replaced, which is no reason to take a node out of service.
        runtime.call("weave-net", "STATUS", stays, CniRuntime.CONFIGURATION).orFail();
        Path alive = one.folder().resolve("run/weave/cni-alive");
        Files.setLastModifiedTime(alive, FileTime.from(Instant.now().minusSeconds(120)));
        NetworkNamespace.Result status =
                runtime.call("weave-net", "STATUS", stays, CniRuntime.CONFIGURATION);
        assertEquals(50, CniRuntime.json(status).path("code").asInt(), status.toString());

        one.start();
        Await.until(
                () -> "addresses are free: " + one.get("/ip"),
                Host.SOON,
                () ->
                        List.of(stays, ends, leaves).stream()
                                .filter(pod -> one.get("/ip").contains(pod.name()))
                                .toList()
                                .equals(List.of(stays)));
        assertFalse(leaves.namespace().ip("link").contains("eth0"));
        runtime.call("weave-net", "CHECK", stays, CniRuntime.CONFIGURATION).orFail();
        assertTrue(one.get("/ip").contains(address));
        one.awaitConnectedTo(two);
        runtime.delete(stays).orFail();
    }

    @Soak
    @Test
    void shouldServeWhenSetUpPrecedesTheLaunchOrAReset() {
        Host early = lab.host("early");
        CniRuntime waiting = new CniRuntime(early);
        early.start();
        waiting.add(new Box(lab, "first")).orFail();

        early.weave("reset", "--force").orFail();
        early.awaitExit();
        early.start();
        waiting.add(new Box(lab, "second")).orFail();
        early.close();
    }

    /** What is in the way at a start may go later. */
    @Soak
    @Test
    void shouldServeAsSoonAsTheSocketCanBeHad() throws IOException {
        Host late = lab.host("late").start();
        CniRuntime patient = new CniRuntime(late);
        late.kill();
        Path socket = late.folder().resolve("run/weave/cni.sock");
        Files.delete(socket);
        Files.writeString(socket, "in the way");
        late.start();
        Await.until(
                () -> "status tells: " + late.get("/status"),
                Host.SOON,
                () -> late.get("/status").contains("Trouble: cannot listen at /run/weave/cni.s"));
        String checked = late.weave("check").stdout();
        assertTrue(checked.contains("warn  cni           cannot listen at"), checked);
        Files.delete(socket);
        Box pod = new Box(lab, "pod");
        patient.add(pod).orFail();
        assertFalse(late.get("/status").contains("Trouble:"), late.get("/status"));
        late.close();
    }
}
