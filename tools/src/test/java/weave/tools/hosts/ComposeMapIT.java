package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.observe.page.ServiceMapProbe;

/** The service map, in Chromium, of a three-tier application under Compose on two hosts. */
@Soak
@Privileged
class ComposeMapIT {
    private static final String APPLICATION =
            """
            version: "3"
            x-service: &service {image: busy, stop_signal: KILL}
            services:
              web:
                <<: *service
                container_name: web-1
                command: busybox httpd -f -h /bin
                networks: {mesh: {ipv4_address: 10.40.7.1}}
              api:
                <<: *service
                container_name: api-1
                command: busybox httpd -f -h /bin -p 8080
                networks: {mesh: {ipv4_address: 10.40.7.2}}
              db:
                <<: *service
                container_name: db-1
                command: busybox httpd -f -h /bin -p 5432
                networks: {mesh: {ipv4_address: 10.40.7.3}}
            networks:
              mesh:
                driver: weavemesh
                ipam: {driver: weavemesh, config: [{subnet: 10.40.0.0/16}]}
            """;
    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: db}
            spec:
              podSelector: {matchLabels: {com.docker.compose.service: db}}
              ingress:
              - from: [{podSelector: {matchLabels: {com.docker.compose.service: api}}}]
                ports: [{port: 5432}]
            """;
    private static final String SCRIPT = "<img src=x onerror=alert(1)>";

    /** On {@code --status-addr}, which has no control routes. */
    private static final String PAGE = "http://127.0.0.1:6782/#since=3600";

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldShowExactlyTheTrueEdgesWhenAnApplicationSpansTwoHosts(@TempDir Path profile)
            throws IOException {
        Host one = lab.host("one").keepMounts();
        Host two = lab.host("two").keepMounts();
        lab.cable(one, two);
        try (Docker first = Docker.installed(one);
                Docker second = Docker.installed(two)) {
            Path policy = Files.writeString(lab.folder().resolve("policy.yaml"), POLICY);
            one.start("--plugin", "--policy=" + policy, two.address());
            two.start("--plugin", "--policy=" + policy, one.address());
            one.awaitConnectedTo(two);
            composeUp(one, first, "web");
            composeUp(two, second, "api", "db");
            first.sleeper(
                    "guest",
                    "--network=shop_mesh",
                    "--stop-signal=KILL",
                    "--label=com.docker.compose.project=<b>",
                    "--label=com.docker.compose.service=" + SCRIPT);
            awaitIdentified(one);
            awaitIdentified(two);

            try (ServiceMapProbe map = new ServiceMapProbe(one.namespace(), PAGE, profile)) {
                map.awaitText(".services", "No traffic in this period.");
                fetch(first, "guest", "10.40.7.1:80", 60).orFail();
                fetch(first, "web-1", "10.40.7.2:8080", 60).orFail();
                fetch(second, "api-1", "10.40.7.3:5432", 60).orFail();
                Await.until(
                        "a denied edge",
                        Host.SOON,
                        () -> {
                            assertNotEquals(0, fetch(first, "web-1", "10.40.7.3:5432", 2).exit());
                            return map.count(".edge.denied") > 0;
                        });
                checkMap(map);
                checkDenial(map);
            }
        }
    }

    private static void checkMap(ServiceMapProbe map) {
        map.awaitEdges(
                Set.of(
                        "<b>/" + SCRIPT + " -> shop/web TCP 80",
                        "shop/web -> shop/api TCP 8080",
                        "shop/api -> shop/db TCP 5432",
                        "shop/web -> shop/db TCP 5432 denied"));
        map.awaitText(".graph", SCRIPT);
        assertEquals(0, map.count("img"));

        map.activate(".node[title^='shop/api']");
        map.activate(".expand");
        map.awaitText(".graph", "api-1\non two");
    }

    private static void checkDenial(ServiceMapProbe map) {
        String explanation = map.explain("shop/web", "shop/db");
        assertTrue(explanation.contains("no, as no rule in default/db matches"), explanation);

        map.activate(".selection a[href*='view=path']");
        map.awaitText(".steps", "Blocked by ingress policy");
    }

    private void composeUp(Host host, Docker docker, String... services) throws IOException {
        Path file = Files.writeString(lab.folder().resolve("compose.yml"), APPLICATION);
        List<String> command =
                new ArrayList<>(
                        List.of("env", "DOCKER_HOST=" + docker.endpoint(), "docker-compose"));
        command.addAll(List.of("--project-name=shop", "--file=" + file, "up", "-d"));
        command.addAll(List.of(services));
        host.namespace().run(command.toArray(String[]::new)).orFail();
    }

    /** Traffic of a container that policy has not identified yet would be another denied edge. */
    private static void awaitIdentified(Host host) {
        for (String pair : List.of("from=api-1&to=db-1", "from=guest&to=web-1")) {
            String url = "http://127.0.0.1:6782/policy/explain?port=5432&" + pair;
            Await.until(
                    pair + " passes on " + host.nickname(),
                    Host.SOON,
                    () -> host.namespace().run("curl", "-s", url).stdout().contains(": passes"));
        }
    }

    private static NetworkNamespace.Result fetch(
            Docker docker, String client, String server, int seconds) {
        String url = "http://" + server + "/busybox";
        return docker.exec(
                client,
                "timeout",
                Integer.toString(seconds),
                "busybox",
                "wget",
                "-qO/dev/null",
                url);
    }
}
