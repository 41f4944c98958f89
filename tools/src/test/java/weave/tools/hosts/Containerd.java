package weave.tools.hosts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/**
 * A containerd of the test's own, on one of its hosts, whose pods serve busybox's program by HTTP.
 */
final class Containerd implements AutoCloseable {
    private static final String MAKE_IMAGE =
            """
            set -e
            mkdir -p "$1/root/bin"
            cp "$(command -v busybox)" "$1/root/bin/busybox"
            ln -s busybox "$1/root/bin/httpd"
            tar -C "$1/root" -cf "$1/layer.tar" .
            id=$(sha256sum <"$1/layer.tar" | cut -d' ' -f1)
            cat >"$1/config.json" <<EOF
            {"architecture": "$(dpkg --print-architecture)", "os": "linux",
             "config": {"Cmd": ["/bin/httpd", "-f", "-p", "80", "-h", "/bin"]},
             "rootfs": {"type": "layers", "diff_ids": ["sha256:$id"]}}
            EOF
            cat >"$1/manifest.json" <<EOF
            [{"Config": "config.json", "RepoTags": ["weave.test/pause:1"],
              "Layers": ["layer.tar"]}]
            EOF
            tar -C "$1" -cf "$1/image.tar" manifest.json config.json layer.tar
            """;

    private final Host host;
    private final String programs;
    private final Path folder;
    private final Cri cri;
    private final List<String> pods = new ArrayList<>();
    private Process daemon;

    /**
     * Starts it; returns when it has the image.
     *
     * @param host whose mounts are kept
     * @param plugins the folder of the CNI plugins
     * @param configurations that of their configurations
     */
    Containerd(Host host, Path plugins, Path configurations) throws IOException {
        this(host, plugins, configurations, "");
    }

    /**
     * The same.
     *
     * @param programs a folder whose programs go before those that are installed; may be empty
     */
    Containerd(Host host, Path plugins, Path configurations, String programs) throws IOException {
        this.host = host;
        this.programs = programs;
        this.folder = host.folder().resolve("containerd");
        this.cri = new Cri(folder.resolve("socket"));
        Files.createDirectories(folder.resolve("image"));
        Files.writeString(
                folder.resolve("config.toml"),
                """
                version = 2
                root = "%1$s/root"
                state = "%1$s/state"
                disabled_plugins = ["io.containerd.internal.v1.opt"]
                [grpc]
                  address = "%1$s/socket"
                [plugins."io.containerd.grpc.v1.cri"]
                  sandbox_image = "weave.test/pause:1"
                  disable_apparmor = true
                  restrict_oom_score_adj = true
                  [plugins."io.containerd.grpc.v1.cri".containerd]
                    snapshotter = "native"
                  [plugins."io.containerd.grpc.v1.cri".cni]
                    bin_dir = "%2$s"
                    conf_dir = "%3$s"
                """
                        .formatted(folder, plugins, configurations));
        start();
        host.run(List.of("sh", "-c", MAKE_IMAGE, "sh", folder.resolve("image").toString()))
                .orFail();
        ctr("-n=k8s.io", "images", "import", folder.resolve("image/image.tar").toString()).orFail();
    }

    private List<String> command(String program, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of("env", "PATH=" + programs + ":" + System.getenv("PATH"), program));
        command.addAll(List.of(arguments));
        return command;
    }

    private void start() {
        daemon =
                host.start(
                        folder.resolve("log"),
                        command("containerd", "--config=" + folder.resolve("config.toml")));
        Await.until(
                () -> "containerd answers: " + log(), Host.SOON, () -> ctr("version").exit() == 0);
    }

    /** Its pods go on meanwhile. */
    void restart() {
        end();
        start();
    }

    private NetworkNamespace.Result ctr(String... arguments) {
        List<String> command = command("ctr", "--address=" + folder.resolve("socket"));
        command.addAll(List.of(arguments));
        return host.run(command);
    }

    /** Starts a pod; its id. */
    String run(String name, Map<String, String> annotations) throws IOException {
        return run(name, annotations, 0);
    }

    /**
     * @param port of the host that leads to port 80 of the pod; 0 for none
     */
    String run(String name, Map<String, String> annotations, int port) throws IOException {
        Cri.Message metadata = new Cri.Message().with(1, name).with(2, name).with(3, "default");
        Cri.Message pod = new Cri.Message().with(1, metadata);
        if (port != 0) {
            pod.with(5, new Cri.Message().with(2, 80).with(3, port));
        }
        annotations.forEach(
                (key, value) -> pod.with(7, new Cri.Message().with(1, key).with(2, value)));
        pod.with(8, new Cri.Message());
        byte[] answer = ask("RunPodSandbox", new Cri.Message().with(1, pod));
        String id = text(Cri.fields(answer).get(1));
        synchronized (pods) {
            pods.add(id);
        }
        return id;
    }

    /** The address that the runtime has for a pod. */
    String address(String id) throws IOException {
        byte[] status = Cri.fields(ask("PodSandboxStatus", new Cri.Message().with(1, id))).get(1);
        return text(Cri.fields(Cri.fields(status).get(5)).get(1));
    }

    /** The id of a pod's first process. */
    String process(String id) throws IOException {
        return Files.readString(
                folder.resolve("state/io.containerd.runtime.v2.task/k8s.io/" + id + "/init.pid"));
    }

    /** What the runtime says of itself, as kubelet asks; the texts in it can be read. */
    String status() throws IOException {
        return text(ask("Status", new Cri.Message()));
    }

    void remove(String id) throws IOException {
        ask("StopPodSandbox", new Cri.Message().with(1, id));
        ask("RemovePodSandbox", new Cri.Message().with(1, id));
        synchronized (pods) {
            pods.remove(id);
        }
    }

    private byte[] ask(String method, Cri.Message request) throws IOException {
        try {
            return cri.call(method, request);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; " + log(), e);
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String log() {
        try {
            List<String> lines = Files.readAllLines(folder.resolve("log"));
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 5), lines.size()));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void end() {
        daemon.destroy();
        try {
            if (!daemon.waitFor(30, TimeUnit.SECONDS)) {
                daemon.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (String pod : List.copyOf(pods)) {
            remove(pod);
        }
        end();
    }
}
