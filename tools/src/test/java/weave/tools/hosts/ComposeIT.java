package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * The services of one compose file on two hosts, the second with the Docker and Compose of {@link
 * Sid} in a soak run.
 */
@Privileged
@Tag(Sid.TAG)
class ComposeIT {
    /**
     * Each says its name by HTTP. 172.17.0.1 is Docker's bridge, where weaved answers for names.
     */
    private static final String FILE =
            """
            version: "3"
            x-service: &service
              image: busy
              command: sh -c "busybox hostname >/bin/name; exec busybox httpd -f -h /bin"
              stop_signal: KILL
              restart: always
              dns: 172.17.0.1
              networks: [mesh]
            services:
              web:
                <<: *service
                hostname: web
                ports: ["80:80"]
              shop:
                <<: *service
                hostname: shop
                networks:
                  mesh:
                    aliases: [till]
              db:
                <<: *service
                hostname: db
                mac_address: 0a:00:00:00:00:07
                networks:
                  mesh:
                    ipv4_address: 10.40.7.7
            networks:
              mesh:
                driver: weavemesh
                ipam:
                  driver: weavemesh
                  config: [{subnet: 10.40.0.0/16}]
            """;

    private static final String WEAVE = "--network=weave";

    /** So that Docker does not wait for programs that do not mind being asked to end. */
    private static final String QUICK = "--stop-signal=KILL";

    private static final int MANY = 100;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Docker first;
    private Docker second;

    /** Starts both Dockers with further flags. */
    private void startHosts(String... flags) throws IOException {
        one = lab.host("one").keepMounts();
        two = lab.host("two").keepMounts();
        lab.cable(one, two);
        first = Docker.installed(one, flags);
        second = Docker.newest(two, flags);
        startWeaved(one);
        startWeaved(two);
        one.awaitConnectedTo(two);
    }

    private void startWeaved(Host host) {
        host.start("--plugin", (host == one ? two : one).address());
    }

    @AfterEach
    void stopDocker() {
        for (Docker docker : new Docker[] {first, second}) {
            if (docker != null) {
                docker.close();
            }
        }
    }

