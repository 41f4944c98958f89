package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Converts a small Debian package with the real control files. tools/package-lab installs one. */
@Privileged
class RpmIT {
    private static final String BUILD_DEB =
            """
            cp -r $source/root tree; cp -r $source/control tree/DEBIAN
            sed -i 's/@VERSION@/0.2.0+20270101.abc/; s/@ARCHITECTURE@/arm64/; s/@LIBC@/2.38/' \\
                tree/DEBIAN/control
            install -D /bin/true tree/usr/lib/weaved/bin/weaved
            chmod -R u=rwX,go=rX tree; find tree -exec touch --date=@1700000000 {} +
            dpkg-deb -b tree weaved.deb
            """;

    @TempDir private Path folder;

    @Test
    void shouldKeepFilesTimesAndTheLibraryMinimumWhenItConvertsAPackage() throws Exception {
        run(BUILD_DEB);
        Path rpm = folder.resolve(run("$source/rpm/build weaved.deb").strip());
        assertTrue(rpm.endsWith("weaved-0.2.0+20270101.abc-1.aarch64.rpm"), rpm::toString);
        assertEquals(
                run(
                        "cd tree; find usr -type f ! -path '*/lintian/*' | sort | xargs sha256sum"
                                + " | sed 's,  , 1700000000 /,'"),
                run(
                        "rpm -qp --qf '[%{FILEDIGESTS} %{FILEMTIMES} %{FILENAMES}\\n]' *.rpm"
                                + " | grep -v '^ '"));
        run("rpm -qp --requires *.rpm | grep -x 'glibc >= 2.38'");

        Path first = Files.move(rpm, folder.resolve("first"));
        run("umask 077; TZ=Asia/Tokyo $source/rpm/build weaved.deb");
        assertEquals(-1, Files.mismatch(first, rpm), "not the same bytes");
    }

    private String run(String commands) {
        String start = "export LC_ALL=C; source=$PWD/src/main/package; cd \"$0\"; ";
        try (NetworkNamespace host = NetworkNamespace.create("rpm")) {
            return host.run("sh", "-ec", start + commands, folder.toString()).orFail();
        }
    }
}
