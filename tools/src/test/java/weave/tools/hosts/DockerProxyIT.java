package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.docker.proxy.Admission;
import weave.tools.docker.proxy.DockerProxy;
import weave.tools.docker.proxy.Interceptor;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.task.TestScheduler;

/** Docker's own client gets the same from a real Docker with the proxy and without. */
@Privileged
class DockerProxyIT {
    @RegisterExtension final Lab lab = new Lab();

    /** Changes nothing. */
    private static final class Nothing implements Interceptor {
        @Override
        public ObjectNode creating(String name, ObjectNode configuration) {
            return configuration;
        }

        @Override
        public void started(String container) {}

        @Override
        public ObjectNode committing(String container, ObjectNode configuration) {
            return configuration;
        }

        @Override
        public ObjectNode inspected(ObjectNode container) {
            return container;
        }

        @Override
        public ObjectNode executing(String container, ObjectNode configuration) {
            return configuration;
        }
    }

    @Test
    void shouldPassBothDirectionsOfProgramsInContainers() throws Exception {
        Host host = lab.host("one");
        Path socket = host.folder().resolve("proxy.sock");
        try (Docker docker = new Docker(host);
                DockerProxy _ = proxy(docker, socket)) {
            docker.sleeper("box");
            for (String command :
                    List.of(
                            "echo hello | $docker exec -i box busybox cat",
                            "seq 500000 | $docker exec -i box busybox md5sum",
                            "seq 500000 | $docker exec -i box busybox cat | md5sum",
                            "$docker exec box sh -c 'echo out; echo err >&2; exit 3'",
                            "true | $docker exec -i box sh -c 'busybox cat; busybox seq 200000'"
                                    + " | md5sum")) {
                same(host, docker, socket, command);
            }
        }
    }

    @Soak
    @Test
    void shouldShowTheSameOfContainersAndImages() throws Exception {
        Host host = lab.host("one");
        Path socket = host.folder().resolve("proxy.sock");
        Path files = Files.createDirectories(host.folder().resolve("files"));
        Files.writeString(files.resolve("Dockerfile"), "FROM busy\nCOPY big /big\nCMD cat /big\n");
        byte[] big = new byte[20_000_000];
        new Random(1).nextBytes(big);
        Files.write(files.resolve("big"), big);
        try (Docker docker = new Docker(host);
                DockerProxy _ = proxy(docker, socket)) {
            docker.docker(
                            "run",
                            "-d",
                            "--net=none",
                            "--name=talker",
                            Docker.IMAGE,
                            "sh",
                            "-c",
                            "for i in 1 2 3; do echo $i; busybox sleep 1; done; busybox seq 100000")
                    .orFail();
            String folder = files.toString();
            for (String command :
                    List.of(
                            "$docker logs -f talker | md5sum",
                            "$docker inspect talker",
                            "$docker ps -a --no-trunc --format '{{.ID}} {{.Names}}'",
                            "$docker run --rm -i --net=none busy busybox md5sum <"
                                    + folder
                                    + "/big",
                            "$docker run --rm --net=none busy sh -c 'echo a; echo b >&2; exit 4'",
                            "echo 'echo $((6*7)); exit' | $docker run --rm -i --net=none busy sh",
                            "tar -C " + folder + " -c . | $docker build -q --no-cache=false -",
                            "$docker save busy | tar -t | wc -l",
                            "$docker save busy | $docker load",
                            "$docker cp " + folder + "/big talker:/copy && echo done",
                            "$docker cp talker:/copy - | tar -xO | md5sum",
                            "$docker cp talker:/none -",
                            "$docker run --pull=never none",
                            "$docker events --since 1 --until $(date +%s) --filter type=image"
                                    + " | wc -l | grep -c .",
                            "$docker wait talker")) {
                same(host, docker, socket, command);
            }
        }
    }

