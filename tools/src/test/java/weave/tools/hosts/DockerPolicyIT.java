package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** Network policy for the first packet of a container on a Docker network. */
@Privileged
@Tag(Sid.TAG)
class DockerPolicyIT {
    private static final String POLICY =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: api}
            spec:
              podSelector: {matchLabels: {tier: api}}
              ingress:
              - from: [{podSelector: {matchLabels: {tier: shop}}}]
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: jail}
            spec:
              podSelector: {names: [jail]}
              policyTypes: [Egress]
            """;
    private static final String WEAVE = "--network=weave";
    private static final String QUICK = "--stop-signal=KILL";
    private static final String OPEN = "10.32.9.1";
    private static final String API = "10.32.9.2";
    private static final String SHOP = "--label=tier=shop";
    private static final int RESTARTS = 3;

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldApplyPoliciesToTheFirstPacketWhenAContainerStarts() throws IOException {
        Host host = lab.host("one").keepMounts();
        try (Docker docker = Docker.newest(host)) {
            Path policy = Files.writeString(lab.folder().resolve("policy.yaml"), POLICY);
            host.start("--plugin", "--policy=" + policy);
            Await.until(
                    "the network weave",
                    Host.SOON,
                    () -> docker.docker("network", "inspect", "weave").exit() == 0);
            docker.sleeper("open", WEAVE, QUICK, "--ip=" + OPEN);
            docker.sleeper("api", WEAVE, QUICK, "--ip=" + API, "--label=tier=api");

            assertTrue(pingsAtOnce(docker, "plain", OPEN), "no policy selects it");
            // As a regular expression, this name also matches the next container's.
            assertFalse(pingsAtOnce(docker, "sho.", API), "it has no label");
            assertTrue(pingsAtOnce(docker, "shop", API, SHOP), "its label admits it");
            for (int i = 0; i < RESTARTS; i++) {
                assertEquals(0, docker.docker("start", "--attach", "shop").exit(), "restart " + i);
            }
            assertNotEquals(0, docker.docker("start", "--attach", "sho.").exit(), "it is not shop");
            assertFalse(pingsAtOnce(docker, "jail", OPEN), "its egress is isolated");

            docker.sleeper("shop-2", WEAVE, QUICK, "--label=tier=api");
            assertTrue(host.weave("policy", "status").orFail().contains("shop-2"));
            docker.docker("stop", "shop-2").orFail();
            Await.until(
                    "the ended containers leave the registry",
                    Host.SOON,
                    () -> !host.weave("policy", "status").orFail().contains("sho"));
        }
    }

    /** Runs a container whose program sends one echo request; returns whether it was answered. */
    private static boolean pingsAtOnce(
            Docker docker, String name, String address, String... options) {
        List<String> run = new ArrayList<>(List.of("run", WEAVE, "--name=" + name));
        run.addAll(List.of(options));
        run.addAll(List.of(Docker.IMAGE, "busybox", "ping", "-c1", "-W3", address));
        var result = docker.docker(run.toArray(String[]::new));
        assertTrue(result.stdout().contains("1 packets transmitted"), result::toString);
        return result.exit() == 0;
    }
}
