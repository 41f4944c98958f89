package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.NetworkNamespace;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.tools.host.Distribution;

/** The plugin loopback that weaved supplies, on a host without a daemon. */
@Privileged
class CniLoopbackIT {
    private static final String STANDARD = "/usr/lib/cni/loopback";
    private static final String OURS = "bin/loopback";
    private static final String NEWEST = "{'cniVersion':'1.1.0','name':'lo'}";

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private NetworkNamespace pod;
    private String path;

    @BeforeEach
    void createHost() {
        pod = lab.namespace("pod");
        pod.ip("link set lo down");
        path = "/run/netns/" + pod.name();
        host = lab.host("one").keepMounts();
    }

    /** Runs in the host's folder. */
    private Result shell(String commands, String... arguments) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("sh", "-ec", "cd \"$0\"; " + commands, host.folder().toString()));
        command.addAll(List.of(arguments));
        return host.run(command);
    }

    /** Returns the warnings. */
    private String setUp(String options) {
        String weave = Host.DIST.resolve("bin/weave").toString();
        Result result = shell("$1 setup-cni --conf-dir=conf " + options, weave);
        result.orFail();
        return result.stderr();
    }

    private Result call(String plugin, String command, String namespace, String configuration) {
        return shell(
                "printf %s \"$4\" | CNI_COMMAND=$2 CNI_NETNS=$3 CNI_CONTAINERID=pod CNI_IFNAME=lo"
                        + " CNI_PATH=bin $1",
                plugin, command, namespace, configuration.replace('\'', '"'));
    }

    private int errorCode(String command, String namespace, String configuration) {
        Result result = call(OURS, command, namespace, configuration);
        assertEquals(1, result.exit(), result.toString());
        return CniRuntime.json(result).path("code").asInt();
    }

    private static boolean isUp(NetworkNamespace namespace) {
        return namespace.ip("link show lo").contains(",UP");
    }

    /** Adds and deletes; returns the result without the optional and empty {@code dns}. */
    private JsonNode result(String plugin, String configuration) {
        Result added = call(plugin, "ADD", path, configuration);
        added.orFail();
        assertTrue(isUp(pod));
        call(plugin, "DEL", path, configuration).orFail();
        assertFalse(isUp(pod));
        return ((ObjectNode) CniRuntime.json(added)).without("dns");
    }

    private void assertLikeStandard(String plugin, String more) {
        String configuration = "{'cniVersion':'1.0.0','name':'lo'" + more + "}";
        assertEquals(result(STANDARD, configuration), result(plugin, configuration));
    }

    /** Debian's plugin is no reference here: it returns the format of 1.0.0 for every version. */
    private void assertMember(String version, String pointer, String expected) {
        JsonNode result = result(OURS, "{'cniVersion':'" + version + "'}");
        assertEquals(version, result.path("cniVersion").asText());
        assertEquals(expected, result.at(pointer).toString().replace('"', '\''));
    }

    @Test
    void shouldReturnTheAddressesOfLoWhenVersionsAndFamiliesVary() {
        setUp("--bin-dir=bin");
        assertLikeStandard(OURS, "");
        assertLikeStandard(
                OURS, ",'prevResult':{'cniVersion':'1.0.0','ips':[{'address':'10.32.0.7/12'}]}");
        assertLikeStandard(
                "qemu-aarch64-static -0 loopback " + Host.DIST + "/libexec/aarch64/weave-cni", "");
        assertMember("0.1.0", "/ip4", "{'ip':'127.0.0.1/8'}");
        assertMember("0.2.0", "/ip6", "{'ip':'::1/128'}");
        assertMember("0.3.0", "/interfaces/0/name", "'lo'");
        assertMember("0.3.1", "/ips/0", "{'interface':0,'address':'127.0.0.1/8','version':'4'}");
        assertMember("0.4.0", "/ips/1", "{'interface':0,'address':'::1/128','version':'6'}");
        assertMember("1.1.0", "/ips/1", "{'interface':0,'address':'::1/128'}");

        pod.run("sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/lo/disable_ipv6").orFail();
        assertLikeStandard(OURS, "");
        assertMember("0.2.0", "/ip6", "");
    }

    @Test
    void shouldFollowTheSpecificationWhenCallsAreRepeatedOrInvalid() throws IOException {
        setUp("--bin-dir=bin");
        Path odd = Files.createSymbolicLink(host.folder().resolve("a\"b\\c\td"), Path.of(path));
        assertEquals(101, errorCode("CHECK", path, NEWEST));
        JsonNode added = CniRuntime.json(call(OURS, "ADD", odd.toString(), NEWEST));
        assertEquals(odd.toString(), added.at("/interfaces/0/sandbox").asText());
        call(OURS, "ADD", path, "{}").orFail();
        call(OURS, "CHECK", path, NEWEST).orFail();
        assertEquals("", call(OURS, "STATUS", "", NEWEST).orFail());
        assertEquals("", call(OURS, "GC", "", NEWEST).orFail());
        assertTrue(call(OURS, "VERSION", "", NEWEST).orFail().contains("\"0.3.1\""));
        assertEquals(1, errorCode("ADD", path, "{'cniVersion':'9.0.0'}"));
        assertEquals(4, errorCode("PUT", path, NEWEST));
        assertEquals(6, errorCode("ADD", path, "{'cniVersion':"));

        Path unmounted = Files.createFile(host.folder().resolve("unmounted"));
        for (String gone : List.of("", "absent", unmounted.toString())) {
            assertEquals(4, errorCode("ADD", gone, NEWEST));
            assertEquals("", call(OURS, "DEL", gone, "").orFail());
        }
        call(OURS, "DEL", "/proc/self/ns/net", NEWEST).orFail();
        assertTrue(isUp(host.namespace()));
    }

    @Test
    void shouldSupplyEachFolderButKeepOtherPluginsWhenThereAreSeveral() {
        shell(
                        """
                        mkdir bin standard older fixed
                        cp $1 standard/
                        { cat $2; echo older; } >older/loopback
                        cp $2 fixed/weave-net; cp $2 fixed/weave-ipam
                        mount --bind -o ro fixed fixed
                        """,
                        STANDARD,
                        Host.DIST + "/libexec/" + Distribution.machine() + "/weave-cni")
                .orFail();

        String warnings = setUp("--bin-dir=standard --bin-dir=bin --bin-dir=older --bin-dir=fixed");

        assertEquals(1, warnings.lines().count(), warnings);
        assertTrue(warnings.contains("fixed/loopback: read-only file system"), warnings);
        shell("cmp $1 standard/loopback; cmp bin/weave-net older/loopback", STANDARD).orFail();
        assertEquals("loopback\nweave-ipam\nweave-net\n", shell("ls -A bin").orFail());

        shell("umount fixed; cp $1 bin/loopback", STANDARD).orFail();
        shell("cmp bin/weave-net older/weave-net").orFail();
        assertEquals("", setUp("--bin-dir=bin --bin-dir=fixed"));
        shell("cmp $1 bin/loopback; rm fixed/weave-*", STANDARD).orFail();
        assertLikeStandard("fixed/loopback", "");
    }
}
