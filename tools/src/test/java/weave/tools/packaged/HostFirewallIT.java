package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.packaged.FirewalledHosts.ATTACH;
import static weave.tools.packaged.FirewalledHosts.INSTALL;
import static weave.tools.packaged.FirewalledHosts.START_FIREWALLD;
import static weave.tools.packaged.FirewalledHosts.START_UFW;
import static weave.tools.packaged.FirewalledHosts.TRAFFIC;
import static weave.tools.packaged.FirewalledHosts.assertFails;
import static weave.tools.packaged.FirewalledHosts.awaitFinding;
import static weave.tools.packaged.FirewalledHosts.awaitNoFinding;
import static weave.tools.packaged.FirewalledHosts.commandOf;
import static weave.tools.packaged.FirewalledHosts.finding;
import static weave.tools.packaged.FirewalledHosts.follow;
import static weave.tools.packaged.FirewalledHosts.serve;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The findings about firewalld and ufw, their remedies, and the operator's own configuration. */
@Soak
@Privileged
class HostFirewallIT {
    private static final String CONTAINERS = "FirewallBlocksContainers";
    private static final String MESH = "FirewallBlocksMesh";
    private static final String WITHOUT_FLAG = "mkdir /etc/weave; : >/etc/weave/weaved.conf; ";

    private FirewalledHosts hosts;
    private Machine host;

    @BeforeEach
    void boot(@TempDir Path folder) throws Exception {
        hosts = new FirewalledHosts(folder);
        host = hosts.boot();
    }

    @AfterEach
    void end() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void shouldClearTheFindingsOfFirewalldWhenTheirRemediesAreFollowed() {
        host.run(WITHOUT_FLAG + START_FIREWALLD + INSTALL + ATTACH);
        awaitFinding(host, "traffic from containers to other networks, DNS queries");
        // Debian's firewalld does not depend on the package that has nft.
        host.run("mv /usr/sbin/nft /tmp");
        host.await("weave check --probe | grep 'fail .* to DNS .* install nftables'");
        host.run("mv /tmp/nft /usr/sbin");
        host.await("weave check --probe | grep 'fail .* to DNS .* table inet firewalld'");
        assertFails(host, "ls /etc/firewalld/* | grep weaved");
        host.run(
                """
                firewall-cmd --add-port=8000-8010/tcp
                firewall-cmd --add-rich-rule='rule family=ipv4 source address=203.0.113.7 drop'
                firewall-cmd --zone=work --add-interface=eth1
                """);
        String others =
                "firewall-cmd --zone=public --list-all; firewall-cmd --zone=work --list-all";
        String before = host.run(others);

        follow(host, CONTAINERS);
        host.await(TRAFFIC);
        assertEquals(before, host.run(others), "the runtime configuration has changed");
        assertTrue(awaitFinding(host, MESH).contains("--zone=work"));
        host.run("firewall-cmd --runtime-to-permanent");
        follow(host, MESH);
        awaitNoFinding(host);

        host.run(": >/etc/weave/weaved.conf; systemctl restart weaved");
        awaitFinding(host, CONTAINERS);
        assertFails(host, "firewall-cmd --get-zones | grep weaved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nft", "legacy"})
    void shouldClearTheFindingsOfUfwWhenTheirRemediesAreFollowed(String variant) {
        host.run(
                "for p in iptables ip6tables; do update-alternatives --set $p /usr/sbin/$p-%s; done"
                        .formatted(variant));
        host.run(WITHOUT_FLAG + INSTALL + ATTACH + "ufw default deny outgoing; " + START_UFW);
        awaitFinding(host, "ufw blocks DNS queries");
        assertFails(host, TRAFFIC.replace("; ", " && ") + "true");
        follow(host, CONTAINERS);
        follow(host, MESH);
        awaitNoFinding(host);
        host.await(TRAFFIC);

        host.run("echo --configure-firewall >/etc/weave/weaved.conf; systemctl restart weaved");
        host.run("ufw --force reset; ufw allow weaved; " + START_UFW);
        host.await(TRAFFIC);
        host.run("ufw deny 53");
        follow(host, CONTAINERS);
        host.await(TRAFFIC);
        host.run(": >/etc/weave/weaved.conf; systemctl restart weaved");
        host.await("! (iptables-save; ip6tables-save) | grep WEAVE-DNS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nftables", "iptables"})
    void shouldKeepTheOperatorsZoneWhenTheBridgeIsInIt(String backend) {
        host.run(
                "sed -i 's/^FirewallBackend=.*/FirewallBackend=%s/' /etc/firewalld/firewalld.conf; "
                                .formatted(backend)
                        + "firewall-offline-cmd --zone=work --add-interface=weave; "
                        + START_FIREWALLD
                        + INSTALL
                        + ATTACH);
        assertTrue(awaitFinding(host, CONTAINERS).contains("is in the zone work"));
        follow(host, CONTAINERS);
        follow(host, MESH);
        host.await(TRAFFIC);

        host.run("firewall-cmd --permanent --zone=weaved --remove-service=dns");
        host.run("firewall-cmd --reload");
        if (backend.equals("iptables")) {
            // The daemon restores the files, but leaves their reload to the operator.
            host.run(commandOf(awaitFinding(host, CONTAINERS)));
            awaitFinding(host, "weaved did not reload firewalld");
        }
        follow(host, CONTAINERS);
        host.await(TRAFFIC);
        host.run("firewall-cmd --zone=weaved --remove-interface=weave");
        host.await("firewall-cmd --zone=weaved --query-interface=weave");

        host.run("systemctl stop firewalld; dpkg -P weaved; " + START_FIREWALLD);
        assertFails(host, "firewall-cmd --get-zones | grep weaved");
    }

