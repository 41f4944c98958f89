package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.tools.support.Version;

/** Every part of a distribution has one version, and each host knows those of the others. */
@Privileged
class VersionsIT {
    private static final String VERSION = Version.current();

    @RegisterExtension final Lab lab = Lab.sleeve();

    static void awaitVersion(Host host, Host peer, String version) {
        Pattern line =
                Pattern.compile(
                        "(?m)^" + peer.peerName() + "\\(.*\\) +" + Pattern.quote(version) + "$");
        Await.until(
                () -> version + " in " + host.get("/status/versions"),
                Host.SOON,
                () -> line.matcher(host.get("/status/versions")).find());
    }

    @Test
    void shouldShowEachPeersVersionWhenItIsNoNeighbourOrHasRestarted() {
        Host left = lab.host("left");
        Host middle = lab.host("middle");
        Host right = lab.host("right");
        lab.cable(left, middle);
        lab.cable(middle, right);
        middle.start("--no-discovery");
        left.start("--no-discovery", Lab.address(0, 2));
        right.start("--no-discovery", Lab.address(1, 1));
        awaitVersion(left, right, VERSION);

        right.terminate();
        right.start("--no-discovery", Lab.address(1, 1));
        awaitVersion(right, left, VERSION);
        awaitVersion(left, right, VERSION);

        assertEquals(
                "weave " + VERSION + "\nweaved " + VERSION + "\n",
                left.weaveProcess("version").orFail());
        String status = left.get("/status");
        assertTrue(status.contains("Version: " + VERSION + " "), status);
        assertFalse(status.contains("Service: versions"), status);
        String template = "{{.Version}} {{(index .Versions.Peers 0).Version}}";
        assertEquals(
                VERSION + " " + VERSION, left.weave("report", "-f", template).orFail().strip());
    }

    @Test
    void shouldNameTheBuildInTheChartAndManifestsWhenTheDistributionIsBuilt() throws IOException {
        Path folder = Host.DIST.resolve("share/kubernetes");
        String tag = VERSION.replace('+', '-');
        JsonNode chart = read(folder.resolve("chart/Chart.yaml"));

        assertEquals(VERSION, chart.path("version").asText());
        assertEquals(VERSION, chart.path("appVersion").asText());
        String image = "localhost/weaved:" + tag;
        assertEquals(image, read(folder.resolve("chart/values.yaml")).path("image").asText());
        assertEquals(
                tag, read(folder.resolve("kustomization.yaml")).at("/images/0/newTag").asText());
        assertTrue(
                Files.readString(folder.resolve("weave.yaml")).contains("image: " + image + "\n"));
    }

    private static JsonNode read(Path file) throws IOException {
        return new YAMLMapper().readTree(file.toFile());
    }
}