    /** Whoever attaches to a container hears it from then on, and is heard until he has ended. */
    @Test
    void shouldAttachToWhatRuns() throws Exception {
        Host host = lab.host("one");
        Path socket = host.folder().resolve("proxy.sock");
        try (Docker docker = new Docker(host);
                DockerProxy _ = proxy(docker, socket)) {
            same(
                    host,
                    docker,
                    socket,
                    "$docker create -i --name=cat --net=none busy busybox cat >/dev/null"
                            + " && seq 100000 | $docker start -ai cat | md5sum;"
                            + " $docker logs cat | md5sum; $docker rm cat");
            same(
                    host,
                    docker,
                    socket,
                    "$docker run -d --name=late --net=none busy sh -c 'until test -e /go; do"
                            + " busybox sleep 0.1; done; busybox seq 99999; exit 5' >/dev/null;"
                            + " (sleep 1; $docker exec late busybox touch /go) &"
                            + " $docker attach --no-stdin late | md5sum; $docker wait late;"
                            + " $docker rm late");
            // With a terminal the client is another one.
            same(
                    host,
                    docker,
                    socket,
                    "script -qec '$docker run --rm -it --net=none busy sh -c \"busybox stty size;"
                            + " busybox tty\"' /dev/null </dev/null");
        }
    }

    /** What scripts for Weave Net do, and what an operator sees. */
    @Test
    void shouldServeDockersClientsWhileTheDaemonRuns() throws Exception {
        Host host = lab.host("one");
        Path socket = host.folder().resolve("proxy.sock");
        String command =
                "eval $($weave env) && docker ps -q | wc -l && eval $($weave env --restore)"
                        + " && echo ${DOCKER_HOST:-back}; docker $($weave config) ps -q | wc -l";
        try (Docker docker = new Docker(host)) {
            docker.sleeper("box");
            String[] flags = {
                "--docker-api=" + docker.endpoint(),
                "--proxy",
                "-H=unix://" + socket,
                "-H=tcp://127.0.0.1"
            };
            host.start(flags);
            assertEquals("1\nback\n1\n", shell(host, command).orFail());
            assertEquals("unix://" + socket + "\ntcp://127.0.0.1:12375\n", host.get("/proxyaddrs"));
            String status = host.weave("status").orFail();
            assertTrue(
                    status.contains(
                            "        Service: proxy\n        Address: unix://" + socket + "\n"),
                    status);
            assertEquals(
                    "unix://" + socket + "\n",
                    host.weave("report", "-f", "{{index .Proxy.Addresses 0}}").orFail());

            String proxied = "docker --host=unix://" + socket + " ";
            shell(host, proxied + "run -d --net=none --name=db busy sleep 600").orFail();
            assertEquals("10.32.0.1\n", host.weave("dns-lookup", "db").orFail());
            shell(host, proxied + "commit db made").orFail();
            assertEquals(
                    "[] [sleep 600]\n",
                    docker.docker("inspect", "-f", "{{.Config.Entrypoint}} {{.Config.Cmd}}", "made")
                            .orFail());
            docker.docker("rm", "-f", "db").orFail();

            // The file that a killed daemon leaves is replaced.
            host.kill();
            assertTrue(Files.exists(socket));
            host.start(flags);
            assertEquals("1\nback\n1\n", shell(host, command).orFail());

            host.terminate();
            assertTrue(
                    host.log().stream().noneMatch(line -> line.contains("until Docker answers")),
                    () -> String.join("\n", host.log()));
            host.start(flags);
        }
        NetworkNamespace.Result away = run(host, "unix://" + socket, "$docker ps");
        assertEquals(1, away.exit());
        assertTrue(
                away.stderr().contains("daemon: weave: Docker does not answer at "), away.stderr());
        host.terminate();
        assertFalse(Files.exists(socket));
        host.start();
        assertEquals("", host.weave("env").stdout());
    }

    @Test
    void shouldListenWhereDockersGroupFindsIt() throws Exception {
        Host host = lab.host("one").keepMounts();
        try (Docker docker = Docker.installed(host)) {
            // As container runtimes have it.
            shell(host, "mkdir -p /run/weave && chmod 700 /run/weave").orFail();
            host.start("--docker-api=unix:///run/docker.sock", "--proxy");
            assertEquals(
                    "export DOCKER_HOST=unix:///var/run/weave/weave.sock ORIG_DOCKER_HOST=\n"
                            + "-H=unix:///var/run/weave/weave.sock\n",
                    shell(host, "$weave env; $weave config").orFail());
            String members = "stat -c '%a %g %F' /run/docker.sock /run/weave/weave.sock | uniq -c";
            assertTrue(shell(host, members).orFail().strip().startsWith("2 "));
            assertEquals("711\n", shell(host, "stat -c %a /run/weave").orFail());
            host.kill();
            shell(host, "rm /run/weave/weave.sock && touch /run/weave/weave.sock").orFail();
            host.start("--docker-api=unix:///run/docker.sock", "--proxy");
            String status = host.weave("status").orFail();
            assertTrue(
                    status.contains(
                            "        Service: proxy\n        Trouble: cannot listen at unix://"),
                    status);
            assertEquals("", host.weave("env").stdout());
            assertTrue(docker.answers());
        }
    }

