package weave.tools.packaged;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** {@code --push}, with skopeo, docker-registry, docker-credential-pass and the real logins. */
@Soak
@Privileged
class PushIT {
    /** What {@code tools/image} says first once it has checked the registry. */
    private static final String PASSED = "tools/image: cannot read none.deb";

    /** In a mount namespace, with the user {@code caller}, whose home is beside root's. */
    private static final String PRELUDE =
            """
            cd "$CASE"; chmod 755 . "$SHARED"; mkdir -m 1777 tmp; mkdir root caller bin
            export HOME=$PWD/root TMPDIR=$PWD/tmp PATH=$PWD/bin:$SHARED/bin:$PATH
            R=localhost:5000 NAME=team/weaved:1
            mount -t tmpfs run /run
            { cat /etc/passwd; echo "caller:x:4711:4711::$PWD/caller:/bin/sh"; } >passwd
            echo 127.0.0.1 localhost registry.test registry-1.docker.io >hosts
            mount --bind passwd /etc/passwd; mount --bind hosts /etc/hosts; chown 4711 caller
            as_caller() { HOME=$PWD/caller setpriv --reuid 4711 --regid 4711 --clear-groups "$@"; }
            trap 'gpgconf --kill all; as_caller gpgconf --kill all' EXIT
            use_sudo() { as=as_caller; export SUDO_UID=4711 SUDO_USER=caller; }
            config() { $as sh -c 'mkdir -p ~/.docker; cat >~/.docker/config.json' <<<"$1"; }
            key_ring() {
                $as gpg -q --batch --passphrase '' --quick-gen-key test future-default
                $as pass init test
            } >/dev/null 2>&1
            store() {
                key_ring
                jq -n --arg url "$1" --arg user "$2" \\
                    '{ServerURL: $url, Username: $user, Secret: env[$ARGS.positional[0]]}' \\
                    --args "${3:-PASSWORD}" | $as docker-credential-pass store
            }
            login() { $as "${@:2}" -u "$1" --password-stdin "$R" <<<"$PASSWORD" >/dev/null; }
            skopeo_login() { login "$1" skopeo login --tls-verify=false "${@:2}"; }
            trust() { install -D "$SHARED/ca.crt" ~/.config/containers/certs.d/"$1"/ca.crt; }
            image() { "$TOOLS/image" --push "${R:+$R/}$NAME" --package "${1:-none.deb}" 2>&1; }
            """;

    @TempDir static Path shared;
    private static TokenRegistry registry;

    @TempDir Path folder;

    @BeforeAll
    static void startRegistry() throws Exception {
        registry = new TokenRegistry(shared);
    }

