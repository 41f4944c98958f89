package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The Debian package on a machine with systemd, from installation to purge. */
@Privileged
class PackageIT {
    private static final String INSTALL = "dpkg -i /var/tmp/weaved.deb; ";
    private static final String MAIN = "systemctl show --value -p MainPID weaved";
    private static final String PING = "ip netns exec one ping -n -i 0.05 -W 1 ";

    @TempDir private Path folder;
    private Machine machine;

    @BeforeEach
    void boot() throws Exception {
        Path built = BuiltPackage.find();
        machine = Machine.boot(folder);
        machine.copy(built, "/var/tmp/weaved.deb");
    }

    @AfterEach
    void end() {
        if (machine != null) {
            machine.close();
        }
    }

    @Test
    void shouldKeepContainersConnectedUntilItIsPurged() throws Exception {
        Path flags = folder.resolve("flags");
        Files.write(flags, "\ufeff--nickname=told\r\n".getBytes(StandardCharsets.UTF_16LE));
        machine.run("mkdir /etc/weave");
        machine.copy(flags, "/etc/weave/weaved.conf");

        machine.run(INSTALL + "systemctl is-active weaved; systemctl is-enabled weaved");
        assertTrue(machine.run("weave status").contains("(told)"), "the flags are not heeded");
        // A JVM that may not do without the cache ends if it does not fit.
        machine.run("WEAVED_JAVA_OPTS=-XX:AOTMode=on weaved --version");
        machine.run("weave-bench seal-aegis --small --sizes 64");
        machine.run("grep -q libsodium /usr/share/doc/weaved/sbom.json");
        machine.run("grep -q dagre /usr/share/doc/weaved/sbom.json");
        machine.run("test -s /usr/share/doc/weaved/docs/operating/troubleshooting.md");
        machine.run("ip netns add one; ip netns add two; weave attach one");
        String address = machine.run("weave attach two").strip();
        machine.run(PING + "-c 1 " + address);

        String before = machine.run(MAIN);
        machine.run(PING + address + " >/tmp/ping & " + INSTALL + "kill -INT $!; wait $! || true");
        assertNotEquals(before, machine.run(MAIN), "still the old daemon");
        String pings = machine.run("cat /tmp/ping");
        assertTrue(pings.contains(" 0% packet loss"), pings);
        String journal = machine.run("journalctl --sync; journalctl -u weaved");
        assertTrue(journal.contains("Handing over to a new daemon"), journal);

        String upgraded = machine.run(MAIN);
        machine.run(
                """
                cp /etc/weave/weaved.conf /tmp/flags
                echo --no-such-flag >/etc/weave/weaved.conf
                if systemctl reload weaved; then exit 1; fi
                cp /tmp/flags /etc/weave/weaved.conf
                systemctl is-active weaved
                """);
        assertEquals(upgraded, machine.run(MAIN), "a failed reload has ended the daemon");
        machine.run("systemctl reload weaved; systemctl is-active weaved; weave status");
        assertNotEquals(upgraded, machine.run(MAIN), "still the daemon before the reload");
        journal = machine.run("journalctl --sync; journalctl -u weaved");
        assertFalse(journal.contains("Got notification message"), journal);

        machine.run(
                "weave setup-cni; weave setup-cni --bin-dir='/srv/my plugins'"
                        + " --conf-dir=/srv/net.d");
        assertTrue(machine.run("/usr/libexec/netavark/weave info").contains("api_version"));
        machine.run("dpkg -r weaved; if command -v weave; then exit 1; fi");
        machine.run(PING + "-c 1 " + address);
        machine.run(INSTALL + "systemctl is-active weaved");
        assertTrue(machine.run("weave ps").contains(address), "the containers are not known");

        machine.run("dpkg -P weaved");
        String left =
                machine.run(
                        "ip -o link show type bridge; iptables-save | grep -i weave || true;"
                                + " ls -d /etc/weave /var/lib/weave /run/weave 2>/dev/null"
                                + " || true");
        assertEquals("", left);
        assertEquals("", machine.run("find /opt/cni /usr/lib/cni /etc/cni /srv -name '*weave*'"));
        machine.run("test -x /usr/lib/cni/portmap");
    }

    @Soak
    @Test
    void shouldRunTheRangesCommandWhenConfinedByTheUnit() {
        machine.run(
                """
                mkdir /etc/weave
                cat >/etc/weave/ranges <<'END'
                #!/bin/sh -e
                for cidr; do ip route replace blackhole "$cidr" table 77; done
                echo "[$*]" >>/var/lib/weave/ranges.log
                END
                chmod +x /etc/weave/ranges
                echo --ranges-command=/etc/weave/ranges >/etc/weave/weaved.conf
                """);
        String awaitRuns =
                "timeout 60 sh -c 'until grep -c . /var/lib/weave/ranges.log | grep -qx $0;"
                        + " do sleep 0.1; done' ";
        machine.run(INSTALL + "weave prime; " + awaitRuns + 1);
        machine.run("systemctl reload weaved; " + awaitRuns + 2);
        machine.run("weave reset");
        assertEquals(
                "[10.32.0.0/12]\n[10.32.0.0/12]\n[]",
                machine.run("cat /var/lib/weave/ranges.log").strip());
    }