    /** Without a flag about it; its client ends one direction there, too. */
    @Test
    void shouldSpeakTlsAsDockerDoes() throws Exception {
        Host host = lab.host("one").keepMounts();
        Path certificate = host.folder().resolve("cert.pem");
        Path key = host.folder().resolve("key.pem");
        host.namespace()
                .run(
                        "sh",
                        "-c",
                        "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=docker -addext"
                                + " subjectAltName=IP:127.0.0.1 -keyout "
                                + key
                                + " -out "
                                + certificate)
                .orFail();
        String[] tls = {
            "--tlsverify",
            "--tlscacert=" + certificate,
            "--tlscert=" + certificate,
            "--tlskey=" + key
        };
        try (Docker docker = Docker.installed(host, tls)) {
            docker.sleeper("box");
            host.start("--docker-api=" + docker.endpoint(), "--proxy", "-H=tcp://127.0.0.1");
            String proxy = "tcp://127.0.0.1:12375 " + String.join(" ", tls);
            for (String command :
                    List.of(
                            "seq 500000 | $docker exec -i box busybox md5sum",
                            "seq 500000 | $docker exec -i box busybox cat | md5sum",
                            "$docker logs box")) {
                assertEquals(run(host, docker.endpoint(), command), run(host, proxy, command));
            }
            assertTrue(run(host, "tcp://127.0.0.1:12375", "$docker ps").exit() != 0);
            String unknown = "tcp://127.0.0.1:12375 --tls --tlscacert=" + certificate;
            assertTrue(run(host, unknown, "$docker ps").exit() != 0);
        }
    }

    private static NetworkNamespace.Result shell(Host host, String command) {
        return host.run(List.of("sh", "-c", command.replace("$weave", Host.WEAVE)));
    }

    /** Newer clients build by way of connections that turn into another protocol. */
    @Soak
    @Tag(Sid.TAG)
    @Test
    void shouldBuildAndAttachServicesOfAComposeFile() throws Exception {
        Host host = lab.host("one").keepMounts();
        Path folder = Files.createDirectories(host.folder().resolve("app"));
        Files.writeString(folder.resolve("Dockerfile"), "FROM busy\nCOPY Dockerfile /made\n");
        Files.writeString(
                folder.resolve("docker-compose.yml"),
                """
                services:
                  web:
                    build: .
                    command: ["sh", "-c", "ls /made; busybox ip -o -4 addr show ethwe"]
                    environment:
                      - WEAVE_CIDR=10.2.0.1/16
                """);
        try (Docker _ = Docker.newest(host)) {
            host.start("--docker-api=unix:///run/docker.sock", "--proxy");
            for (String compose : Stream.of(Sid.COMPOSE, "docker-compose").distinct().toList()) {
                String command =
                        "cd $folder && eval $($weave env) && $compose up --build 2>&1"
                                + " && $compose down 2>&1";
                String said =
                        shell(
                                        host,
                                        command.replace("$folder", folder.toString())
                                                .replace("$compose", compose))
                                .orFail();
                assertTrue(said.contains("/made"), said);
                assertTrue(said.contains("inet 10.2.0.1/16"), said);
            }
        }
    }

    private static void same(Host host, Docker docker, Path proxy, String command) {
        NetworkNamespace.Result direct = run(host, docker.endpoint(), command);
        NetworkNamespace.Result proxied = run(host, "unix://" + proxy, command);
        assertEquals(direct, proxied, command);
    }

    private static NetworkNamespace.Result run(Host host, String endpoint, String command) {
        return host.namespace()
                .run(
                        "timeout",
                        "--kill-after=5",
                        "30",
                        "sh",
                        "-c",
                        command.replace("$docker", "docker --host=" + endpoint));
    }

    private static DockerProxy proxy(Docker docker, Path socket) throws IOException {
        return DockerProxy.listen(
                TestScheduler.SHARED,
                List.of(new HttpAddress.Unix(socket)),
                HttpAddress.parseEndpoint(docker.endpoint()),
                Admission.fixed(Optional.empty()),
                new Nothing());
    }
}
