package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.packaged.FirewalledHosts.INSTALL;
import static weave.tools.packaged.FirewalledHosts.START_FIREWALLD;
import static weave.tools.packaged.FirewalledHosts.START_UFW;
import static weave.tools.packaged.FirewalledHosts.assertFails;
import static weave.tools.packaged.FirewalledHosts.awaitNoFinding;
import static weave.tools.packaged.FirewalledHosts.fetch;
import static weave.tools.packaged.FirewalledHosts.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The README's quick start on a host with firewalld and systemd-resolved, and one with ufw. */
@Soak
@Privileged
class HostSoftwareIT {
    private static final String RESOLVED =
            "systemctl start systemd-resolved;"
                    + " ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf; ";
    private static final String IPV6 =
            "echo --ipv6-prefix=fd12:3456:789a::/64 >>/etc/weave/weaved.conf; ";

    /** Without the resolver's multicast, which announces the host's name. */
    private static final String START_CAPTURE =
            """
            systemd-run -q -u capture tcpdump -Z root -U --immediate-mode -i eth0 -w /tmp/pcap \
                not port 5355 and not port 5353
            until [ -e /tmp/pcap ]; do systemctl -q is-active capture; sleep 0.1; done
            """;

    /** A nickname, a container's name and a payload. */
    private static final List<String> PLAINTEXT = List.of("host2", "box2.weave", "GET /file");

    private FirewalledHosts hosts;
    private Machine host1;
    private Machine host2;

    @BeforeEach
    void boot(@TempDir Path folder) throws Exception {
        hosts = new FirewalledHosts(folder);
        host1 = hosts.boot();
        host2 = hosts.boot();
    }

    @AfterEach
    void end() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void shouldAllowOnlyForwardingAndDnsWhenTheQuickStartIsFollowed() throws IOException {
        host1.run(RESOLVED + START_FIREWALLD + INSTALL);
        host2.run(INSTALL + START_UFW);
        host1.await("weave check | grep 'firewalld blocks the mesh ports'");
        host2.await("weave check | grep 'ufw blocks the mesh ports'");

        host1.run(START_CAPTURE);
        runQuickStart();
        startServers();
        awaitTraffic(false);
        host1.await("weave status connections | grep 'established.*encrypted'");
        awaitNoFinding(host1);
        awaitNoFinding(host2);
        host1.await("weave check --probe");
        host2.await("weave check --probe");
        // The default zone allows SSH, but not to containers.
        host1.run("systemd-run -q busybox httpd -f -p 22 -h /tmp/www");
        host1.await(fetch("outside", "198.51.100.1:22"));
        assertFails(host1, fetch("box1", "$(weave expose):22"));
        host2.run("systemd-run -q busybox httpd -f -h /tmp/www");
        host2.await("curl -sf -o /dev/null http://$(weave expose)/file");
        assertFails(host2, fetch("box2", "$(weave expose)"));

        host1.run("firewall-cmd --reload");
        host2.run("ufw reload");
        awaitTraffic(false);

        host2.run("systemctl restart weaved");
        host2.await("weave status connections | grep 'established.*encrypted'");
        for (Machine host : List.of(host1, host2)) {
            host.run("grep '^--identity-file=' /etc/weave/weaved.conf");
        }
        assertEquals(List.of(), capturedPlaintext());

        host1.run("weave reset --force");
        host2.run("dpkg -P weaved");
        assertEquals("", host1.run("ls /etc/firewalld/* | grep weaved || true"));
        assertFails(host1, "firewall-cmd --get-zones | grep weaved");
        assertFails(host2, "(iptables-save; ip6tables-save) | grep WEAVE");
        host1.run("dpkg -P weaved; firewall-cmd --check-config; firewall-cmd --reload");
        host2.run("ufw reload; ufw delete allow weaved");
    }

    @Test
    void shouldCarryBothFamiliesWhenTheFirewallsRestartInTheOtherOrder() throws IOException {
        host1.run(INSTALL + IPV6 + "systemctl restart weaved");
        host1.await("test -e /etc/firewalld/policies/weaved-out.xml");
        host1.run(RESOLVED + START_FIREWALLD);
        host2.run("ufw default reject; " + START_UFW + RESOLVED + INSTALL + IPV6);
        host2.run("systemctl restart weaved");
        runQuickStart();
        startServers();
        for (int isOn = 0; isOn <= 1; isOn++) {
            String sysctl =
                    "sysctl -qw net.bridge.bridge-nf-call-iptables=%1$d".formatted(isOn)
                            + " net.bridge.bridge-nf-call-ip6tables=%1$d; ".formatted(isOn);
            host1.run(sysctl + "systemctl restart firewalld");
            host2.run(sysctl + "ufw disable; " + START_UFW);
            awaitTraffic(true);
        }
        host1.await("weave status connections | grep 'established.*encrypted'");
        awaitNoFinding(host1);
        awaitNoFinding(host2);

        // Without an address on the bridge, only the daemon's route passes the reverse path filter.
        String remote = host2.run(address("box2", 6)).strip();
        host1.run("weave hide");
        host1.await(fetch("box1", "[" + remote + "]"));
        host1.run("systemctl stop weaved; firewall-cmd --reload");
        host1.run(fetch("box1", "[$(" + address("local", 6) + ")]"));
    }

