package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** {@code --setup-cni} with folders that are really read-only, full or mounted noexec. */
@Privileged
@Soak
class CniSetupIT {
    @RegisterExtension final Lab lab = new Lab();

    private Host one;

    /** Runs in the host's folder. */
    private String shell(String commands) {
        return one.run(List.of("sh", "-ec", "cd \"$0\"; " + commands, one.folder().toString()))
                .orFail();
    }

    private void awaitFinding(String reason, String text) {
        Await.until(
                () -> reason + " with " + text + " in " + one.get("/status"),
                Host.SOON,
                () ->
                        one.get("/status")
                                .matches("(?s).*" + text + "[^\n]*\n *Reason: " + reason + ".*"));
    }

    @Test
    void shouldReportEachObstacleAndFinishWhenItIsGone() {
        one = lab.host("one").keepMounts();
        shell(
                "mkdir bin conf; mount -t tmpfs -o ro bin bin; mount -t tmpfs -o ro,size=4k conf"
                        + " conf");
        one.start(
                "--setup-cni",
                "--cni-bin-dir=" + one.folder().resolve("bin"),
                "--cni-conf-dir=" + one.folder().resolve("conf"));
        awaitFinding("CniPluginNotInstalled", "bin/weave-net: read-only file system");
        assertEquals(1, one.weave("check").exit());

        shell("mount -o remount,rw,noexec bin");
        awaitFinding("CniPluginNotInstalled", "mounted noexec");

        shell("mount -o remount,exec bin");
        awaitFinding("CniConfigurationNotWritten", "read-only file system");

        shell("mount -o remount,rw,nr_inodes=2 conf; echo full >conf/ballast");
        awaitFinding("CniConfigurationNotWritten", "no space left on device");

        shell("mount -o remount,nr_inodes=9 conf; rm conf/ballast");
        awaitFinding("HostPortsUnavailable", "does not chain portmap");

        shell("mount -o remount,size=64k conf; ln -s /usr/lib/cni/portmap bin/");
        Await.until(
                () -> "no CNI finding in " + one.get("/status"),
                Host.SOON,
                () -> !one.get("/status").matches("(?s).*Reason: (Cni|HostPorts).*"));
        assertTrue(shell("cat conf/10-weave.conflist").contains("portmap"));
        assertEquals("10-weave.conflist\n", shell("ls -A conf"));
        shell("echo {} | CNI_COMMAND=STATUS bin/weave-net");
    }
}