    @Test
    void shouldNotReloadWhenThatWouldReopenAService() {
        host.run(START_FIREWALLD + "firewall-cmd --remove-service=ssh; " + INSTALL + ATTACH);
        host.await(TRAFFIC);
        assertFails(host, "firewall-cmd --query-service=ssh");
    }

    @Test
    void shouldCreateAndRemoveTheZoneWhenFirewalldIsInstalledLater() {
        host.run("dpkg -P firewalld; rm -rf /etc/firewalld; " + INSTALL + ATTACH);
        host.run("dpkg -i /tmp/firewalld_*.deb; " + START_FIREWALLD);
        host.await("firewall-cmd --zone=weaved --query-interface=weave; " + TRAFFIC);
        host.run("weave reset");
        assertFails(host, "firewall-cmd --get-zones | grep weaved");
        assertFails(host, "firewall-cmd --permanent --get-policies | grep weaved");
    }

    @Test
    void shouldGiveTheCommandsWhenTheDaemonCannotReachFirewalld() {
        host.run(
                """
                mkdir /etc/weave /etc/systemd/system/weaved.service.d
                echo --ipv6-prefix=fd12:3456:789a::/64 >/etc/weave/weaved.conf
                printf '[Service]\\nInaccessiblePaths=/usr/lib/firewalld /run/dbus\\n' \\
                    >/etc/systemd/system/weaved.service.d/container.conf
                sysctl -qw net.bridge.bridge-nf-call-ip6tables=1
                """
                        + START_FIREWALLD
                        + INSTALL);
        follow(host, CONTAINERS);
        follow(host, MESH);
        host.run(ATTACH);
        host.await(TRAFFIC);
        awaitNoFinding(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {START_FIREWALLD, START_UFW})
    void shouldResolveNamesWhenDockerRunsTheContainers(String firewall) {
        host.run(
                firewall
                        + INSTALL
                        + """
                        mkdir -p /etc/docker /tmp/image/bin
                        echo '{"storage-driver": "vfs", "data-root": "/tmp/docker"}' \\
                            >/etc/docker/daemon.json
                        systemctl start docker
                        echo --plugin >>/etc/weave/weaved.conf; systemctl restart weaved
                        program=$(command -v busybox)
                        cp -L --parents $(ldd "$program" | grep -o '/[^ )]*') /etc/passwd /tmp/image
                        cp "$program" /tmp/image/bin/
                        tar -C /tmp/image -cf - . | docker import - busy
                        ip netns add two; weave attach -h two.weave.local two
                        """
                        + serve("two"));
        host.await(
                "docker run --rm --network=weave $(weave dns-args) busy"
                        + " busybox timeout 10 busybox wget -qO /dev/null http://two/file");
        assertEquals("", finding(host, CONTAINERS));
    }
}