    @Test
    void shouldCapturePlaintextWhenTheHostsHaveNotJoined() {
        host1.run(START_FIREWALLD + INSTALL + START_CAPTURE + attach("box1"));
        host1.run("firewall-cmd --add-service=weaved");
        host2.run(INSTALL + START_UFW + "ufw allow weaved; weave connect host1");
        // Members use VXLAN only on a kernel with ESP.
        host2.await("weave status connections | grep 'established.*fastdp'");
        host2.run(attach("box2") + serve("box2"));
        host1.await(fetch("box1", "box2.weave.local"));

        assertEquals(PLAINTEXT, capturedPlaintext());
    }

    @Test
    void shouldJoinAgainWhenTheKeyIsLostOrTheMachineIsAClone() {
        host1.run(INSTALL + attach("box1"));
        String join = host1.run("weave invite --reusable 2>/dev/null").strip();
        host2.run(INSTALL + attach("gone") + "weave hide; ip netns del gone; " + join);
        host2.run(attach("box2"));

        host2.run("rm /var/lib/weave/weaveidentity");
        assertFails(host2, "systemctl restart weaved");
        assertTrue(host2.run(join + " || :").contains("weave revoke "));
        assertFails(host2, "test -e /var/lib/weave/weaveidentity");
        host1.run("weave revoke host2");
        host2.run(join);
        host1.await("ip netns exec box1 ping -c 1 -W 1 box2.weave.local");

        // As if a copy of the disk had booted with another machine ID.
        host2.run(
                """
                systemctl stop weaved; ip netns del box2; ip link del weave; hostname clone
                tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
                """);
        assertFails(host2, "systemctl start weaved");
        host2.run(join + "; " + attach("box3"));
        host1.await("ip netns exec box1 ping -c 1 -W 1 box3.weave.local");

        host2.run("weave reset");
        host1.run("weave revoke clone");
        host2.run(join);
    }

    private static String attach(String box) {
        return "ip netns add %1$s; weave attach --resolv-conf -h %1$s.weave.local %1$s; "
                .formatted(box);
    }

    private List<String> capturedPlaintext() {
        host1.run("systemctl stop capture; tcpdump -r /tmp/pcap -c 1 tcp port 6783 | grep -q IP");
        return PLAINTEXT.stream()
                .filter(text -> !host1.run("grep -alF '" + text + "' /tmp/pcap || :").isEmpty())
                .toList();
    }

    private void runQuickStart() throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of("../README.md")).stream()
                        .dropWhile(line -> !line.equals("### Hosts"))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("    "))
                        .map(String::strip)
                        .toList();
        assertTrue(lines.stream().anyMatch(line -> line.contains(" ping ")), lines::toString);
        String join = "";
        for (String line : lines) {
            Machine host = line.startsWith("host1# ") || line.endsWith("firewalld") ? host1 : host2;
            String command = line.replaceFirst("^host\\d# ", "");
            if (command.contains(" ping ")) {
                host.await(command);
            } else if (command.startsWith("weave invite")) {
                join = host.run("exec 2>/dev/null; " + command);
            } else if (command.equals("weave join <token>")) {
                host.run(join);
            } else if (!command.equals("tools/install")) {
                host.run(command);
            }
        }
    }

    private void startServers() {
        String local = "ip netns add local; weave attach local; ";
        host1.run(local + serve("local") + serve("box1") + serve("outside") + gateway("box1"));
        host2.run(local + serve("local") + serve("box2") + serve("outside") + gateway("box2"));
    }

    private static String gateway(String box) {
        return """
        for own in $(ip -o addr show weave scope global | awk '{print $4}' | cut -d/ -f1); do
            ip -n %s route replace default via $own
        done
        """
                .formatted(box);
    }

    private void awaitTraffic(boolean hasIpv6) {
        host1.await(traffic("box1", "box2", hasIpv6));
        host2.await(traffic("box2", "box1", hasIpv6));
    }

    private static String traffic(String box, String remote, boolean hasIpv6) {
        String name = remote + ".weave.local";
        String dig = "ip netns exec " + box + " dig +short +time=2 " + name;
        String ipv4 =
                fetch(box, "$(" + dig + " +tcp)")
                        + fetch(box, name)
                        + fetch(box, "$(" + address("local", 4) + ")")
                        + fetch(box, "198.51.100.2");
        String server = "ip -6 -o addr show weave scope global | awk '{print $4}' | cut -d/ -f1";
        String ipv6 =
                fetch(box, "[$(" + dig + " AAAA @$(" + server + "))]")
                        + fetch(box, "[$(" + address("local", 6) + ")]")
                        + fetch(box, "[2001:db8:1::2]");
        return hasIpv6 ? ipv4 + ipv6 : ipv4;
    }

    private static String address(String namespace, int family) {
        return "ip -n %s -%d -o addr show ethwe scope global | awk '{print $4}' | cut -d/ -f1"
                .formatted(namespace, family);
    }
}
