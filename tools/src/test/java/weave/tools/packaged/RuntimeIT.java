package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Links runtimes from real JDKs, and runs the programs with them on Debian 11's glibc 2.31. */
@Soak
@Privileged
class RuntimeIT {
    private static final String PRELUDE =
            """
            set -euo pipefail
            program=stage source=$PWD/src/main/package dist=$PWD/target/dist jdk=$1
            . ./setup.sh; . src/debian.sh
            for part in runtime machine-code glibc; do . "$source/$part.sh"; done
            architecture=$(native_architecture) machine=$(uname -m) is_native=yes JDK_FOLDERS=(none)
            cd "$0"

            # debian FOLDER SUITE PACKAGES
            debian() (
                use_debian "$architecture" "$2"
                download_with_dependencies debian_apt "$PWD/$1.debs" "$3"
                mkdir "$1"; cd "$1"; begin_root
                for deb in ../"$1".debs/*.deb; do unpack_package "$deb"; done
                finish_root
            )
            debian old bullseye 'dash, coreutils, grep, sed, libstdc++6, zlib1g'
            cp -a "$dist" old/weaved; rm -rf old/weaved/cache
            in_debian_11() {
                unshare --mount --net sh -ec 'ip link set lo up mtu 1500
                    for name in dev proc sys; do mount --rbind /$name old/$name; done
                    exec chroot old env -i PATH=/usr/bin "$@"' sh "$@"
            }
            """;

    /** Two daemons in one process exchange encrypted traffic. */
    private static final String REHEARSE =
            """
            in_debian_11 /weaved/bin/weaved --rehearse=/tmp >log 2>&1 || { cat log; exit 1; }
            jdk_property old/weaved/runtime IMPLEMENTOR
            """;

    @TempDir Path folder;

    @Test
    void shouldRunOnDebian11WhenTheBuildHasDebian13sJdk() throws Exception {
        String said =
                run(
                        """
                        use_debian amd64 "${DEBIAN_13[@]}"
                        debian_apt apt-get download openjdk-25-j{dk,re}-headless
                        for deb in *.deb; do dpkg-deb -x "$deb" old/new; done
                        jdk=$PWD/old/new/usr/lib/jvm/java-25-openjdk-amd64
                        in_debian_11 "${jdk#"$PWD"/old}/bin/java" -version 2>&1 || true
                        make_runtime "$PWD/old/weaved/runtime"
                        """
                                + REHEARSE);

        assertTrue(said.contains("`GLIBC_2.38' not found"), said);
        assertEquals("conda-forge", said.lines().toList().getLast());
    }

    /** No JDK for arm64 with an old glibc can be downloaded, so amd64 is emulated in its place. */
    @Test
    void shouldRunOnDebian11WhenAJdkForTheOtherArchitectureIsNamed() throws Exception {
        String said =
                run(
                        """
                        has_conda_jdk
                        micromamba package extract "$conda_archive" "$PWD/named" >/dev/null
                        is_native=no CACHE=$PWD/cache WEAVED_JDK_AMD64=named/lib/jvm
                        check_named_jdks
                        make_runtime "$PWD/old/weaved/runtime"
                        """
                                + REHEARSE);

        assertTrue(said.contains("emulating that JDK's jlink"), said);
    }

    private String run(String script) throws Exception {
        String jdk = System.getProperty("java.home");
        return PushIT.outside("bash", "-c", PRELUDE + script, folder.toString(), jdk);
    }
}
