package weave.tools.docker.autoattach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.docker.DockerClient;
import weave.tools.docker.proxy.HostnameRewrite;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.registry.RuntimeContainer;

/** Rewrites create requests against a fake Docker API. */
class CreateRewriterTest {
    private static final String PROXIED =
            "{'Config':{'Entrypoint':['/w/w']},'Mounts':[{'Source':'/old','Destination':'/w'}]}";
    private static final String DATA =
            "{'Mounts':[{'Name':'v','Source':'/volumes/v','Destination':'/w','RW':true}]}";

    @TempDir Path folder;
    private HttpServer server;
    private String image = "";
    private boolean attachesByDefault = true;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String path = exchange.getRequestURI().getPath();
                    String told =
                            switch (path) {
                                case "/images/a/b:1/json" -> image;
                                case "/networks/mesh" -> "{'Driver':'weavemesh'}";
                                case "/networks/own" -> "{'Driver':'bridge'}";
                                case "/containers/proxied/json" -> PROXIED;
                                case "/containers/data/json" -> DATA;
                                default -> "";
                            };
                    byte[] answer = told.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(told.isEmpty() ? 404 : 200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldPutTheProgramThatWaitsBeforeTheImages() throws Exception {
        image = "{'Config':{'Entrypoint':['/init'],'Cmd':['serve']}}";
        assertWaits("'/w/w','/init'", "'serve'", "");
        assertWaits("'/w/w','/init'", "'x'", ",'Cmd':['x']");
        assertWaits("'/w/w','/own'", "", ",'Entrypoint':['/own']");
        assertWaits("'/w/w'", "'x'", ",'Entrypoint':'','Cmd':'x'");
    }

    @Test
    void shouldNotWaitTwiceInImagesOfContainersThatWaited() throws Exception {
        image = "{'Config':{'Entrypoint':['/w/w','/init'],'Cmd':['serve']}}";
        assertWaits("'/w/w','/init'", "'serve'", "");
        String isNone = ",'Env':['WEAVE_CIDR=none']";
        assertEquals(request(isNone + ",'Entrypoint':['/init'],'Cmd':['serve']"), changed(isNone));
    }

    private void assertWaits(String entrypoint, String command, String rest) throws IOException {
        ObjectNode changed = changed(rest);
        assertEquals(tree("{'a':[" + entrypoint + "]}").path("a"), changed.path("Entrypoint"));
        assertEquals(tree("{'a':[" + command + "]}").path("a"), changed.path("Cmd"));
    }

    @Test
    void shouldAddToWhatIsThere() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        String known = ",'New':{'a':1},'HostConfig':{'Memory':12345678901234567890,'Binds':[%s]%s}";
        assertEquals(
                request(
                        known.formatted(
                                        "'/a:/b','" + folder.resolve("wait") + ":/w:ro,z'",
                                        ",'Dns':['172.17.0.1'],'DnsSearch':['.']")
                                + ",'Hostname':'web','Domainname':'weave.local'"
                                + ",'Labels':{'works.weave.derived-hostname':'web'}"
                                + ",'Entrypoint':['/w/w'],'Cmd':['serve']"),
                changed(known.formatted("'/a:/b','" + folder.resolve("wait") + ":/w:ro'", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'HostConfig':{'Binds':['/a:/w']}",
                "'HostConfig':{'Binds':['v:/w/:ro']}",
                "'HostConfig':{'Binds':['/a://x/.././w/é']}",
                "'HostConfig':{'Mounts':[{'Type':'volume','Target':'/w/b'}]}",
                "'HostConfig':{'Tmpfs':{'/w':''}}",
                "'HostConfig':{'Devices':[{'PathInContainer':'/w/null'}]}",
                "'HostConfig':{'VolumesFrom':['proxied','data:ro']}",
                "'Volumes':{'/w':{}}",
                "'WorkingDir':'/w'",
                "'Env':['PATH=/bin:/w/bin']",
                "'Cmd':['sh','-c','cd /w; make']"
            })
    void shouldMountElsewhereWhenTheContainerUsesTheUsualMountPoint(String field) throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        ObjectNode changed = changed("," + field);
        assertEquals("/.weavewait/w", changed.at("/Entrypoint/0").asText());
        List<String> expected = binds(request("," + field));
        expected.add(folder.resolve("wait") + ":/.weavewait:ro,z");
        assertEquals(expected, binds(changed));

        if (!field.startsWith("'HostConfig'")) {
            image = "{'Config':{'Entrypoint':['/w/w','serve']," + field + "}}";
            assertEquals("[\"/.weavewait/w\",\"serve\"]", changed("").get("Entrypoint").toString());
        }
    }

    @Test
    void shouldKeepTheUsualMountPointWhenPathsOnlyResembleIt() throws Exception {
        image = "{'Config':{'Cmd':['/www/w'],'WorkingDir':'/work','Volumes':{'/a/w':{}}}}";
        String rest = ",'HostConfig':{'Binds':['/w:/wide'],'VolumesFrom':['proxied','absent']}";
        assertEquals(
                List.of("/w:/wide", folder.resolve("wait") + ":/w:ro,z"), binds(changed(rest)));
    }

    @Test
    void shouldReplaceTheOldMountWhenAContainerIsRecreated() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        String usual = ",'Entrypoint':['/w/w','a'],'HostConfig':{'Binds':['/old:/w:ro,z']}";
        assertEquals(List.of(folder.resolve("wait") + ":/w:ro,z"), binds(changed(usual)));

        ObjectNode first = changed(",'HostConfig':{'Binds':['/a:/w:ro']}");
        ObjectNode second = first.deepCopy();
        creation(settings(Optional.empty(), "(.*)", "$1")).rewrite("web", second);
        assertEquals(first, second);
    }

