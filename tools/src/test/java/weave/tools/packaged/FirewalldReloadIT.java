package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.packaged.FirewalledHosts.ATTACH;
import static weave.tools.packaged.FirewalledHosts.INSTALL;
import static weave.tools.packaged.FirewalledHosts.START_FIREWALLD;
import static weave.tools.packaged.FirewalledHosts.TRAFFIC;
import static weave.tools.packaged.FirewalledHosts.assertFails;
import static weave.tools.packaged.FirewalledHosts.awaitFinding;
import static weave.tools.packaged.FirewalledHosts.awaitNoFinding;
import static weave.tools.packaged.FirewalledHosts.fetch;
import static weave.tools.packaged.FirewalledHosts.follow;
import static weave.tools.packaged.FirewalledHosts.installFirewalld2;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Other programs' rules beside firewalld, whose reload flushes iptables; and strict DNAT. */
@Soak
@Privileged
class FirewalldReloadIT {
    private static final String CONTAINERS = "FirewallBlocksContainers";
    private static final String MESH = "FirewallBlocksMesh";
    private static final String HAS_ZONE = "firewall-cmd --zone=weaved --query-interface=weave";
    private static final String INTERIM_RULES =
            "(nft list ruleset; iptables-save; ip6tables-save) 2>&1 | grep weaved-interim";
    private static final String DIRECT_RULE =
            "firewall-offline-cmd --direct --add-rule ipv4 filter INPUT 0 -s 192.0.2.9 -j DROP; ";
    private static final String DROP = "iptables -I INPUT -s 203.0.113.7 -j DROP; ";
    private static final String OTHERS =
            DROP
                    + """
                    iptables -t nat -A PREROUTING -p tcp --dport 81 -j DNAT --to 203.0.113.8
                    ip6tables -A FORWARD -s 2001:db8:113::7 -j DROP
                    ebtables -A INPUT -p IPv4 --ip-src 203.0.113.9 -j DROP
                    """;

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

    @ParameterizedTest
    @CsvSource({"1, nftables", "1, iptables", "2, nftables", "2, iptables"})
    void shouldKeepOtherRulesAndCarryTrafficWhenAReloadWouldEraseThem(int version, String backend)
            throws Exception {
        if (version == 2) {
            installFirewalld2(host);
            host.run(DIRECT_RULE);
        }
        host.run(set("FirewallBackend", backend) + START_FIREWALLD + OTHERS);
        String before = otherRules();
        assertEquals(4, before.lines().count(), before);

        host.run(INSTALL + ATTACH);
        host.await(TRAFFIC + "ip netns exec one ping -c 1 $(weave expose)");
        assertEquals(before, otherRules(), "after the installation");
        // The default zone allows SSH, but not to containers; nor may others reach containers.
        host.run("systemd-run -q busybox httpd -f -p 22 -h /tmp/www");
        host.await(fetch("outside", "198.51.100.1:22"));
        assertFails(host, fetch("one", "$(weave expose):22"));
        host.run("ip -n outside route add default via 198.51.100.1");
        // In iptables, the accepting rule of weave expose precedes firewalld's.
        if (backend.equals("nftables")) {
            assertFails(host, fetch("outside", "$(weave dns-lookup two)"));
        }

        follow(host, MESH);
        String rules = host.run(INTERIM_RULES);
        host.run("firewall-cmd --runtime-to-permanent; " + INSTALL + "systemctl restart weaved");
        host.await(TRAFFIC);
        awaitNoFinding(host);
        assertEquals(rules.lines().count(), host.run(INTERIM_RULES).lines().count());
        assertEquals(before, otherRules(), "after an upgrade and a restart");

        host.run("dpkg -P weaved; firewall-cmd --check-config");
        assertFails(host, INTERIM_RULES);
        assertFails(host, "ls /usr/lib/firewalld/services | grep weaved");
        assertEquals(before, otherRules(), "after the purge");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip6tables -t raw -A PREROUTING -s 2001:db8:113::7 -j DROP",
                "ebtables -A INPUT -p IPv4 --ip-src 203.0.113.9 -j DROP",
                "nft add rule ip filter INPUT ip saddr 203.0.113.7 quota 1 mbytes drop"
            })
    void shouldTakeTheZoneAtTheOperatorsReloadWhenOneRuleHasPreventedOurs(String rule) {
        host.run(START_FIREWALLD + "iptables -P INPUT ACCEPT; " + rule);
        host.run(INSTALL + ATTACH);
        host.await(TRAFFIC);
        host.run("nft list ruleset 2>&1 | grep 113");

        host.run("firewall-cmd --reload");
        host.await(TRAFFIC + HAS_ZONE);
        assertFails(host, INTERIM_RULES);

        host.run(DROP + "weave reset; iptables-save | grep 203.0.113.7");
        assertFails(host, HAS_ZONE);
    }

    @Test
    void shouldReloadWhenFirewalldSparesOtherRules() throws Exception {
        installFirewalld2(host);
        host.run(START_FIREWALLD + OTHERS + "firewall-cmd --add-port=8000/tcp");
        String before = otherRules();

        host.run(INSTALL + ATTACH);
        host.await(TRAFFIC + HAS_ZONE);
        // Debian 13's trigger would discard the runtime configuration.
        host.run(INSTALL + "firewall-cmd --query-port=8000/tcp");
        host.run("dpkg -P weaved; firewall-cmd --query-port=8000/tcp");
        assertEquals(before, otherRules());
    }

    @Test
    void shouldKeepOtherRulesWhenTheRemedyReloads() {
        host.run(START_FIREWALLD + OTHERS + "mv /usr/sbin/nft /tmp");
        String before = otherRules();
        host.run(INSTALL + ATTACH);
        String finding = awaitFinding(host, "a reload would erase the iptables chain ");
        assertTrue(finding.contains("need the package nftables"), finding);

        follow(host, CONTAINERS);
        host.await(TRAFFIC + HAS_ZONE);
        assertEquals(before, otherRules());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nftables", "iptables"})
    void shouldReportStrictForwardPortsOnlyWhenTheyRejectAPublishedPort(String backend)
            throws Exception {
        installFirewalld2(host);
        host.run(set("FirewallBackend", backend) + set("StrictForwardPorts", "yes"));
        host.run(INSTALL + START_FIREWALLD + ATTACH);
        host.await(TRAFFIC);
        host.run(
                """
                nft "add table ip ports
                add chain ip ports in { type nat hook prerouting priority -100; }
                add rule ip ports in tcp dport 8080 dnat to $(weave dns-lookup two):80"
                """);
        String published = fetch("outside", "198.51.100.1:8080");
        if (backend.equals("nftables")) {
            assertFails(host, published);
            follow(host, "StrictForwardPorts=yes");
        }

        host.await(published);
        follow(host, MESH);
        awaitNoFinding(host);
    }

    private static String set(String key, String value) {
        return "sed -i 's/^%1$s=.*/%1$s=%2$s/' /etc/firewalld/firewalld.conf; "
                .formatted(key, value);
    }

    private String otherRules() {
        return host.run("(iptables-save; ip6tables-save; ebtables-save) | grep '[.:]113[.:]' || :");
    }
}
