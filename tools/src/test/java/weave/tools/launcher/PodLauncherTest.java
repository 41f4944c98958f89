package weave.tools.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;

/** Runs libexec/kubernetes with its own /etc and network, and a weaved that prints its input. */
@Privileged
class PodLauncherTest {
    private static final String DIRECTORY = "--password-file=/etc/weave/passwords";

    @TempDir private Path folder;

    private Path secret;

    @BeforeEach
    void unpack() throws IOException {
        secret = Files.createDirectories(folder.resolve("etc/weave/passwords"));
        script("libexec/kubernetes", Files.readString(Path.of("src/main/dist/libexec/kubernetes")));
        script("bin/weaved", "#!/bin/sh\necho \"$* variable=<${WEAVE_PASSWORD-unset}>\"\n");
        script("bin/weave", "#!/bin/sh\n");
        script("libexec/kubernetes-probe", "#!/bin/sh\n");
        script("bin/modprobe", "#!/bin/sh\n");
    }

    private void script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    /** As the kubelet lays it out. */
    private void key(String name, String value) throws IOException {
        Files.writeString(Files.createDirectories(secret.resolve("..data")).resolve(name), value);
        Files.createSymbolicLink(secret.resolve(name), Path.of("..data", name));
    }

    private String run(Map<String, String> variables) throws Exception {
        String commands =
                "mount -t tmpfs none /dev/shm && mount --bind $0/etc /etc"
                        + " && exec $0/libexec/kubernetes";
        ProcessBuilder builder =
                new ProcessBuilder(
                        "unshare", "--mount", "--net", "sh", "-c", commands, folder.toString());
        builder.environment().clear();
        builder.environment().put("PATH", folder.resolve("bin") + ":/usr/bin:/bin");
        builder.environment().putAll(variables);
        Process process = builder.redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    @Test
    void shouldUseTheDirectoryWhenTheSecretIsMounted() throws Exception {
        key("next", "second");
        String output = run(Map.of());
        assertTrue(output.contains(DIRECTORY + " variable=<unset>"), output);

        key("weave-passwd", "first *\n");
        output = run(Map.of("WEAVE_PASSWORD", "first *\n"));
        assertTrue(output.contains(DIRECTORY + " variable=<unset>"), output);
    }

    @Test
    void shouldPassTheFlowSwitchesWhenTheyAreSet() throws Exception {
        assertFalse(run(Map.of()).contains("--flow"));
        assertTrue(run(Map.of("FLOWS", "0")).contains(" --flows=0 "));
        assertTrue(run(Map.of("FLOW_METRICS", "1")).contains(" --flow-metrics=1 "));
    }

    @Test
    void shouldPassTheTranslationSwitchWhenItIsSet() throws Exception {
        assertFalse(run(Map.of()).contains("--service-translation"));
        assertTrue(run(Map.of("SERVICE_TRANSLATION", "0")).contains(" --service-translation=0 "));
    }

    @Test
    void shouldHandOverOnlyWhenTheManifestNamesThePod() throws Exception {
        assertFalse(run(Map.of()).contains("--handover"));
        String output = run(Map.of("WEAVE_POD_NAME", "weave-net-x"));
        assertTrue(output.contains(" --handover --daemon-pod=weave-net-x"), output);
    }

    @Test
    void shouldKeepTheVariableWhenNoSecretIsMounted() throws Exception {
        Files.createDirectory(secret.resolve("..data"));
        String output = run(Map.of("WEAVE_PASSWORD", "first"));
        assertTrue(output.contains("variable=<first>"), output);
        assertFalse(output.contains(DIRECTORY) || output.contains("transition"), output);
    }

    @Test
    void shouldKeepTheOperatorsPasswordWhenItIsNotFromTheSecret() throws Exception {
        key("weave-passwd", "first\n");
        String output = run(Map.of("WEAVE_PASSWORD", "first"));
        assertTrue(output.contains("WEAVE_PASSWORD is not in the Secret"), output);
        assertTrue(output.contains("variable=<first>"), output);
        assertFalse(output.contains(DIRECTORY), output);

        output = run(Map.of("EXTRA_ARGS", "--password=own"));
        assertFalse(output.contains(DIRECTORY), output);
    }

    @Test
    void shouldEnableTheTransitionWhenItsVariableIsSet() throws Exception {
        String output = run(Map.of("ENCRYPTION_TRANSITION", "1"));
        assertTrue(output.contains("--encryption-transition=1"), output);
    }

    @Test
    void shouldPassTheIpv6SettingsWhenTheyAreSet() throws Exception {
        assertFalse(run(Map.of()).contains("--ipv6"));
        assertTrue(run(Map.of("IPV6_PREFIX", "none")).contains(" --ipv6-prefix= "));
        assertTrue(
                run(Map.of("IPV6_PREFIX", "fd00::/56", "IPV6_ONLY", "1"))
                        .contains(" --ipv6-prefix=fd00::/56 --ipv6-only=1 "));
    }
}