    /** Starts services of the file on a host. */
    private NetworkNamespace.Result compose(Docker docker, String... arguments) {
        try {
            Path file = lab.folder().resolve("app/docker-compose.yml");
            Files.createDirectories(file.getParent());
            Files.writeString(file, FILE);
            List<String> command = new ArrayList<>();
            command.add("env");
            command.add("DOCKER_HOST=" + docker.endpoint());
            command.add(docker == first ? "docker-compose" : Sid.COMPOSE);
            command.add("--file=" + file);
            command.addAll(List.of(arguments));
            return (docker == first ? one : two).namespace().run(command.toArray(String[]::new));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String container(Docker docker, String service) {
        return docker.docker("ps", "-qf", "label=com.docker.compose.service=" + service)
                .orFail()
                .strip();
    }

    private static void awaitSays(Docker docker, String service, String name, String who) {
        Await.until(
                () -> service + " hears of " + name + ": " + says(docker, service, name),
                Host.SOON,
                () -> says(docker, service, name).stdout().equals(who + "\n"));
    }

    private static NetworkNamespace.Result says(Docker docker, String service, String name) {
        String url = "http://" + name + "/name";
        String container = container(docker, service);
        return docker.exec(container, "timeout", "3", "busybox", "wget", "-qO-", url);
    }

    private void awaitAllJoined() {
        awaitSays(first, "web", "shop.weave.local", "shop");
        awaitSays(first, "web", "till.weave.local", "shop");
        awaitSays(first, "web", "db.weave.local", "db");
        awaitSays(second, "db", "web.weave.local", "web");
        awaitSays(second, "shop", "10.40.7.7", "db");
    }

    @Test
    void shouldJoinServicesOfTwoHosts() throws IOException {
        startHosts();
        startAll();
        assertEquals(
                "web\n",
                two.namespace()
                        .run("busybox", "wget", "-qO-", "http://" + one.address() + "/name")
                        .orFail(),
                "a published port");
        String addresses = second.exec(container(second, "db"), "ip", "addr").orFail();
        assertTrue(addresses.contains("0a:00:00:00:00:07"), addresses);

        first.sleeper("guest", QUICK, "--label=com.docker.compose.service=guest");
        first.docker("network", "disconnect", "none", "guest").orFail();
        first.docker("network", "connect", "--alias=visitor", "app_mesh", "guest").orFail();
        awaitSays(first, "guest", "10.40.7.7", "db");
        Await.until(
                "a name that was given later",
                Host.SOON,
                () ->
                        second.exec(container(second, "db"), "ping", "-c1", "visitor.weave.local")
                                        .exit()
                                == 0);
        first.docker("network", "disconnect", "app_mesh", "guest").orFail();
        assertFalse(first.exec("guest", "ping", "-c1", "-W1", "10.40.7.7").exit() == 0);
        first.docker("rm", "-f", "guest").orFail();

        compose(first, "down").orFail();
        compose(second, "down").orFail();
        assertEquals(
                1,
                second.docker("network", "ls", "-qf", "driver=weavemesh").stdout().lines().count(),
                "weave");
    }

    private void startAll() {
        compose(first, "up", "-d", "web").orFail();
        compose(second, "up", "-d", "shop", "db").orFail();
        awaitAllJoined();
    }

    /** Docker does not have its networks made again. */
    @Soak
    @Test
    void shouldJoinThemAgainWhoeverStartsAnewInWhateverOrder() throws IOException {
        startHosts();
        startAll();
        restartEverythingOf(one, first);
        // Docker gives up what it cannot start then.
        awaitAllJoinedAfter(
                "Docker while there was no weaved",
                () -> {
                    two.kill();
                    second.stop();
                    second.start();
                    startWeaved(two);
                });
    }

    @Soak
    @Test
    void shouldKeepThemJoinedWhileDockerIsAway() throws IOException {
        startHosts("--live-restore");
        startAll();
        restartEverythingOf(two, second);
    }

    private void restartEverythingOf(Host host, Docker docker) {
        awaitAllJoinedAfter(
                "weaved",
                () -> {
                    host.terminate();
                    startWeaved(host);
                });
        awaitAllJoinedAfter(
                "Docker",
                () -> {
                    docker.stop();
                    docker.start();
                });
        awaitAllJoinedAfter(
                "Docker, then weaved",
                () -> {
                    docker.stop();
                    host.terminate();
                    docker.launch();
                    startWeaved(host);
                    docker.awaitAnswers();
                });
        awaitAllJoinedAfter(
                "weaved, then Docker",
                () -> {
                    host.terminate();
                    docker.stop();
                    startWeaved(host);
                    docker.start();
                });
        awaitAllJoinedAfter(
                "a power failure",
                () -> {
                    host.kill();
                    docker.kill();
                    startWeaved(host);
                    docker.start();
                });
    }

    private void awaitAllJoinedAfter(String restart, Runnable work) {
        work.run();
        try {
            awaitAllJoined();
        } catch (AssertionError apart) {
            throw new AssertionError("after a restart of " + restart, apart);
        }
    }

    @Alone
    @Soak
    @Test
    void shouldStartManyAtOnce() throws Exception {
        startHosts();
        for (Docker docker : List.of(first, second)) {
            Await.until(
                    "the network is there",
                    Host.SOON,
                    () -> docker.docker("network", "inspect", "weave").exit() == 0);
        }
        List<Future<String>> starts = new ArrayList<>();
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < MANY; i++) {
                String name = "many" + i;
                starts.add(all.submit(() -> second.sleeper(name, WEAVE, QUICK)));
            }
        }
        for (Future<String> start : starts) {
            start.get();
        }
        first.sleeper("client", WEAVE, QUICK, "--dns=172.17.0.1");
        for (int i = 0; i < MANY; i++) {
            String name = "many" + i + ".weave.local";
            Await.until(
                    () -> name + " answers",
                    Host.SOON,
                    () -> first.exec("client", "ping", "-c1", "-W1", name).exit() == 0);
        }
    }
}
