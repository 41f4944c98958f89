package weave.tools.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** The mount namespace of a host's programs, with a /run of its own. */
final class HostMounts implements AutoCloseable {
    /**
     * Two machines have a /run each; the two hosts of a test share the machine's. The names of
     * namespaces stay, and what is in /run/weave outlives the daemon.
     */
    private static final String OWN_RUN =
            """
            mkdir -p "$1/netns" "$1/weave" && mount --rbind /run/netns "$1/netns" \\
                && mount -t tmpfs weaved /run && mkdir /run/netns /run/weave \\
                && mount --rbind "$1/netns" /run/netns && mount --bind "$1/weave" /run/weave \\
                && shift && exec "$@"
            """;

    /** What the kernel tells of this namespace, and of the machine's control groups. */
    private static final String KEPT_SYS =
            """
            mkdir -p "$1" && mount --rbind /sys/fs/cgroup "$1" && mount -t sysfs sysfs /sys \\
                && mount --rbind "$1" /sys/fs/cgroup && shift && exec "$@"
            """;

    private final NetworkNamespace namespace;
    private final Path folder;

    /** Keeps the mount namespace alive; null while each program gets a new one. */
    private Process holder;

    HostMounts(NetworkNamespace namespace, Path folder) {
        this.namespace = namespace;
        this.folder = folder;
    }

    /** From now on all programs share one mount namespace. */
    void keep() {
        List<String> command =
                new ArrayList<>(
                        List.of("nsenter", "--net=/run/netns/" + namespace.name(), "unshare"));
        // Not by `ip netns exec`, which takes the control groups out of sight.
        command.addAll(List.of("--mount", "--propagation=slave", "sh", "-c", KEPT_SYS, "sh"));
        command.add(folder.resolve("cgroup").toString());
        command.addAll(List.of(around(List.of("sleep", "100000"))));
        try {
            holder = new ProcessBuilder(command).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String name = "/proc/" + holder.pid() + "/comm";
        Await.until(
                "mounts are there",
                Host.SOON,
                () -> namespace.run("cat", name).stdout().equals("sleep\n"));
    }

    /** The command line that runs this command with the host's mounts. */
    String[] around(List<String> command) {
        List<String> whole =
                new ArrayList<>(
                        holder == null
                                ? List.of(
                                        "sh", "-c", OWN_RUN, "sh", folder.resolve("run").toString())
                                : List.of("nsenter", "--mount=/proc/" + holder.pid() + "/ns/mnt"));
        whole.addAll(command);
        return whole.toArray(String[]::new);
    }

    @Override
    public void close() {
        if (holder != null) {
            holder.destroyForcibly();
        }
    }
}
