package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;
import weave.tools.host.monitor.HostState;

/** The choice between iptables and nft. {@link MissingModulesTest} removes real modules. */
@Privileged
class RuleKeeperTest {
    private final RulesHost host = new RulesHost();

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void shouldMoveOnlyWhatNftCanDoWhenIptablesLacksAnExtension() throws Exception {
        Firewall firewall = lacking("-j MASQUERADE");
        look(firewall);

        assertEquals(Optional.empty(), firewall.trouble());
        assertEquals("nftables", firewall.description());
        assertTrue(firewall.replacesIptables());
        assertTrue(run("nft list table ip weaved-host-weave").contains("masquerade"));
        assertTrue(run("iptables -S").contains("-A FORWARD -i weave -o weave -j ACCEPT"));
        assertFalse(run("iptables -t mangle -S").contains("WEAVE"));
    }

    @Test
    void shouldRemoveAPredecessorsRulesAndRepairItsOwnWhenTheyHaveMovedToNft() throws Exception {
        look(exposing(new Firewall(HostState.KERNEL, "weave", 6784, "docker0", 6783)));
        run("iptables -F FORWARD");
        Firewall firewall = lacking("-m conntrack");
        look(firewall);
        assertFalse(run("iptables-save").contains("WEAVE"), run("iptables-save"));

        look(firewall);
        run("nft flush ruleset");
        look(firewall);

        assertEquals("table ip weaved-host-weave", run("nft list tables ip").strip());
    }

    @Test
    void shouldNameThePackageWhenNftCannotOverrideADrop() throws Exception {
        run("iptables -P FORWARD DROP");
        Firewall firewall = lacking("-m addrtype");
        look(firewall);

        assertTrue(firewall.trouble().orElseThrow().contains("kernel-modules-extra"));
        assertTrue(run("nft list table ip weaved-host-weave").contains("dport 6784 drop"));
    }

    @Test
    void shouldStayWithIptablesWhenItsLockIsHeld(@TempDir Path folder) throws Exception {
        run("iptables-legacy -A FORWARD -s 192.0.2.1 -j DROP");
        String holdingLock =
                """
                rules=$(cat); export XTABLES_LOCKFILE=%s/lock
                case $rules in *MASQUERADE*) set -- flock $XTABLES_LOCKFILE $1 -w 1 --noflush; esac
                echo "$rules" | "$@"
                """
                        .formatted(folder);
        Firewall firewall = restoringBy(holdingLock);
        look(firewall);

        assertTrue(firewall.trouble().orElseThrow().contains("lock"));
        assertEquals("", run("nft list tables ip"));
    }

    /** Rules with this text also get a match that does not exist. */
    private static Firewall lacking(String text) {
        return restoringBy("sed 's/ " + text + "/ -m absent&/' | \"$@\"");
    }

    private static Firewall restoringBy(String command) {
        String script = "case $1 in *-restore) " + command + ";; *) exec \"$@\";; esac";
        List<String> entrance = List.of("sh", "-c", script, "sh");
        return exposing(
                new Firewall(
                        HostState.KERNEL,
                        "weave",
                        6784,
                        "docker0",
                        6783,
                        () -> Iptables.choose(entrance, Iptables.legacyTables())));
    }

    private static Firewall exposing(Firewall firewall) {
        firewall.expose(List.of("10.32.0.0/12"), List.of());
        return firewall;
    }

    private void look(Firewall firewall) throws Exception {
        host.namespace.call(() -> {
            firewall.look();
            return null;
        });
    }

    private String run(String command) {
        return host.namespace.run(command.split(" ", -1)).orFail();
    }
}
