package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Pods whose addresses come from another IPAM plugin, on a host that enforces policy. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CniDelegationIT {
    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: closed, namespace: default}
            spec: {podSelector: {names: [closed]}, policyTypes: [Ingress]}
            """;

    /** Records its calls, and then runs the commands that the test has put in a variable. */
    private static final String SCRIPTED_PLUGIN =
            """
            #!/bin/sh
            if [ "$CNI_COMMAND" = VERSION ]; then
                exec echo '{"supportedVersions": ["1.0.0", "1.1.0"]}'
            fi
            echo "$CNI_COMMAND" >>"$0.$CNI_CONTAINERID.calls"
            cat >"$0.$CNI_CONTAINERID.stdin"
            eval "$SCRIPT"
            """;

    private static final String SCRIPTED = configuration("1.1.0", "{'type':'scripted'}");

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private CniRuntime runtime;

    @BeforeAll
    void startHost() throws IOException {
        one = lab.host("one");
        Files.writeString(one.folder().resolve("policy.yaml"), POLICY);
        start();
        runtime = new CniRuntime(one);
        Path scripted = Files.writeString(runtime.programs().resolve("scripted"), SCRIPTED_PLUGIN);
        assertTrue(scripted.toFile().setExecutable(true));
    }

    private void start() {
        one.start(
                "--no-dns", "--strict-sources", "--policy=" + one.folder().resolve("policy.yaml"));
    }

    /** Single quotes in {@code ipam} stand for double ones. */
    private static String configuration(String version, String ipam) {
        return "{'cniVersion':'%s','name':'weave','type':'weave-net','ipam':%s}"
                .formatted(version, ipam)
                .replace('\'', '"');
    }

    /** Debian's plugin may be older than this version. */
    private String hostLocal(String subnet) {
        return configuration(
                "1.1.0",
                "{'type':'host-local','subnet':'%s','dataDir':'%s','routes':[{'dst':'0.0.0.0/0'}]}"
                        .formatted(subnet, one.folder().resolve("leases")));
    }

    private static String fixed(String address) {
        return configuration(
                "1.0.0", "{'type':'static','addresses':[{'address':'" + address + "'}]}");
    }

    private boolean isLeased(String address) {
        return Files.exists(one.folder().resolve("leases/weave").resolve(address));
    }

    private Result call(String command, Box pod, String configuration, String... variables) {
        return runtime.call("weave-net", command, pod, configuration, variables);
    }

    private String add(Box pod, String name, String configuration) {
        String arguments =
                "CNI_ARGS=IgnoreUnknown=1;K8S_POD_NAMESPACE=default;K8S_POD_NAME=" + name;
        return CniRuntime.address(call("ADD", pod, configuration, arguments));
    }

    private String recorded(Box pod, String suffix) throws IOException {
        return Files.readString(
                runtime.programs().resolve("scripted." + pod.name() + "." + suffix));
    }

    private static void assertError(int code, String message, Result result) {
        assertEquals(1, result.exit(), result.toString());
        assertEquals(1, result.stdout().lines().filter(line -> line.contains("code")).count());
        JsonNode error = CniRuntime.json(result);
        assertEquals(code, error.path("code").asInt(), result.toString());
        assertTrue(error.path("msg").asText().contains(message), result.toString());
    }

    private static boolean hasInterface(Box pod) {
        return pod.namespace().ip("link").contains("eth0");
    }

    @Test
    void shouldFollowTheLifeOfAPodWhenHostLocalAllocates() {
        Box pod = new Box(lab, "pod");
        String configuration = hostLocal("10.60.0.0/24");
        JsonNode result = CniRuntime.json(call("ADD", pod, configuration));
        assertEquals("1.1.0", result.path("cniVersion").asText(), result.toString());
        assertEquals("10.60.0.2/24", result.at("/ips/0/address").asText(), result.toString());
        assertEquals("10.60.0.1", result.at("/ips/0/gateway").asText());
        assertTrue(pod.namespace().ip("route").contains("default via 10.60.0.1 dev eth0"));
        assertTrue(pod.namespace().ip("link").contains(result.at("/interfaces/1/mac").asText()));

        assertError(100, "has an interface eth0 already", call("ADD", pod, configuration));
        for (String command : List.of("CHECK", "STATUS", "GC")) {
            assertEquals("", call(command, pod, configuration).orFail());
        }
        assertTrue(isLeased("10.60.0.2"));

        assertEquals("", call("DEL", pod, configuration).orFail());
        assertFalse(hasInterface(pod) || isLeased("10.60.0.2"));
        assertFalse(one.get("/ip").contains(pod.name()));
        assertEquals("", call("DEL", pod, configuration).orFail());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.1", "1.1.0"})
    void shouldPassRoutesAndDnsOnWhenStaticReturnsTwoFamilies(String version) {
        Box pod = new Box(lab, "pod");
        String ipam =
                """
                {'type':'static','dns':{'nameservers':['10.61.0.53']},
                 'addresses':[{'address':'10.61.0.5/24','gateway':'10.61.0.1'},
                              {'address':'fd00:61::5/64','gateway':'fd00:61::1'}],
                 'routes':[{'dst':'10.99.0.0/16','gw':'10.61.0.9'},{'dst':'::/0'}]}
                """;
        Result added = call("ADD", pod, configuration(version, ipam));
        JsonNode result = CniRuntime.json(added);
        String gateway = version.equals("0.2.0") ? "/ip6/gateway" : "/ips/1/gateway";
        assertEquals("fd00:61::1", result.at(gateway).asText(), added.toString());
        assertEquals("10.61.0.53", result.at("/dns/nameservers/0").asText());
        String routes = pod.namespace().ip("route");
        assertTrue(routes.contains("10.99.0.0/16 via 10.61.0.9"), routes);
        assertFalse(routes.contains("default"), routes);
        assertTrue(pod.namespace().ip("-6 route").contains("default via fd00:61::1"));
        call("DEL", pod, configuration(version, ipam)).orFail();
    }

    @Test
    void shouldEnforcePolicyAndSourcesWhenAddressesAreDelegated() {
        Box open = new Box(lab, "open");
        Box closed = new Box(lab, "closed");
        String openAddress = add(open, "open", hostLocal("10.62.0.0/24"));
        String closedAddress = add(closed, "closed", hostLocal("10.62.0.0/24"));
        closed.awaitReaches(openAddress);
        assertFalse(open.reaches(closedAddress));
        assertTrue(one.get("/policy").contains("default/closed (" + closedAddress + ")"));

        closed.namespace().ip("addr add 10.62.0.99/24 dev eth0");
        assertEquals(
                1,
                closed.namespace()
                        .run("ping", "-c1", "-W0.3", "-I", "10.62.0.99", openAddress)
                        .exit());
    }

    @Test
    void shouldReleaseTheLeaseWhenTheAddressIsTakenInOurRange() {
        Box holder = new Box(lab, "holder");
        Box pod = new Box(lab, "pod");
        String configuration = hostLocal("10.40.1.0/24");
        runtime.addPod(holder, "default/holder", Optional.of("10.40.1.2")).orFail();

        assertError(100, "owned by default/holder", call("ADD", pod, configuration));
        assertFalse(hasInterface(pod) || isLeased("10.40.1.2"));

        assertEquals("10.40.1.3", add(pod, "pod", configuration));
        String own = configuration("1.0.0", "{'subnet':'10.40.1.0/29'}");
        assertEquals("10.40.1.1", add(new Box(lab, "first"), "first", own));
        assertEquals("10.40.1.4", add(new Box(lab, "second"), "second", own));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    echo '{"code":111,"msg":"pool is empty"}'; exit 1 | 111 | pool is empty
                    echo oops; exit 3                    | 5 | exited with status 3
                    kill -9 $$                           | 5 | was killed by signal 9
                    head -c 70000 /dev/zero              | 5 | printed too much
                    echo '{"ips":'                       | 6 | IPAM plugin scripted: malformed JSON
                    true                                 | 6 | it has no address
                    echo '{"ips":[{"address":"x"}]}'     | 6 | address is "x": want an address
                    """)
    void shouldUndoTheAddWhenTheDelegateFails(String script, int code, String message)
            throws IOException {
        Box pod = new Box(lab, "pod");
        assertError(code, message, call("ADD", pod, SCRIPTED, "SCRIPT=" + script));
        assertEquals("ADD\nDEL\n", recorded(pod, "calls"));
        assertFalse(hasInterface(pod));
    }

    @Test
    void shouldPassEveryCommandOnWhenTheDelegateSupportsIt() throws IOException {
        Box pod = new Box(lab, "pod");
        // Only the top-level key counts, whatever precedes it.
        String configuration =
                """
                { "args": {"ipam": {"type": "x"}, "a": ["}", "\\\\", "\\"ipam\\":{"]}, "n": -1.5,
                  "ipam" : {"routes": [{"type": "y"}], "type" : "scripted"}, "cniVersion": "1.1.0" }
                """;
        String result = "SCRIPT=echo noted >&2; echo '{\"ips\":[{\"address\":\"fd00:63::5/64\"}]}'";
        String path = "CNI_PATH=/nowhere::" + runtime.programs();
        assertEquals("noted\n", call("ADD", pod, configuration, result, path).stderr());
        assertEquals(configuration, recorded(pod, "stdin"));
        for (String command : List.of("CHECK", "STATUS", "GC", "DEL")) {
            String failure = "SCRIPT=echo '{\"code\":51,\"msg\":\"'$CNI_IFNAME'\"}'; exit 1";
            assertError(51, "eth0", call(command, pod, configuration, failure));
        }
        assertEquals("ADD\nCHECK\nSTATUS\nGC\nDEL\n", recorded(pod, "calls"));
        assertFalse(hasInterface(pod));
    }

    @Test
    void shouldSayWhyWhenTheDelegateCannotBeUsed() throws IOException {
        Box pod = new Box(lab, "pod");
        assertError(
                50, "scripted is not installed", call("STATUS", pod, SCRIPTED, "CNI_PATH=/\"\n"));
        Files.createFile(runtime.programs().resolve("plain"));
        assertError(
                5,
                "cannot be executed: errno 13",
                call("ADD", pod, configuration("1.0.0", "{'type':'plain'}")));
        Files.createSymbolicLink(runtime.programs().resolve("alias"), Path.of("weave-net"));
        assertError(
                7, "cannot delegate", call("ADD", pod, configuration("1.0.0", "{'type':'alias'}")));
        String annotated =
                SCRIPTED.replaceFirst(
                        "\\{",
                        "{\"runtimeConfig\":{\"io.kubernetes.cri.pod-annotations\":"
                                + "{\"weaved.org/address\":\"10.32.0.9\"}},");
        assertError(102, "scripted chooses the addresses", call("ADD", pod, annotated));
        assertFalse(hasInterface(pod));
    }

    @Test
    void shouldDelegateWhenThePluginRunsOnArm() throws IOException {
        Box pod = new Box(lab, "pod");
        Path plugin = Host.DIST.resolve("libexec/aarch64/weave-cni");
        Path wrapper = runtime.programs().resolve("arm");
        Files.writeString(wrapper, "#!/bin/sh\nexec qemu-aarch64-static \"$PLUGIN\"\n");
        assertTrue(wrapper.toFile().setExecutable(true));
        Result added = runtime.call("arm", "ADD", pod, fixed("10.64.0.5/24"), "PLUGIN=" + plugin);
        assertEquals("10.64.0.5", CniRuntime.address(added));
    }

    @Test
    @Soak
    void shouldReleaseAndKeepAddressesWhenTheDaemonIsDown() {
        Box stays = new Box(lab, "stays");
        Box leaves = new Box(lab, "leaves");
        Box closed = new Box(lab, "closed");
        String configuration = hostLocal("10.65.0.0/24");
        String kept = add(stays, "stays", configuration);
        String freed = add(leaves, "leaves", configuration);
        String isolated = add(closed, "closed", configuration);
        one.kill();
        assertEquals("", call("DEL", leaves, configuration).orFail());
        assertFalse(isLeased(freed));

        start();
        Await.until("the deletion is replayed", Host.SOON, () -> !hasInterface(leaves));
        call("CHECK", stays, configuration).orFail();
        closed.awaitReaches(kept);
        assertFalse(stays.reaches(isolated));
        assertError(100, kept, call("ADD", leaves, fixed(kept + "/24")));
        call("DEL", closed, configuration).orFail();
        assertFalse(one.get("/policy").contains(isolated), one.get("/policy"));
    }

    @Test
    @Soak
    void shouldGetALeaseWhenTheDelegateIsDhcp() {
        Box server = new Box(lab, "server");
        add(server, "server", fixed("10.66.0.1/24"));
        server.namespace()
                .start(
                        "dnsmasq",
                        "--no-daemon",
                        "--conf-file=/dev/null",
                        "--port=0",
                        "--no-ping",
                        "--leasefile-ro",
                        "--dhcp-range=10.66.0.50,10.66.0.50");
        Path socket = one.folder().resolve("dhcp.sock");
        String client = runtime.programs().resolve("dhcp").toString();
        Box pod = new Box(lab, "pod");
        one.start(
                one.folder().resolve("dhcp.log"),
                List.of(client, "daemon", "-socketpath", socket.toString()));
        Await.until("the DHCP client listens", Host.SOON, () -> Files.exists(socket));

        String ipam = "{'type':'dhcp','daemonSocketPath':'" + socket + "'}";
        assertEquals("10.66.0.50", add(pod, "pod", configuration("1.0.0", ipam)));
        pod.awaitReaches("10.66.0.1");
        call("DEL", pod, configuration("1.0.0", ipam)).orFail();
    }

    @Test
    @Soak
    void shouldRefuseAnAddressOfOurRangeWhenItsOwnerIsUnreachable() {
        Host owner = lab.host("owner");
        Host other = lab.host("other");
        lab.cable(owner, other);
        String seed = "--ipalloc-init=seed=" + owner.peerName() + "," + other.peerName();
        owner.start(seed);
        other.start(seed, "--peers=" + owner.address());
        owner.awaitConnectedTo(other);
        CniRuntime cut = new CniRuntime(other);
        cut.call("weave-net", "ADD", new Box(lab, "early"), fixed("10.32.0.8/12")).orFail();
        owner.terminate();
        Await.until("the owner is gone", Host.SOON, () -> !other.connectedTo(owner));

        Box pod = new Box(lab, "pod");
        Result refused = cut.call("weave-net", "ADD", pod, fixed("10.32.0.9/12"));
        assertEquals(1, refused.exit(), refused.toString());
        assertTrue(refused.stdout().contains(owner.peerName()), refused.toString());
        assertFalse(hasInterface(pod));

        owner.start(seed);
        owner.awaitConnectedTo(other);
        cut.call("weave-net", "ADD", pod, fixed("10.32.0.9/12")).orFail();
    }
}