    @Test
    void shouldRestrictOnlyANewInstallationAndSurviveADowngrade() {
        String active = "grep '^--' /etc/weave/weaved.conf || true";
        String restrictions =
                "--mtu=auto\n"
                        + "--encrypted-datapath=auto\n"
                        + "--http-read-only\n"
                        + "--refuse-container-peers\n"
                        + "--min-protocol-version=2\n"
                        + "--address-annotations=range\n"
                        + "--strict-sources\n"
                        + "--restrict-rmpeer\n"
                        + "--dns-listen-address=bridges\n"
                        + "--configure-firewall\n";
        String nobody = "setpriv --reuid=65534 --regid=65534 ";
        machine.run(INSTALL);
        assertEquals(restrictions, machine.run(active));
        assertEquals("660 weave\n", machine.run("stat -c '%a %G' /run/weave/control.sock"));
        String refused = machine.run("! " + nobody + "--clear-groups weave reset");
        assertTrue(refused.contains("member of the group weave"), refused);
        machine.run(nobody + "--groups=weave weave stop");
        String advice = machine.run("! weave status");
        assertTrue(advice.contains("systemctl start weaved"), advice);

        // What dpkg does after it has unpacked the same version, then one that lacks the flags.
        String postrm = "/var/lib/dpkg/info/weaved.postrm upgrade 0.1.0";
        String added = "--identity-file=/srv/key\n--password-file=/srv/passwords\n--lanes=2\n";
        machine.run("printf %s '" + added + "' >>/etc/weave/weaved.conf");
        assertEquals("", machine.run(postrm));
        String warnings = machine.run(": >/usr/share/weaved/weaved.conf; " + postrm);
        assertTrue(warnings.contains("(0.1.0) lacks --http-read-only: disabled"), warnings);
        for (String flag : List.of("--identity-file", "--password-file", "--lanes")) {
            assertTrue(warnings.contains("lacks " + flag + ", and does not start"), warnings);
        }
        String mtu = machine.run("cat /sys/class/net/weave/mtu").strip();
        assertEquals(
                "--mtu=" + mtu + " #pinned by a downgrade#\n--min-protocol-version=2\n" + added,
                machine.run(active));
        machine.run("sed -i '/^--identity-file/,$d' /etc/weave/weaved.conf");
        // The postinst of 0.1.0 (73db4075) restores these lines, so they must be flags that it has.
        assertEquals(
                "--http-read-only\n--refuse-container-peers\n--address-annotations=range\n"
                        + "--strict-sources\n",
                machine.run("sed -n 's/^#downgraded# //p' /etc/weave/weaved.conf"));
        machine.run(INSTALL);
        assertEquals(restrictions, machine.run(active));

        // After a failed removal the bridge is the service's own.
        machine.run("/var/lib/dpkg/info/weaved.postinst abort-remove; systemctl is-enabled weaved");

        String configure =
                "rm /etc/weave/weaved.conf; /var/lib/dpkg/info/weaved.postinst configure";
        machine.run("rm /var/lib/weave/weavestate.db; " + configure + " ''");
        assertEquals("", machine.run(active), "a takeover of the bridge is restricted");
        machine.run("weave reset --force; " + configure + " 0.1.0");
        assertEquals("", machine.run(active), "an upgrade is restricted");
    }

    @Test
    void shouldNameTheDevicePolicyWhenItDeniesTheTap() {
        machine.run(
                """
                mkdir /etc/systemd/system/weaved.service.d
                printf '[Service]\\nDeviceAllow=\\nDevicePolicy=closed\\nRestart=no\\n' \\
                    >/etc/systemd/system/weaved.service.d/closed.conf
                """
                        + INSTALL);
        String journal = "journalctl --sync; journalctl -u weaved";
        Await.until(
                () -> machine.run(journal),
                Duration.ofSeconds(90),
                () -> machine.run(journal).contains("add DeviceAllow=/dev/net/tun rw"));
    }

    @Soak
    @Test
    void shouldRunTheDemoWithoutSourceAndJdk() throws Exception {
        machine.run("mkdir -p /var/tmp/weaved/tools");
        for (String program : List.of("demo", "setup.sh")) {
            machine.copy(Path.of("..", "tools", program), "/var/tmp/weaved/tools/" + program);
        }
        for (Path gone : List.of(Path.of("..").toRealPath(), Path.of("/usr/lib/jvm"))) {
            machine.run("if [ -d %1$s ]; then mount -t tmpfs gone %1$s; fi".formatted(gone));
        }
        String said = machine.run(INSTALL + "bash /var/tmp/weaved/tools/demo --installed");
        assertTrue(said.contains("PING box2.weave.local"), said);
        assertTrue(said.endsWith("demo: ok\n"), said);
    }
}
