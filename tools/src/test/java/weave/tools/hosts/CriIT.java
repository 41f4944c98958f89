package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Pods of Kubernetes' runtime interface, as containerd starts them. */
@Privileged
class CriIT {
    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldPlugInThePodsOfContainerd() throws IOException {
        Host one = lab.host("one").keepMounts();
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start("--peers=" + one.address());
        one.awaitConnectedTo(two);
        CniRuntime installed = new CniRuntime(one);
        Box remote = new Box(lab, "remote");
        new CniRuntime(two).add(remote).orFail();

        try (Containerd runtime =
                new Containerd(one, installed.programs(), installed.configurations())) {
            String first = runtime.run("web-1", Map.of());
            String fixed = runtime.run("web-2", Map.of("weaved.org/address", "10.40.3.2"));
            assertEquals("10.40.3.2", runtime.address(fixed));
            String published = runtime.address(runtime.run("web-4", Map.of(), 8080));
            Await.until(
                    "the pod's server listens",
                    Host.SOON,
                    () ->
                            remote.namespace()
                                            .run(
                                                    "curl",
                                                    "-sfo/dev/null",
                                                    "--max-time",
                                                    "5",
                                                    "http://" + published + "/busybox")
                                            .exit()
                                    == 0);
            String page = "http://" + one.address() + ":8080/busybox";
            two.namespace().run("curl", "-sSfo/dev/null", "--max-time", "20", page).orFail();
            remote.awaitReaches(runtime.address(first));
            remote.awaitReaches("10.40.3.2");
            String listed = one.weave("ps").orFail();
            assertTrue(listed.contains("default/web-2 "), listed);

            one.kill();
            runtime.remove(first);
            runtime.restart();
            one.start();
            assertFalse(one.get("/ip").contains(first), one.get("/ip"));
            remote.awaitReaches("10.40.3.2");
            String third = runtime.run("web-3", Map.of());
            remote.awaitReaches(runtime.address(third));
        }
        assertFalse(one.get("/ip").contains("cni:"), one.get("/ip"));
    }

    /** As on k3s and RKE2 without their own network. */
    @Tag(Sid.TAG)
    @Test
    void shouldStartPodsWhenTheHostHasNoStandardPlugins() throws IOException {
        Host one = lab.host("one").keepMounts();
        Path plugins = one.folder().resolve("bin");
        Path configurations = one.folder().resolve("conf");
        one.start("--setup-cni", "--cni-bin-dir=" + plugins, "--cni-conf-dir=" + configurations);
        Await.until(
                "the configuration is written",
                Host.SOON,
                () -> Files.exists(configurations.resolve("10-weave.conflist")));
        String programs = Sid.USR.map(usr -> usr + "/bin").orElse("");

        try (Containerd runtime = new Containerd(one, plugins, configurations, programs)) {
            String pod = runtime.run("web-1", Map.of());

            assertTrue(one.weave("ps").orFail().contains(runtime.address(pod)));
            String namespace = "--net=/proc/" + runtime.process(pod) + "/ns/net";
            one.run(List.of("nsenter", namespace, "ping", "-c1", "-W5", "127.0.0.1")).orFail();
        }
    }

    /** containerd 2 asks for the state of the network whenever kubelet asks for its own. */
    @Tag(Sid.TAG)
    @Tag(Sid.ONLY)
    @Soak
    @Test
    void shouldTellOfTheNetworksStateWhenTheRuntimeAsksForIt() throws IOException {
        Path sid =
                Sid.USR.orElseThrow(() -> new AssertionError("run it with tools/check --soak sid"));
        Host one = lab.host("one").keepMounts();
        one.start();
        CniRuntime installed = new CniRuntime(one, sid.resolve("lib/cni"));
        try (Containerd runtime =
                new Containerd(
                        one,
                        installed.programs(),
                        installed.configurations(),
                        sid.resolve("bin").toString())) {
            String pod = runtime.run("web-1", Map.of());
            assertTrue(one.weave("ps").orFail().contains(runtime.address(pod)));
            String top = one.weave("top", "--containers", "-c1", "-i0.1").orFail();
            assertTrue(top.contains("default/web-1"), top);
            assertTrue(isNetworkReady(runtime));

            one.kill();
            one.run(List.of("rm", "/run/weave/cni-alive")).orFail();
            assertFalse(isNetworkReady(runtime));
            assertTrue(runtime.status().contains("weaved does not answer"), runtime.status());
            one.start();
            Await.until(
                    () -> "the network is ready again", Host.SOON, () -> isNetworkReady(runtime));
            runtime.run("web-2", Map.of());
        }
    }

    private static boolean isNetworkReady(Containerd runtime) {
        try {
            String status = runtime.status();
            return status.contains("NetworkReady") && !status.contains("NetworkPluginNotReady");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