    @AfterAll
    static void stopRegistry() {
        registry.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "R=localhost:5001",
                "R=localhost:5001; config '{\"credsStore\": \"missing\"}'",
                "skopeo_login writer",
                "login writer podman login --tls-verify=false",
                "export REGISTRY_AUTH_FILE=$PWD/logins; skopeo_login writer",
                "config '{\"auths\": {\"'$R'\": {\"auth\": \"'$WRITER'\"}}}'",
                "config '{\"auths\": {\"'$R'\": {\"identitytoken\": \"'$TOKEN'\"}}}'",
                "store $R writer; config '{\"credHelpers\": {\"'$R'\": \"pass\"}}'",
                "key_ring; config \"$STORE\"; login writer docker login 2>&1",
                "store $R '<token>' TOKEN; config \"$STORE\"",
                "store $R writer; config \"$STORE\"; skopeo_login reader",
                "store $R writer; config \"$STORE\"; mv ~/.docker 'a b'; export DOCKER_CONFIG='a"
                        + " b'",
                "store https://$R writer;"
                        + " config '{\"credsStore\": \"pass\", \"auths\": {\"https://'$R'\": {}}}'",
                "store $HUB writer; config \"$STORE\"; trust docker.io; R=docker.io",
                "store $HUB writer; config \"$STORE\"; trust docker.io; R=",
                "store $HUB writer; config '{\"credHelpers\": {\"'$HUB'\": \"pass\"}}';"
                        + " trust docker.io; R=index.docker.io",
                "use_sudo; store $R writer; config \"$STORE\"",
                "use_sudo; install -d -o 4711 /run/user/4711;"
                        + " XDG_RUNTIME_DIR=/run/user/4711 skopeo_login writer"
            })
    void shouldGoOnWhenALoginMayPush(String setUp) throws Exception {
        List<String> said = run(setUp + "; image || true");

        assertEquals(PASSED, said.getLast(), said::toString);
        assertFalse(
                Files.exists(
                        shared.resolve(
                                "data/docker/registry/v2/repositories/team/weaved/_layers")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true | needs a login .*: run docker login localhost:5000, or skopeo login
                    key_ring; config "$STORE" | needs a login
                    skopeo_login reader | /auth.json may not push to localhost:5000/team/weaved
                    store $R reader; config "$STORE" | may not push .* run docker --config
                    store $R nobody; config "$STORE" | may not push .*invalid username
                    skopeo_login writer; NAME=other/weaved:1 | may not push to .*/other/weaved
                    store $R.example writer; config "$STORE" | needs a login
                    config '{"credsStore": "gone"}' | docker-credential-gone, which is not on the
                    config '{"credHelpers": {"'$R'": "gone"}}' | docker-credential-gone, which is
                    store $R writer; config "$STORE"; rm -r ~/.gnupg/private* | -pass of .* failed
                    config '{"auths": '$WRITER | cannot read .*/config.json as JSON
                    R=localhost:5002 | accepts no upload to localhost:5002/team/weaved
                    R=localhost:5009 | cannot reach the registry localhost:5009
                    R=registry.test | put its CA in /etc/containers/certs.d/registry.test/ca.crt
                    R=registry.test:5001 | does not speak HTTPS
                    """)
    void shouldStopWithOneLineWhenItCannotPush(String setUp, String expected) throws Exception {
        List<String> said = run(setUp + "; ! image");

        assertEquals(1, said.size(), said::toString);
        assertTrue(said.getFirst().matches("tools/image: .*" + expected + ".*"), said::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config '{\"credsStore\": \"gone\"}'; image || true; skopeo_login writer",
                "R=registry.test; skopeo_login writer; image || true;"
                        + " mount -t tmpfs etc /etc/containers;"
                        + " echo '{\"default\": [{\"type\": \"insecureAcceptAnything\"}]}'"
                        + " >/etc/containers/policy.json;"
                        + " install -D $SHARED/ca.crt /etc/containers/certs.d/$R/ca.crt",
                "R=registry.test:5001; image || true; printf '[[registry]]\\nlocation ="
                        + " \"%s\"\\ninsecure = true\\n' $R >conf; mount --bind conf"
                        + " /etc/containers/registries.conf"
            })
    void shouldGoOnWhenTheRemedyHasBeenApplied(String failAndRepair) throws Exception {
        List<String> said = run(failAndRepair + "; image || true");

        assertEquals(2, said.size(), said::toString);
        assertFalse(said.getFirst().equals(PASSED), said::toString);
        assertEquals(PASSED, said.getLast());
    }

    @ParameterizedTest
    @ValueSource(strings = {"image", "release"})
    void shouldNotStartTheBuildWhenThereIsNoLogin(String tool) throws Exception {
        List<String> said =
                run(
                        """
                        (cd "$TOOLS/.."; cp -r --parents tools/{image,release,setup.sh} \\
                            tools/src/{image,debian.sh} "$CASE")
                        ! tools/%s --push $R/$NAME 2>&1
                        """
                                .formatted(tool));

        assertEquals(1, said.size(), said::toString);
        assertTrue(said.getFirst().contains("needs a login"), said::toString);
    }

    /** The build needs Debian's mirror, so only skopeo runs in the registry's namespace. */
    @Test
    void shouldPushAndPinTheImageWhenTheLoginIsInDockersStore() throws Exception {
        Files.copy(BuiltPackage.find(), folder.resolve("weaved.deb"));
        String script =
                """
                umount /etc/hosts; NAME=team/whole:1
                cat >bin/skopeo <<SKOPEO
                #!/bin/sh
                echo "\\$*" >>$PWD/arguments
                exec nsenter --net=/proc/$PPID/root/run/netns/%s $(command -v skopeo) "\\$@"
                SKOPEO
                chmod +x bin/skopeo; hash -r
                store $R writer; config "$STORE"
                image weaved.deb
                grep -F "image: $R/$NAME@sha256:$(skopeo inspect --raw --tls-verify=false \\
                    docker://$R/$NAME | sha256sum | cut -c1-64)" weave.yaml
                cat arguments
                """
                        .formatted(registry.host().name());

        checked(outside(command(script)));
    }

    private List<String> run(String script) throws Exception {
        return checked(registry.host().run(command(script)).orFail());
    }

    private String[] command(String script) {
        return new String[] {
            "env",
            "--unset=XDG_RUNTIME_DIR",
            "--unset=XDG_CONFIG_HOME",
            "--unset=DOCKER_CONFIG",
            "--unset=REGISTRY_AUTH_FILE",
            "--unset=SUDO_UID",
            "--unset=GNUPGHOME",
            "CASE=" + folder,
            "SHARED=" + shared,
            "TOOLS=" + Path.of("").toAbsolutePath(),
            "PASSWORD=" + TokenRegistry.PASSWORD,
            "TOKEN=" + TokenRegistry.IDENTITY_TOKEN,
            "WRITER=" + TokenRegistry.auth("writer"),
            "STORE={\"credsStore\": \"pass\"}",
            "HUB=https://index.docker.io/v1/",
            "unshare",
            "--mount",
            "bash",
            "-ec",
            PRELUDE + script
        };
    }

    /** The output has no secret, and no temporary file is left. */
    private List<String> checked(String said) throws Exception {
        for (String secret :
                List.of("pa55", TokenRegistry.IDENTITY_TOKEN, TokenRegistry.auth("writer"))) {
            assertFalse(said.contains(secret), said);
        }
        try (var left = Files.list(folder.resolve("tmp"))) {
            assertEquals(List.of(), left.toList());
        }
        return said.lines().toList();
    }

    /** Runs a command that needs this machine's network. */
    static String outside(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), said);
        return said;
    }
}
