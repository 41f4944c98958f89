package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.testkit.NetworkNamespace;

/** A Podman with the netavark backend and folders of its own, on a host that keeps its mounts. */
final class NetavarkPodman {
    private final Host host;
    private final Path folder;

    NetavarkPodman(Host host) throws IOException {
        this.host = host;
        this.folder = Files.createDirectories(host.folder().resolve("podman"));
        Path installation = installation();
        Files.writeString(
                folder.resolve("containers.conf"),
                """
                [containers]
                apparmor_profile = "unconfined"
                default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
                default_capabilities = ["NET_RAW"]
                [engine]
                cgroup_manager = "cgroupfs"
                events_logger = "none"
                lock_type = "file"
                runtime = "runc"
                conmon_path = ["%1$s/bin/conmon"]
                helper_binaries_dir = ["%1$s/lib/podman"]
                [network]
                network_backend = "netavark"
                netavark_plugin_dirs = ["%2$s/plugins"]
                network_config_dir = "%2$s/networks"
                """
                        .formatted(installation, folder));
        Path wrapper = Files.createDirectories(folder.resolve("bin")).resolve("podman");
        Files.writeString(
                wrapper,
                """
                #!/bin/sh
                export PODMAN_IGNORE_CGROUPSV1_WARNING=1
                CONTAINERS_CONF=%2$s/containers.conf exec %1$s/bin/podman --root=%2$s/data \\
                    --runroot=/run/podman --storage-driver=vfs "$@"
                """
                        .formatted(installation, folder));
        Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path programs = Files.createDirectories(folder.resolve("root/bin"));
        Files.copy(Busybox.program(), programs.resolve("busybox"));
        Files.writeString(folder.resolve("root/index.html"), "hello\n");
    }

    /** Where {@code install_podman} of tools/setup.sh puts the versions that it pins. */
    private static Path installation() throws IOException {
        String setup = Files.readString(Path.of(System.getProperty("basedir", "."), "setup.sh"));
        Matcher pinned =
                Pattern.compile("(?m)^PODMAN_VERSION=(.+)\nNETAVARK_VERSION=(.+)$").matcher(setup);
        assertTrue(pinned.find(), "tools/setup.sh pins no Podman");
        String home = System.getenv().getOrDefault("HOME", "/root");
        Path installation =
                Path.of(
                        System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache"),
                        "weaved",
                        "podman-" + pinned.group(1) + "-" + pinned.group(2));
        assertTrue(
                Files.exists(installation.resolve("complete")),
                installation + " is missing: tools/check downloads it");
        return installation;
    }

    /** Runs {@code weave setup-cni} with further options. */
    NetworkNamespace.Result setUp(String... options) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "PATH=" + folder.resolve("bin") + ":" + System.getenv("PATH"),
                                Host.WEAVE,
                                "setup-cni",
                                "--bin-dir=" + folder.resolve("cni"),
                                "--conf-dir=" + folder.resolve("cni"),
                                "--podman-plugin-dir=" + folder.resolve("plugins")));
        command.addAll(List.of(options));
        return host.run(command);
    }

    /** Where this Podman keeps its networks. */
    Path networks() {
        return folder.resolve("networks");
    }

    /** Runs {@code podman}; the arguments are separated by blanks. */
    NetworkNamespace.Result run(String arguments) {
        List<String> command = new ArrayList<>(List.of(folder.resolve("bin/podman").toString()));
        command.addAll(List.of(arguments.split(" ")));
        return host.run(command);
    }

    /** Starts a container that serves "hello" on port 8000; the output is its id. */
    NetworkNamespace.Result serve(String options) {
        return run(
                "run -d %s --rootfs %s /bin/busybox httpd -f -p 8000 -h /"
                        .formatted(options, folder.resolve("root")));
    }

    /** Runs a command of BusyBox as the first process of a new container. */
    NetworkNamespace.Result runToEnd(String options, String command) {
        return run(
                "run --rm %s --rootfs %s /bin/busybox %s"
                        .formatted(options, folder.resolve("root"), command));
    }

    /** Runs a command of BusyBox in a container. */
    NetworkNamespace.Result exec(String container, String command) {
        return run("exec " + container + " /bin/busybox " + command);
    }

    void removeAll() {
        run("rm -f -t=0 -a").orFail();
    }
}
