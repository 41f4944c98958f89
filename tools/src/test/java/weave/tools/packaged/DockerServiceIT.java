package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The units of Docker and weaved under systemd, started in either order. */
@Privileged
@Soak
class DockerServiceIT {
    private static final String PREPARE =
            """
            mkdir -p /etc/weave /etc/docker /tmp/image/bin
            echo --plugin >/etc/weave/weaved.conf
            echo '{"storage-driver": "vfs", "data-root": "/tmp/docker"}' >/etc/docker/daemon.json
            dpkg -i /var/tmp/weaved.deb
            systemctl start docker
            program=$(command -v busybox)
            cp -L --parents $(ldd "$program" 2>/dev/null | grep -o '/[^ )]*') /etc/passwd /tmp/image
            cp "$program" /tmp/image/bin/sleep
            tar -C /tmp/image -cf - . | docker import - busy
            systemctl restart weaved
            run="docker run -d --stop-signal=KILL"
            $run --name=web --restart=on-failure --network=weave --ip=10.32.7.7 busy sleep 600
            $run --name=side --restart=always --network=container:web busy sleep 600
            $run --name=once --network=weave busy sleep 600
            """;

    private static final String STOP = "systemctl stop docker.socket docker weaved; ";
    private static final String RUNNING = "docker ps --format '{{.Names}}'";

    @Test
    void shouldRestartContainersWithoutDelayWhenEitherServiceStartsFirst(@TempDir Path folder)
            throws Exception {
        Path built = BuiltPackage.find();
        try (Machine machine = Machine.boot(folder)) {
            machine.copy(built, "/var/tmp/weaved.deb");
            machine.run(PREPARE);

            // systemctl queues one job at a time, and Before= orders only jobs that are queued.
            machine.run(STOP + "systemctl start --no-block weaved; systemctl start docker");
            machine.run("docker inspect -f '{{.State.Running}}' web | grep -q true");

            machine.run(STOP + "systemctl start docker");
            assertEquals("", machine.run(RUNNING));
            assertEquals("", machine.run("journalctl -u docker | grep 'locate plugin' || true"));
            machine.run("systemctl start weaved");
            Await.until(
                    () -> machine.run("docker ps -a; journalctl -u weaved"),
                    Duration.ofSeconds(90),
                    () ->
                            machine.run(RUNNING + "; weave dns-lookup web")
                                    .equals("side\nweb\n10.32.7.7\n"));

            machine.run("docker rm -f web side once; dpkg -P weaved");
            assertEquals("", machine.run("ls /etc/docker/plugins"));
        }
    }
}
