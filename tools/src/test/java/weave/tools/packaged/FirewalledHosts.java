package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import weave.testkit.Await;

/** Machines on which the distribution's firewalls and resolver are installed, but not started. */
final class FirewalledHosts implements AutoCloseable {
    static final String INSTALL = "dpkg -i /var/tmp/weaved.deb; ";
    static final String START_FIREWALLD = "systemctl start firewalld; firewall-cmd --state; ";
    static final String START_UFW = "ufw --force enable; ";
    static final Duration PATIENCE = Duration.ofSeconds(90);

    /** Two containers; the first has DNS and a default route, the second and "outside" serve. */
    static final String ATTACH =
            """
            ip netns add one; ip netns add two
            weave attach --resolv-conf -h one.weave.local one
            weave attach -h two.weave.local two
            ip -n one route replace default via $(weave expose | cut -d' ' -f1)
            """
                    + serve("two")
                    + serve("outside");

    static final String TRAFFIC = fetch("one", "two.weave.local") + fetch("one", "198.51.100.2");

    static final String INSTALL_SOFTWARE =
            """
            printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
            dpkg -i --force-unsafe-io /tmp/*.deb
            rm /usr/sbin/policy-rc.d /etc/resolv.conf; : >/etc/resolv.conf
            systemctl daemon-reload; systemctl start dbus
            """;

    /** A network that only its router knows, so that containers need masquerading to reach it. */
    private static final String ADD_OUTSIDE =
            """
            ip netns add outside
            ip link add eth1 type veth peer name eth1 netns outside
            ip addr add 198.51.100.1/24 dev eth1; ip addr add 2001:db8:1::1/64 dev eth1 nodad
            ip -n outside addr add 198.51.100.2/24 dev eth1
            ip -n outside addr add 2001:db8:1::2/64 dev eth1 nodad
            ip link set eth1 up; ip -n outside link set eth1 up
            sysctl -qw net.ipv4.ip_forward=1
            mkdir /tmp/www; head -c 200000 /dev/urandom >/tmp/www/file
            """;

    private final Path folder;
    private final Path built = BuiltPackage.find();
    private final List<Machine> machines = new ArrayList<>();

    FirewalledHosts(Path folder) throws IOException {
        this.folder = folder;
    }

    /** Boots {@code host1}, or {@code host2} with a link to the first. */
    Machine boot() throws IOException, InterruptedException {
        int number = machines.size() + 1;
        Machine machine = Machine.boot(Files.createDirectory(folder.resolve("host" + number)));
        machines.add(machine);
        machine.copy(built, "/var/tmp/weaved.deb");
        copyPackages(machine, "host-software", "");
        machine.run(INSTALL_SOFTWARE + ADD_OUTSIDE);
        machine.run(
                """
                hostname host%d
                tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
                printf '127.0.0.1 localhost\\n192.0.2.1 host1\\n192.0.2.2 host2\\n' >/etc/hosts
                """
                        .formatted(number));
        if (number == 2) {
            machines.getFirst().connect(machine, "eth0");
            machines.getFirst().run("ip addr add 192.0.2.1/24 dev eth0; ip link set eth0 up");
            machine.run("ip addr add 192.0.2.2/24 dev eth0; ip link set eth0 up");
        }
        return machine;
    }

    /** Replaces firewalld with version 2.3 of Debian 13, which needs nothing newer to run. */
    static void installFirewalld2(Machine machine) throws IOException, InterruptedException {
        machine.run("rm /tmp/*.deb");
        copyPackages(machine, "host-software", "firewalld-2");
        machine.run(
                "dpkg -i --force-unsafe-io --force-depends /tmp/*.deb; systemctl stop firewalld");
    }

    /** Copies the packages of a download in the cache to the machine's /tmp. */
    static void copyPackages(Machine machine, String download, String subfolder)
            throws IOException, InterruptedException {
        String home = System.getenv().getOrDefault("HOME", "/root");
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache");
        Path software = Path.of(cache, "weaved", download);
        assertTrue(
                Files.exists(software.resolve("complete")),
                software + " is missing: tools/check downloads it");
        try (Stream<Path> files = Files.list(software.resolve(subfolder))) {
            for (Path file : files.filter(it -> it.toString().endsWith(".deb")).toList()) {
                machine.copy(file, "/tmp/" + file.getFileName());
            }
        }
    }

    /** Serves a file on TCP port 80 of a namespace. */
    static String serve(String namespace) {
        return "systemd-run -q ip netns exec " + namespace + " busybox httpd -f -h /tmp/www; ";
    }

    static String fetch(String namespace, String server) {
        return "ip netns exec %s curl -gsSf -m 5 -o /dev/null http://%s/file; "
                .formatted(namespace, server);
    }

    /** The lines of {@code weave check} about firewalls. */
    static String findings(Machine machine) {
        return machine.run("weave check | grep -E 'Firewall[A-Z]' || true");
    }

    static void awaitNoFinding(Machine machine) {
        Await.until(() -> findings(machine), PATIENCE, () -> findings(machine).isEmpty());
    }

    /** Returns the first finding about a firewall that contains the text. */
    static String awaitFinding(Machine machine, String text) {
        String[] found = new String[1];
        Await.until(
                () -> text + " in: " + findings(machine),
                PATIENCE,
                () -> {
                    found[0] = finding(machine, text);
                    return !found[0].isEmpty();
                });
        return found[0];
    }

    static String finding(Machine machine, String text) {
        return findings(machine).lines().filter(line -> line.contains(text)).findFirst().orElse("");
    }

    static String commandOf(String finding) {
        return finding.substring(finding.indexOf(" run ") + 5, finding.lastIndexOf(" ["));
    }

    /** Does what the finding says, and waits until it is gone. */
    static void follow(Machine machine, String text) {
        String finding = awaitFinding(machine, text);
        if (finding.contains("add the line --configure-firewall to /etc/weave/weaved.conf")) {
            machine.run(
                    "echo --configure-firewall >>/etc/weave/weaved.conf; systemctl restart weaved");
        } else {
            machine.run(commandOf(finding));
        }
        Await.until(() -> findings(machine), PATIENCE, () -> finding(machine, text).isEmpty());
    }

    static void assertFails(Machine machine, String commands) {
        String output = machine.run("if (" + commands + ") >/dev/null 2>&1; then echo ok; fi");
        assertFalse(output.contains("ok"), commands);
    }

    @Override
    public void close() {
        machines.forEach(Machine::close);
    }
}
