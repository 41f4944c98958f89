package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Containers of Podman's, where it has its networks by CNI. */
@Privileged
class PodmanIT {
    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private Path folder;

    @Test
    void shouldPlugInPodmansContainers() throws IOException {
        host = lab.host("one").keepMounts().start();
        CniRuntime installed = new CniRuntime(host);
        Box other = new Box(lab, "other");
        installed.add(other).orFail();
        folder = Files.createDirectories(host.folder().resolve("podman"));
        Files.writeString(
                folder.resolve("containers.conf"),
                """
                [containers]
                apparmor_profile = "unconfined"
                default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
                [engine]
                cgroup_manager = "cgroupfs"
                events_logger = "none"
                [network]
                network_backend = "cni"
                cni_plugin_dirs = ["%s"]
                network_config_dir = "%s"
                """
                        .formatted(installed.programs(), installed.configurations()));
        Files.createDirectories(folder.resolve("root/bin"));
        Files.copy(Busybox.program(), folder.resolve("root/bin/busybox"));

        podman(
                        "run",
                        "-d",
                        "--name=web",
                        "--network=weave:ip=10.32.7.7,mac=02:00:00:00:07:07",
                        "--rootfs",
                        folder.resolve("root").toString(),
                        "/bin/busybox",
                        "sleep",
                        "6000")
                .orFail();
        other.awaitReaches("10.32.7.7");
        String listed = host.weave("ps").orFail();
        assertTrue(listed.contains("web 02:00:00:00:07:07 10.32.7.7/12"), listed);
        podman("restart", "-t=0", "web").orFail();
        other.awaitReaches("10.32.7.7");
        podman("rm", "-f", "-t=0", "web").orFail();
        assertFalse(host.get("/ip").contains("10.32.7.7"), host.get("/ip"));
        assertEquals("", podman("ps", "-aq").orFail());
    }

    private NetworkNamespace.Result podman(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "CONTAINERS_CONF=" + folder.resolve("containers.conf"),
                                "podman",
                                // The other one that Debian has, crun, refuses some machines.
                                "--runtime=runc",
                                "--root=" + folder.resolve("data"),
                                "--runroot=" + folder.resolve("run"),
                                "--storage-driver=vfs"));
        command.addAll(List.of(arguments));
        return host.run(command);
    }
}
