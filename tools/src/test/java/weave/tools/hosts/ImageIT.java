package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.packaged.BuiltPackage;

/** The container image, built of the package that there is. */
@Soak
@Privileged
class ImageIT {
    private static final long BYTES_MAX = 150_000_000;

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host left;
    private Host right;

    @Test
    void shouldServeAHostFromContainerdAndFromPodman() throws Exception {
        Path built = BuiltPackage.find();
        left = lab.host("left");
        right = lab.host("right");
        lab.cable(left, right);
        Path image = build(built);
        assertTrue(Files.size(image) < BYTES_MAX, () -> image.toFile().length() + " bytes");

        left.by("src/test/package/contained", "containerd", image.toString(), "weaved");
        right.by("src/test/package/contained", "podman", image.toString(), "weaved");
        left.launch("--name=" + left.peerName());
        right.start(left.address());
        left.awaitAnswers();
        left.awaitConnectedTo(right);

        Container one = lab.attached(left);
        Container other = lab.attached(right);
        one.awaitReaches(other, Host.SOON);
    }

    /** Has {@code tools/image} build it twice: nothing in it depends on who builds. */
    private Path build(Path built) throws IOException, InterruptedException {
        Path one = lab.folder().resolve("one");
        Path again = lab.folder().resolve("again");
        Process first = building(built, one, "umask 022");
        Process second = building(built, again, "umask 077; export TZ=Asia/Tokyo LC_ALL=C.UTF-8");
        assertEquals(0, first.waitFor(), () -> said(one));
        assertEquals(0, second.waitFor(), () -> said(again));
        assertEquals(-1, Files.mismatch(tarIn(one), tarIn(again)), "not the same bytes");
        return tarIn(one);
    }

    private static Process building(Path built, Path folder, String settings) throws IOException {
        Files.createDirectory(folder);
        Path copy = folder.resolve(built.getFileName());
        Files.createLink(copy, built.toAbsolutePath());
        return new ProcessBuilder("sh", "-c", settings + "; ../tools/image --package " + copy)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private static String said(Path folder) {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static Path tarIn(Path folder) throws IOException {
        try (var tars = Files.newDirectoryStream(folder, "*.tar")) {
            return tars.iterator().next();
        }
    }

    /** What a runtime has started ends with it only if it is asked to. */
    @AfterEach
    void end() {
        for (Host host : new Host[] {left, right}) {
            if (host != null && host.isRunning()) {
                host.terminate();
            }
        }
    }
}
