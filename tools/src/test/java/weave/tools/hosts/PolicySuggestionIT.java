package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Suggested policies for a three-tier application with Compose's labels, enforced on two hosts. */
@Privileged
class PolicySuggestionIT {
    private static final String ONLY_FROM_NODE =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: web}
            spec:
              podSelector: {names: [shop-web]}
              ingress: [{from: [{ipBlock: {cidr: %s/32}}]}]
            """;

    @RegisterExtension final Lab lab = new Lab();
    private Host one;
    private Host two;
    private Path enforced;

    /** A container that serves HTTP, and resolves names at its host's bridge address. */
    private record Tier(Docker docker, String name, String address) {
        boolean fetches(String server) {
            return docker.exec(
                                    name,
                                    "timeout",
                                    "2",
                                    "busybox",
                                    "wget",
                                    "-qO-",
                                    "http://" + server + "/hostname")
                            .exit()
                    == 0;
        }

        void awaitFetches(Tier server) {
            Await.until(
                    name + " reaches " + server.name,
                    Host.SOON,
                    () -> fetches(server.name + ".weave.local"));
        }
    }

    @Test
    void shouldAllowOnlyTheApplicationWhenTheSuggestionIsEnforced() throws IOException {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        enforced = Files.writeString(lab.folder().resolve("policy.yaml"), "# None yet.\n");
        try (Docker first = new Docker(one);
                Docker second = new Docker(two)) {
            one.start("--docker-api=" + first.endpoint(), "--policy=" + enforced);
            two.start("--docker-api=" + second.endpoint(), "--policy=" + enforced, one.address());
            one.awaitConnectedTo(two);
            Tier web = start(one, first, "shop", "web");
            Tier api = start(two, second, "shop", "api");
            Tier db = start(one, first, "shop", "db");
            Tier stranger = start(two, second, "blog", "web");
            useApplication(web, api, db);
            checkNodeBlocks();
            enforceSuggestion();

            useApplication(web, api, db);
            Await.until(
                    "db, which made no lookup before, resolves a name",
                    Host.SOON,
                    () ->
                            first.exec(db.name, "nslookup", "shop-api.weave.local")
                                    .stdout()
                                    .contains(api.address));
            assertFalse(web.fetches(db.address));
            assertFalse(api.fetches(web.address));
            assertFalse(db.fetches(api.address));
            assertFalse(db.fetches(web.address));
            assertFalse(stranger.fetches(api.address));
            String denied = one.weave("flows", "--denied", "--from=blog/web").orFail();
            assertTrue(denied.contains("DENIED at ingress by default/observed-shop-api"), denied);
        }
    }

    private Tier start(Host host, Docker docker, String project, String service) {
        String name = project + "-" + service;
        String bridge = host.weave("expose").orFail().strip();
        docker.sleeper(
                name,
                "--stop-signal=KILL",
                "--hostname=" + name + ".weave.local",
                "--label=com.docker.compose.project=" + project,
                "--label=com.docker.compose.service=" + service,
                "--label=com.docker.compose.container-number=1");
        docker.exec(
                        name,
                        "sh",
                        "-c",
                        "echo nameserver " + bridge + " >/etc/resolv.conf; busybox httpd -h /etc")
                .orFail();
        String address = host.weave("attach", name).orFail().strip();
        for (Host each : List.of(one, two)) {
            Await.until(
                    each.nickname() + " knows " + name + " and its host",
                    Host.SOON,
                    () ->
                            each.get("/policy/hosts").contains('"' + bridge + '"')
                                    && each.get("/flows?inventory=true").contains(name));
        }
        return new Tier(docker, name, address);
    }

    private void useApplication(Tier web, Tier api, Tier db) {
        web.awaitFetches(api);
        api.awaitFetches(db);
        List<String> fetch =
                List.of(
                        "timeout",
                        "2",
                        "busybox",
                        "wget",
                        "-Y",
                        "off",
                        "-qO-",
                        "http://" + web.address + "/hostname");
        for (Host host : List.of(one, two)) {
            Await.until(
                    host.nickname() + " reaches web", Host.SOON, () -> host.run(fetch).exit() == 0);
        }
    }

    /** Both hosts have called web: its own is exempt, and the other matches by its node address. */
    private void checkNodeBlocks() throws IOException {
        Await.until(
                "one knows two's address",
                Host.SOON,
                () -> one.get("/policy/hosts").contains(two.address()));
        check(ONLY_FROM_NODE.formatted(two.address())).orFail();
        NetworkNamespace.Result blocked = check(ONLY_FROM_NODE.formatted(one.address()));
        assertEquals(1, blocked.exit());
        assertTrue(
                blocked.stdout().matches("(?s).*host two +shop-web .*would block 1 of.*"),
                blocked.stdout());
    }

    private NetworkNamespace.Result check(String yaml) throws IOException {
        Path file = Files.writeString(lab.folder().resolve("draft.yaml"), yaml);
        return one.weave("policy", "check", "--against-flows", file.toString());
    }

    private void enforceSuggestion() throws IOException {
        String yaml = two.weave("policy", "suggest", "--namespace=shop").orFail();
        check(yaml).orFail();
        Files.move(lab.folder().resolve("draft.yaml"), enforced, StandardCopyOption.ATOMIC_MOVE);
        for (Host host : List.of(one, two)) {
            Await.until(
                    "these policies are enforced:\n" + yaml,
                    Host.SOON,
                    () -> host.get("/policy").startsWith("policies: 3,"));
        }
    }
}
