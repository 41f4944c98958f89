package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.packaged.BuiltPackage;

/**
 * A swarm of two with the managed plugin; in a soak run the worker has the Docker of {@link Sid}.
 */
@Privileged
@Tag(Sid.TAG)
class DockerSwarmIT {
    private static final String PLUGIN = "weaved";

    @TempDir private static Path folder;

    private static Path plugin;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Docker manager;
    private Docker worker;

    /** Has {@code tools/image} make it. */
    @BeforeAll
    static void buildPlugin() throws Exception {
        Path built = BuiltPackage.find();
        Path copy = Files.copy(built, folder.resolve(built.getFileName()));
        Path log = folder.resolve("image.log");
        int status =
                new ProcessBuilder(
                                "../tools/image", "--docker-plugin", "--package", copy.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start()
                        .waitFor();
        assertEquals(0, status, Files.readString(log));
        try (var folders = Files.newDirectoryStream(folder, "*-docker-plugin-*")) {
            plugin = folders.iterator().next();
        }
    }

    @BeforeEach
    void startDocker() throws Exception {
        one = lab.host("one").keepMounts();
        two = lab.host("two").keepMounts();
        lab.cable(one, two);
        manager = Docker.installed(one);
        worker = Docker.newest(two);
        install(manager, one);
        install(worker, two);
    }

    /** Both hosts of the test have the name of one machine. */
    private static void install(Docker docker, Host host) {
        docker.docker("plugin", "create", PLUGIN, plugin.toString()).orFail();
        String flags = "--name=" + host.peerName() + " --nickname=" + host.nickname();
        docker.docker("plugin", "set", PLUGIN, "EXTRA_ARGS=" + flags).orFail();
    }

    @AfterEach
    void stopDocker() {
        for (Docker docker : new Docker[] {worker, manager}) {
            if (docker != null) {
                docker.docker("swarm", "leave", "--force");
                // Else its processes outlive Docker, which goes on trying to start it.
                docker.docker("plugin", "disable", "--force", PLUGIN);
                docker.docker("plugin", "rm", "--force", PLUGIN);
                docker.close();
            }
        }
    }

    @Soak
    @Test
    void shouldJoinTheContainersOfAService() {
        formSwarm();
        manager.docker("network", "create", "--driver=weaved:latest", "--attachable", "net")
                .orFail();
        manager.docker(
                        "service",
                        "create",
                        "--detach",
                        "--name=web",
                        "--endpoint-mode=dnsrr",
                        "--network=net",
                        "--replicas=2",
                        "--replicas-max-per-node=1",
                        "--no-resolve-image",
                        Docker.IMAGE,
                        "sh",
                        "-c",
                        "busybox hostname >/bin/name; busybox httpd -f -h /bin")
                .orFail();
        Await.until(
                () -> "both run: " + manager.docker("service", "ps", "--no-trunc", "web").stdout(),
                Host.SOON,
                () -> !task(manager).isEmpty() && !task(worker).isEmpty());
        worker.sleeper("client", "--net=net", "--restart=always", "--stop-signal=KILL");
        awaitBothAnswer();

        // Docker starts its plugins before containers, and disables one that does not listen soon.
        worker.stop();
        startWorkerSlowly();
        awaitBothAnswer();
    }

    /** Holds the plugin's daemon back until Docker has connected to the plugin, or given up. */
    private void startWorkerSlowly() {
        int logged = worker.log().length();
        worker.launch();
        Await.until("the plugin's daemon starts", Host.SOON, () -> !daemonPid(two).isEmpty());
        long pid = Long.parseLong(daemonPid(two));
        two.signal("STOP", pid);
        try {
            Await.until(
                    () -> "Docker has started its plugins: " + worker.log(),
                    Host.SOON,
                    () -> worker.log().indexOf("Loading containers: start", logged) >= 0);
        } finally {
            two.signal("CONT", pid);
        }
        worker.awaitAnswers();
    }

    /** Empty if no daemon runs there. */
    private static String daemonPid(Host host) {
        String find =
                """
                for pid in $(ip netns pids "$0"); do
                    grep -qsa '[.]weaved.Weaved' /proc/$pid/cmdline && exec echo $pid
                done\
                """;
        return host.namespace().run("sh", "-c", find, host.namespace().name()).stdout().strip();
    }

    private void formSwarm() {
        for (Docker docker : List.of(manager, worker)) {
            docker.docker("plugin", "enable", PLUGIN).orFail();
        }
        manager.docker("swarm", "init", "--advertise-addr=" + one.address()).orFail();
        String token = manager.docker("swarm", "join-token", "-q", "worker").orFail().strip();
        worker.docker("swarm", "join", "--token=" + token, one.address()).orFail();
        one.awaitConnectedTo(two);
    }

    /** What the node's container of the service is called; empty if there is none. */
    private static String task(Docker node) {
        return node.docker("ps", "-q", "--filter=name=web").stdout().strip();
    }

    /** By Docker's own names, which a swarm has for all nodes. */
    private void awaitBothAnswer() {
        for (Docker node : List.of(manager, worker)) {
            Await.until(
                    () -> "both are asked in turn:\n" + state(),
                    Host.SOON,
                    () -> {
                        String answer =
                                worker.exec("client", "wget", "-qO-", "http://web/name").stdout();
                        return !answer.isBlank() && answer.strip().equals(task(node));
                    });
        }
    }

    private String state() {
        List<String> log = worker.log().lines().toList();
        return String.join(
                "\n",
                manager.docker("service", "ps", "--no-trunc", "web").stdout(),
                worker.docker("plugin", "ls").stdout(),
                worker.docker("inspect", "--format={{json .State}}", "client").stdout(),
                one.get("/status/connections"),
                String.join("\n", log.subList(Math.max(0, log.size() - 40), log.size())));
    }

    @Soak
    @Test
    void shouldConnectToWhoeverIsAManager() {
        formSwarm();
        String node = worker.docker("info", "-f", "{{.Swarm.NodeID}}").orFail().strip();
        // The manager's own address is a target until the daemon has dialled it.
        Await.until(
                "the only manager needs none",
                Host.SOON,
                () -> one.get("/status/targets").isEmpty());
        manager.docker("node", "promote", node).orFail();
        Await.until(
                "a new one", Host.SOON, () -> one.get("/status/targets").contains(two.address()));
        manager.docker("node", "demote", node).orFail();
        Await.until("it is none any more", Host.SOON, () -> one.get("/status/targets").isEmpty());
    }

    @Soak
    @Test
    void shouldLeaveAHostToTheDaemonThatItHas() {
        one.start();
        assertNotEquals(0, manager.docker("plugin", "enable", PLUGIN).exit());
        assertTrue(manager.log().contains("is another weaved running?"), manager.log());
        assertTrue(one.get("/status").contains(one.peerName()));
    }
}
