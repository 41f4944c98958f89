package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;

/**
 * The real systemd-networkd or NetworkManager in a host's network namespace. It has its own D-Bus,
 * {@code /run} and {@code /etc}, which the daemon does not see, like one in a pod. Its processes
 * end with the namespace.
 */
final class HostManager {
    /** With a read-only /sys, neither manager waits for udev. */
    private static final String MOUNTS =
            """
            [ -z "$1" ] || mount -t overlay programs -o "lowerdir=$1/usr:/usr" /usr
            mount -t tmpfs run /run
            mkdir -p /run/etc /run/work /run/dbus /run/systemd/netif
            chown systemd-network: /run/systemd/netif
            mount -t overlay etc -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work /etc
            rm -rf /etc/systemd/network /etc/NetworkManager
            mount -t tmpfs none /usr/lib/systemd/network
            mount -t tmpfs none /var/lib
            mount -o remount,bind,ro /sys
            dbus-daemon --system --nofork --nopidfile --nosyslog &
            timeout 90 sh -c 'until [ -S /run/dbus/system_bus_socket ]; do sleep 0.05; done'
            exec sleep 100000
            """;

    private final Host host;
    private final String command;
    private final long holder;
    private Process manager;

    private HostManager(Host host, String programs, String command) {
        this.host = host;
        this.command = command;
        holder =
                host.namespace()
                        .start(
                                log(), "unshare", "--mount", "--uts", "sh", "-ec", MOUNTS, "sh",
                                programs)
                        .pid();
        Await.until(
                () -> "mounts are there: " + host.namespace().run("cat", log().toString()),
                Host.SOON,
                () ->
                        host.namespace()
                                .run("cat", "/proc/" + holder + "/comm")
                                .stdout()
                                .equals("sleep\n"));
    }

    static HostManager networkd(Host host) {
        return new HostManager(host, "", "/lib/systemd/systemd-networkd");
    }

    /** It leaves the links alone that the host has so far. */
    static HostManager networkManager(Host host) {
        String home = System.getenv().getOrDefault("HOME", "/root");
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache");
        Path programs = Path.of(cache, "weaved", "network-manager");
        assertTrue(
                Files.exists(programs.resolve("complete")),
                programs + " is missing: tools/check downloads it");
        HostManager manager = new HostManager(host, programs.toString(), "NetworkManager --debug");
        String present = manager.run("ls /sys/class/net").orFail().strip().replace('\n', ';');
        manager.write(
                "/etc/NetworkManager/NetworkManager.conf",
                """
                [main]
                dns=none
                hostname-mode=none
                auth-polkit=false
                [keyfile]
                unmanaged-devices=%s
                """
                        .formatted(present));
        return manager;
    }

    HostManager write(String file, String content) {
        String script = "printf %s \"$1\" | install -Dm644 /dev/stdin \"$0\"";
        host.namespace().run(inside("sh", "-c", script, file, content)).orFail();
        return this;
    }

    /** Starts it, after it has ended if it runs. */
    void restart() throws InterruptedException {
        if (manager != null) {
            manager.destroy();
            manager.waitFor();
        }
        manager = host.namespace().start(log(), inside("sh", "-c", "exec " + command));
    }

    /** Runs a shell command as the host's operator, whose umask is strict. */
    Result run(String script) {
        return host.namespace().run(inside("sh", "-ec", "umask 077; " + script));
    }

    /** Repeats a shell command until it succeeds. */
    void await(String script) {
        Await.until(() -> script + ": " + run(script), Host.SOON, () -> run(script).exit() == 0);
    }

    private String[] inside(String... words) {
        List<String> enter = List.of("nsenter", "--target=" + holder, "--mount", "--uts");
        return Stream.concat(enter.stream(), Stream.of(words)).toArray(String[]::new);
    }

    private Path log() {
        return host.folder().resolve("manager.log");
    }
}