    @Test
    void shouldKeepTheUsersVolumeWhenAnInheritedWaitMountWouldHideIt() throws Exception {
        image = "{'Config':{'Cmd':['serve'],'Volumes':{'/w':{}}}}";
        String from = ",'HostConfig':{'VolumesFrom':[%s]}";
        assertEquals("v:/w:ro", binds(changed(from.formatted("'data:ro','proxied'"))).getFirst());
        assertEquals(
                tree("{'Type':'volume','Target':'/w'}"),
                changed(from.formatted("'proxied'")).at("/HostConfig/Mounts/0"));
    }

    @Test
    void shouldRejectWhenBothMountPointsAreUsed() {
        image = "{'Config':{'Cmd':['serve']}}";
        assertThrows(
                IllegalArgumentException.class,
                () -> changed(",'Volumes':{'/w':{},'/.weavewait':{}}"));
    }

    private static List<String> binds(ObjectNode request) {
        List<String> binds = new ArrayList<>();
        request.at("/HostConfig/Binds").forEach(bind -> binds.add(bind.asText()));
        return binds;
    }

    @Test
    void shouldSearchOurDomainOnlyWhenTheHostNameIsUnqualified() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        assertEquals(".", search("web", ""));
        assertEquals(".", search("", ",'Hostname':'a.weave.local'"));
        assertEquals(".", search("", ",'Hostname':'a','Domainname':'example.com'"));
        assertEquals("weave.local.", search("", ""));
        assertEquals("weave.local.", search("web", ",'Hostname':'a'"));
        assertEquals("own", search("web", ",'HostConfig':{'DnsSearch':['own']}"));
    }

    private String search(String name, String rest) throws IOException {
        ObjectNode request = request(rest);
        creation(settings(Optional.empty(), "(.*)", "$1")).rewrite(name, request);
        return request.at("/HostConfig/DnsSearch/0").asText();
    }

    @Test
    void shouldLeaveContainersAloneThatAreNotToBeAttached() throws Exception {
        image = "{'Config':{'Cmd':['serve'],'Env':['WEAVE_CIDR=none']}}";
        for (String rest :
                List.of(
                        "",
                        ",'HostConfig':{'NetworkMode':'host'}",
                        ",'HostConfig':{'NetworkMode':'container:a'}")) {
            assertEquals(request(rest), changed(rest));
        }
        image = "{'Config':{}}";
        assertEquals(request(""), changed(""), "Docker says that there is nothing to run");
        image = "";
        assertEquals(request(""), changed(""), "Docker says that there is no image");
    }

    @Test
    void shouldLeaveContainersAloneThatDockerPlugsIntoTheSwitch() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        String isThere = ",'HostConfig':{'NetworkMode':'mesh'}";
        assertEquals(request(isThere), changed(isThere));
        assertWaits("'/w/w'", "'serve'", ",'HostConfig':{'NetworkMode':'own'}");
        assertWaits("'/w/w'", "'serve'", ",'Env':['WEAVE_CIDR=']" + isThere);
    }

    @Test
    void shouldKeepHostNameAndServersThatSomebodyHasChosen() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        ObjectNode changed = changed(",'Hostname':'own','HostConfig':{'Dns':['1.1.1.1']}");
        assertEquals("own", changed.path("Hostname").asText());
        assertFalse(changed.has("Domainname"));
        assertEquals("[\"1.1.1.1\"]", changed.path("HostConfig").path("Dns").toString());
        assertFalse(changed.path("HostConfig").has("DnsSearch"));
    }

    @Test
    void shouldAttachOnlyWhoWishesSoIfThatIsAskedFor() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        attachesByDefault = false;
        assertEquals(request(""), changed(""));
        assertWaits("'/w/w'", "'serve'", ",'Labels':{'WEAVE_CIDR':''}");
    }

    @Test
    void shouldDeriveHostNames() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        Optional<String> label = Optional.of("app");
        assertEquals("web", hostname("/web", "", Optional.empty(), "(.*)", "$1"));
        assertEquals("web", hostname("k8s_web_1", "", label, "^k8s_(.*)_.*$", "$1"));
        assertEquals("a-b", hostname("web", "a_b", label, "_", "-"));
        assertEquals("x".repeat(52), hostname("x".repeat(70), "", Optional.empty(), "(.*)", "$1"));
    }

    @Test
    void shouldLetTheDnsNameFollowARenameOnlyWhenItCameFromTheName() throws Exception {
        image = "{'Config':{'Cmd':['serve']}}";
        ProxySettings settings = settings(Optional.of("app"), "(.*)", "my-$1");
        String name = "x".repeat(70);
        ObjectNode named = request(",'Labels':null");
        creation(settings).rewrite(name, named);
        assertEquals(
                AutoAttachService.hostnameRule(Optional.of(settings), Optional.of("weave.local."))
                        .apply(name),
                named.path("Labels").path(RuntimeContainer.DERIVED_HOSTNAME).asText());

        for (String rest : List.of(",'Labels':{'app':'a'}", ",'Hostname':'a'")) {
            ObjectNode other = request(rest);
            creation(settings).rewrite(name, other);
            assertFalse(other.path("Labels").has(RuntimeContainer.DERIVED_HOSTNAME));
        }
    }

    @Test
    void shouldRefuseNonsense() {
        image = "{'Config':{}}";
        assertThrows(IllegalArgumentException.class, () -> changed(",'Env':['WEAVE_CIDR=10.2.1']"));
    }

    private String hostname(
            String name, String label, Optional<String> from, String match, String replacement)
            throws IOException {
        ObjectNode request = request(",'Labels':{'app':'" + label + "'}");
        creation(settings(from, match, replacement)).rewrite(name, request);
        return request.path("Hostname").asText();
    }

    private static ObjectNode request(String rest) throws IOException {
        return tree("{'Image':'a/b:1'" + rest + "}");
    }

    private ObjectNode changed(String rest) throws IOException {
        ObjectNode request = request(rest);
        creation(settings(Optional.empty(), "(.*)", "$1")).rewrite("web", request);
        return request;
    }

    private CreateRewriter creation(ProxySettings settings) throws IOException {
        Path program = Files.writeString(folder.resolve("program"), "x");
        HttpAddress address =
                HttpAddress.parseEndpoint("tcp://127.0.0.1:" + server.getAddress().getPort());
        DockerClient docker = new DockerClient(address);
        return new CreateRewriter(
                settings,
                docker,
                new WaitMount(docker, WaitProgram.install(program, folder.resolve("wait"))),
                Optional.of("weave.local."),
                () -> Optional.of("172.17.0.1"),
                Set.of("weavemesh"));
    }

    private ProxySettings settings(Optional<String> label, String match, String replacement) {
        return new ProxySettings(
                List.of(),
                true,
                ProxySettings.Tls.OFF,
                attachesByDefault,
                true,
                true,
                false,
                true,
                label,
                new HostnameRewrite(match, replacement));
    }

    /** With other quotes than JSON has. */
    private static ObjectNode tree(String json) throws IOException {
        return (ObjectNode) new ObjectMapper().readTree(json.replace('\'', '"'));
    }
}
