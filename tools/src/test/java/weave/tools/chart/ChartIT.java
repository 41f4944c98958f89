package weave.tools.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1DaemonSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.NetworkNamespace.Result;

/** Renders the chart. With {@code -Dmanifest.write=true} it regenerates the plain manifest. */
@Tag("helm")
class ChartIT {
    private static final Path MANIFEST = Path.of("src/main/dist/share/kubernetes/weave.yaml");
    private static final String HEADER =
            """
            # weaved on every node of a cluster: kubectl apply -f weave.yaml
            # Generated from ./chart with its default values. See docs/operating/kubernetes.md.
            """;
    private static final String OLDEST = "--kube-version=1.24.0";
    private static final String CONTAINER = "/spec/containers/0";

    /** The pod template of a DaemonSet that matches the API's schema. */
    private static JsonNode pod(String... options) throws IOException {
        JsonNode daemons = Chart.objects(Chart.template(options).orFail()).get("DaemonSet");
        V1DaemonSet.validateJsonElement(JsonParser.parseString(daemons.toString()));
        return daemons.at("/spec/template");
    }

    private static JsonNode named(JsonNode list, String name) {
        return list.valueStream()
                .filter(entry -> entry.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + name + " in " + list));
    }

    private static String variable(JsonNode pod, String name) {
        return named(pod.at(CONTAINER + "/env"), name).path("value").textValue();
    }

    private static String preset(String name) {
        return "--values=" + Chart.FOLDER.resolve("presets/" + name + ".yaml");
    }

    @Test
    void shouldRenderThePlainManifestWhenNoValueIsSet() throws IOException {
        String rendered = Chart.template(OLDEST).orFail();
        // Only a build adds its commit to the image's tag.
        String manifest =
                HEADER
                        + rendered.replaceFirst("---\n", "")
                                .replaceFirst("(localhost/weaved:[0-9.]+)-.*", "$1")
                                .replaceAll("(?m)^(# Source: .*)?\n", "");
        if (Boolean.getBoolean("manifest.write")) {
            Files.writeString(MANIFEST, manifest);
        }
        assertEquals(
                manifest, Files.readString(MANIFEST), "regenerate it with -Dmanifest.write=true");
        assertEquals(rendered, Chart.template().orFail(), "one manifest must fit all versions");
    }

    @Test
    void shouldPassTheLinterWhenItIsStrict() throws IOException {
        Chart.helm("lint", "--strict", Chart.FOLDER.toString()).orFail();
    }

    @Test
    void shouldLiftAppArmorAsTheVersionRequiresWhenNotPrivileged() throws IOException {
        String annotation = "container.apparmor.security.beta.kubernetes.io/weave";
        JsonNode older = pod("--set=privileged=false", "--kube-version=1.29.9-eks-1");
        assertEquals("unconfined", older.at("/metadata/annotations").path(annotation).asText());
        assertFalse(older.at(CONTAINER + "/securityContext").has("appArmorProfile"));

        JsonNode newer = pod("--set=privileged=false", "--kube-version=1.30.0-gke.1");
        JsonNode context = newer.at(CONTAINER + "/securityContext");
        assertFalse(newer.path("metadata").has("annotations"));
        assertEquals("Unconfined", context.at("/appArmorProfile/type").asText());
        assertEquals("spc_t", context.at("/seLinuxOptions/type").asText());
        assertTrue(context.at("/capabilities/add").toString().contains("SYS_MODULE"));
    }

    @Test
    void shouldRequestNoModulesWhenThePresetIsTalos() throws IOException {
        JsonNode pod = pod(preset("talos"), "--set=privileged=false");
        assertEquals("10.244.0.0/16", variable(pod, "IPALLOC_RANGE"));
        assertFalse(pod.toString().contains("SYS_MODULE"));
        assertFalse(pod.toString().contains("/lib/modules"));
    }

    @ParameterizedTest
    @CsvSource({"k3s, v1.31.4+k3s1", "rke2, v1.31.4+rke2r1"})
    void shouldAvoidTheServiceRangeWhenThePresetIsK3sOrRke2(String name, String version)
            throws IOException {
        JsonNode pod = pod(preset(name), "--kube-version=" + version);
        assertEquals("10.42.0.0/16", variable(pod, "IPALLOC_RANGE"));
        assertEquals("1", variable(pod, "EXPECT_NPC"));
    }

    @Test
    void shouldConfigureThePodWhenValuesAreSet() throws IOException {
        JsonNode pod =
                pod(
                        "--set=image=registry.example.org:5000/weaved@sha256:0123",
                        "--set=imagePullSecrets[0].name=pull,nodeSelector.pool=a",
                        "--set=env.EXPECT_NPC=0,env.WEAVE_HTTP_ADDR=:7784",
                        "--set=extraEnv[0].name=TZ,extraEnv[0].value=UTC",
                        "--set=cni.binDir=/srv/bin,cni.confDir=/srv/conf");
        assertEquals(
                "registry.example.org:5000/weaved@sha256:0123",
                pod.at(CONTAINER + "/image").asText());
        assertEquals("pull", pod.at("/spec/imagePullSecrets/0/name").asText());
        assertEquals("a", pod.at("/spec/nodeSelector/pool").asText());
        assertEquals("0", variable(pod, "EXPECT_NPC"));
        assertEquals("UTC", variable(pod, "TZ"));
        assertEquals(":7784", variable(pod, "WEAVE_HTTP_ADDR"));
        JsonNode volumes = pod.at("/spec/volumes");
        assertEquals("/srv/bin", named(volumes, "programs").at("/hostPath/path").asText());
        assertEquals("/srv/conf", named(volumes, "configuration").at("/hostPath/path").asText());
    }

    @Test
    void shouldAddTheMonitoringObjectsWhenTheyAreEnabled() throws IOException {
        Result rendered =
                Chart.template(
                        "--set=podMonitor.enabled=true,podMonitor.labels.release=metrics",
                        "--set=prometheusRule.enabled=true,dashboard.enabled=true",
                        "--set=env.WEAVE_METRICS_ADDR=:7782");
        Map<String, JsonNode> objects = Chart.objects(rendered.orFail());
        JsonNode monitor = objects.get("PodMonitor");
        assertEquals("metrics", monitor.at("/metadata/labels/release").asText());
        assertEquals(objects.get("DaemonSet").at("/spec/selector"), monitor.at("/spec/selector"));
        assertEquals(
                "${1}:7782",
                monitor.at("/spec/podMetricsEndpoints/0/relabelings/0/replacement").asText());
        assertEquals(
                new YAMLMapper().readTree(Chart.FOLDER.resolve("files/alerts.yaml").toFile()),
                objects.get("PrometheusRule").path("spec"));
        ObjectMapper json = new ObjectMapper();
        assertEquals(
                json.readTree(Chart.FOLDER.resolve("files/dashboard.json").toFile()),
                json.readTree(objects.get("ConfigMap").at("/data/weaved.json").asText()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--set=privilegd=false | privilegd",
                "--set=env.IPALOC_RANGE=10.0.0.0/8 | IPALOC_RANGE",
                "--set=env.IPALLOC_RANGE=10.0.0.0 | IPALLOC_RANGE",
                "--set=env.EXPECT_NPC=off | EXPECT_NPC",
                "--set=env.WEAVE_PASSWORD=secret | WEAVE_PASSWORD",
                "--set=cni.binDir=bin | binDir",
                "--set=podMonitor.enabled=true,env.WEAVE_METRICS_ADDR=127.0.0.1:6782 | loopback",
                "--kube-version=1.23.17 | 1.24"
            })
    void shouldNameTheMistakeWhenAValueIsInvalid(String option, String mistake) throws IOException {
        Result result = Chart.template(option);
        assertNotEquals(0, result.exit());
        assertTrue(result.stderr().contains(mistake), result.stderr());
    }
}
