package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the scripts deal with a program that only has the right name. */
class CheckProgramsTest {
    /** Another arping is on the PATH; `offered` is the version line of the package's. */
    private static final String OTHER_ARPING =
            """
            NEEDED='arping iputils-arping hosts' UNPACKED_PROGRAMS=$top/unpacked PATH=$top/bin:$PATH
            write() { mkdir -p ${1%/*}; printf '#!/bin/sh\\necho %s\\n' "$2" >$1; chmod +x $1; }
            write bin/arping 'ARPing 2.23, by Thomas Habets'
            apt_quietly() {
                write tree/usr/bin/arping "$offered"
                mkdir -m 755 tree/DEBIAN
                printf '%s\\n' 'Package: test' 'Version: 1' 'Architecture: all' \\
                    'Maintainer: test' 'Description: test' >tree/DEBIAN/control
                dpkg-deb --root-owner-group -b tree test.deb >/dev/null
            }
            """;

    @Test
    void shouldUseDebiansProgramWhenAnotherHasItsName(@TempDir Path top) throws Exception {
        String script = "offered='arping from iputils'; install_missing hosts; arping; bin/arping";

        List<String> lines = CheckScript.runIn(top, OTHER_ARPING + script);

        assertTrue(lines.getFirst().contains("bin/arping is not the arping of"), lines::toString);
        assertEquals(
                List.of("arping from iputils", "ARPing 2.23, by Thomas Habets"),
                lines.subList(1, lines.size()));
    }

    @Test
    void shouldStopAndNameThePackageWhenTheRightProgramIsUnavailable(@TempDir Path top)
            throws Exception {
        String script = "offered=broken; ! (install_missing hosts)";

        assertEquals(
                "test: needs the arping of the package iputils-arping in place of %s: install it"
                        .formatted(top.resolve("bin/arping")),
                CheckScript.runIn(top, OTHER_ARPING + script).getLast());
    }

    @Test
    void shouldLeaveOnlyTheProgramWhenItIsUnpackedOrMissing(@TempDir Path top) throws Exception {
        String script =
                """
                offered=any
                unpack_program arping package $top/unpacked
                unpack_program other package $top/unpacked || echo missing
                ls -A unpacked
                """;

        assertEquals(List.of("missing", "arping"), CheckScript.runIn(top, OTHER_ARPING + script));
    }

    @Test
    void shouldAddEachSystemFolderOnceWhenCalledAgain() throws Exception {
        String script = "PATH=/usr/bin:/bin; use_right_programs; use_right_programs; echo $PATH";

        assertEquals(List.of("/usr/bin:/bin:/usr/sbin:/sbin"), CheckScript.run(script));
    }
}
