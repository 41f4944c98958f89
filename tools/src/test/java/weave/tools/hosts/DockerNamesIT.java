package weave.tools.hosts;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** DNS names follow what Docker does to containers, whether or not the daemon sees the events. */
@Soak
@Privileged
class DockerNamesIT {
    private static final String WEAVE = "--network=weave";

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private Docker docker;

    @Test
    void shouldFollowDockerWhenContainersAreRenamedDisconnectedAndRemoved() throws Exception {
        host = lab.host("one").keepMounts();
        try (Docker installed = Docker.installed(host)) {
            docker = installed;
            start();
            Await.until(
                    "Docker has the network",
                    Host.SOON,
                    () -> docker.docker("network", "inspect", "weave").exit() == 0);
            docker.sleeper("blue", WEAVE, "--network-alias=shop");
            docker.sleeper("db", WEAVE);
            docker.sleeper("cache");
            docker("network", "disconnect", "none", "cache");
            docker("network", "connect", "weave", "cache");
            docker.sleeper("manual", "--hostname=fixed.weave.local");
            host.weave("attach", "manual").orFail();
            docker.sleeper("unattached");
            awaitNames("blue", "shop", "db", "cache", "fixed");
            addName("blue", "added");
            addName("cache", "hot");
            host.weave("dns-add", "192.0.2.1", "unattached", "-h", "far.weave.local").orFail();
            host.weave("dns-add", "192.0.2.2", "-h", "extern.weave.local").orFail();

            docker("rename", "blue", "green");
            docker("rename", "manual", "renamed");
            awaitNames("green", "shop", "added", "db", "cache", "hot", "fixed", "far", "extern");

            host.terminate();
            docker("rename", "green", "red");
            docker("rm", "-f", "renamed", "unattached");
            start();
            awaitNames("red", "shop", "added", "db", "cache", "hot", "extern");

            docker("network", "disconnect", "weave", "cache");
            docker("rm", "-f", "db");
            awaitNames("red", "shop", "added", "extern");

            docker.stop();
            docker.start();
            awaitNames("extern");
            docker("start", "red");
            awaitNames("red", "shop", "extern");
        }
    }

    private void start() {
        host.start("--plugin", "--docker-api=" + docker.endpoint());
    }

    private void docker(String... arguments) {
        docker.docker(arguments).orFail();
    }

    private void addName(String container, String name) {
        host.weave("dns-add", container, "-h", name + ".weave.local").orFail();
    }

    private void awaitNames(String... names) {
        Set<String> expected = new TreeSet<>(Set.of(names));
        Await.until(
                () -> "the names are " + expected + ": " + names(),
                Host.SOON,
                () -> names().equals(expected));
    }

    private Set<String> names() {
        Set<String> names = new TreeSet<>();
        host.weave("status", "dns").orFail().lines().forEach(line -> names.add(line.split(" ")[0]));
        return names;
    }
}
