package weave.tools.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** A Docker of the test's own, on one of its hosts, with one image that holds busybox. */
final class Docker implements AutoCloseable {
    static final String IMAGE = "busy";

    /** Busybox with what it is linked to, as the tar that becomes the image. */
    private static final String MAKE_IMAGE =
            """
            set -e
            program=$(command -v busybox)
            mkdir -p "$1/bin"
            cp "$program" "$1/bin/busybox"
            for library in $(ldd "$program" 2>/dev/null | grep -o '/[^ )]*'); do
                mkdir -p "$1$(dirname "$library")"
                cp -L "$library" "$1$library"
            done
            for name in sh sleep; do ln -s busybox "$1/bin/$name"; done
            tar -C "$1" -cf "$1.tar" .
            """;

    private final Host host;
    private final Path folder;
    private final boolean isInstalled;
    private final List<String> command;
    private Process daemon;

    /** Starts one that makes no networks; returns when it has the image. */
    Docker(Host host) throws IOException {
        this(
                host,
                false,
                List.of(
                        "dockerd",
                        "--exec-root=" + host.folder().resolve("docker/exec"),
                        "--bridge=none",
                        "--iptables=false",
                        "--ip-forward=false"));
    }

    private Docker(Host host, boolean isInstalled, List<String> program) throws IOException {
        this.host = host;
        this.folder = host.folder().resolve("docker");
        this.isInstalled = isInstalled;
        this.command = new ArrayList<>(program);
        command.addAll(
                List.of(
                        "--host=" + endpoint(),
                        "--data-root=" + folder.resolve("data"),
                        "--pidfile=" + folder.resolve("pid"),
                        "--storage-driver=vfs"));
        Files.createDirectories(folder);
        start();
        Path root = folder.resolve("image");
        host.namespace().run("sh", "-c", MAKE_IMAGE, "sh", root.toString()).orFail();
        docker("import", root + ".tar", IMAGE).orFail();
    }

    /**
     * Starts one as hosts have it: with a bridge and published ports, its socket in {@code /run},
     * and plugins of that host only.
     *
     * @param host whose mounts are kept
     */
    static Docker installed(Host host, String... flags) throws IOException {
        return installed(host, "", flags);
    }

    /** The same with the programs of {@link Sid}, if this run has them. */
    static Docker newest(Host host, String... flags) throws IOException {
        return installed(
                host, Sid.USR.map(usr -> usr + "/sbin:" + usr + "/bin:").orElse(""), flags);
    }

    private static Docker installed(Host host, String programs, String... flags)
            throws IOException {
        // As on a machine: who has it mounted sees what Docker mounts there.
        host.run(List.of("mount", "--make-shared", "/run")).orFail();
        // The plugin writes a file there, which must not reach the machine's own Docker.
        Path settings = Files.createDirectories(host.folder().resolve("etc-docker"));
        host.run(List.of("mount", "--bind", "--mkdir", settings.toString(), "/etc/docker"))
                .orFail();
        List<String> program =
                new ArrayList<>(
                        List.of(
                                "env",
                                "PATH=" + programs + System.getenv("PATH"),
                                "dockerd",
                                "--host=unix:///run/docker.sock"));
        program.addAll(List.of(flags));
        return new Docker(host, true, program);
    }

    /** Starts it again, with all that it had. */
    void start() {
        launch();
        awaitAnswers();
    }

    /** Waits until one that was launched answers. */
    void awaitAnswers() {
        Await.until(
                () -> "dockerd answers: " + log(),
                Host.SOON,
                () -> {
                    if (!daemon.isAlive()) {
                        throw new AssertionError("dockerd ended: " + log());
                    }
                    return answers();
                });
    }

    /** The same, without waiting for anything. */
    void launch() {
        Path log = folder.resolve("log");
        if (isInstalled) {
            daemon = host.start(log, command);
            return;
        }
        // Not by `ip netns exec`, which takes the control groups out of sight.
        List<String> whole =
                new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + host.namespace().name()));
        whole.addAll(command);
        try {
            daemon =
                    new ProcessBuilder(whole)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean answers() {
        return docker("ps").exit() == 0;
    }

    /** Ends it as a service manager does. Its containers end, but with {@code --live-restore}. */
    void stop() {
        daemon.destroy();
        try {
            if (!daemon.waitFor(30, TimeUnit.SECONDS)) {
                daemon.descendants().forEach(ProcessHandle::destroyForcibly);
                daemon.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Ends it without a chance to end its containers. */
    void kill() {
        // The next one would take a containerd that is about to end for its own.
        List<ProcessHandle> children = daemon.descendants().toList();
        daemon.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        daemon.onExit().join();
        children.forEach(child -> child.onExit().join());
    }

    /** As {@code --docker-api} has it. */
    String endpoint() {
        return "unix://" + folder.resolve("docker.sock");
    }

    /** Runs a container that sleeps, without any network unless told; its id. */
    String sleeper(String name, String... options) {
        List<String> run = new ArrayList<>(List.of("run", "-d", "--name=" + name));
        if (List.of(options).stream().noneMatch(option -> option.startsWith("--net"))) {
            run.add("--net=none");
        }
        run.addAll(List.of(options));
        run.addAll(List.of(IMAGE, "sleep", "600"));
        return docker(run.toArray(String[]::new)).orFail().strip();
    }

    /** Runs a program of busybox in a container. */
    NetworkNamespace.Result exec(String container, String... program) {
        List<String> exec = new ArrayList<>(List.of("exec", container, "busybox"));
        exec.addAll(List.of(program));
        return docker(exec.toArray(String[]::new));
    }

    NetworkNamespace.Result docker(String... arguments) {
        List<String> whole = new ArrayList<>(List.of("docker", "--host=" + endpoint()));
        whole.addAll(List.of(arguments));
        return host.namespace().run(whole.toArray(String[]::new));
    }

    /** What it has said since the host was made. */
    String log() {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        if (!daemon.isAlive()) {
            start();
        }
        List<String> remove = new ArrayList<>(List.of("rm", "-f", "-v"));
        remove.addAll(docker("ps", "-aq").stdout().lines().toList());
        docker(remove.toArray(String[]::new));
        stop();
        try {
            endShims();
            unmount();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * With what they run: Docker forgets a plugin that ends while it is being enabled or disabled.
     */
    private void endShims() throws IOException, InterruptedException {
        Process list = new ProcessBuilder("ip", "netns", "pids", host.namespace().name()).start();
        List<String> pids = list.inputReader().readAllLines();
        list.waitFor();
        for (String pid : pids) {
            ProcessHandle process = ProcessHandle.of(Long.parseLong(pid)).orElse(null);
            if (process != null
                    && process.info().command().orElse("").contains("/containerd-shim")) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    /** What it leaves mounted, such as the host's own namespace. */
    private void unmount() throws IOException, InterruptedException {
        for (String line : Files.readAllLines(Path.of("/proc/self/mounts"))) {
            String point = line.split(" ")[1];
            if (point.startsWith(folder.toString())) {
                new ProcessBuilder("umount", point).start().waitFor();
            }
        }
    }
}
