package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.HostAccounts.User.MEMBER;
import static weave.tools.hosts.HostAccounts.User.OTHER;
import static weave.tools.hosts.HostAccounts.User.ROOT;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;

/** The weave command on a host with /etc/weave/weaved.conf. */
@Privileged
class InstalledConfigurationIT {
    private static final String SECRET = "s3cret-of-the-file";

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private HostAccounts accounts;
    private Path log;

    @BeforeEach
    void install() {
        host = lab.host("installed");
        accounts = new HostAccounts(host);
        log = host.folder().resolve("launched.log");
        accounts.shell(
                """
                mkdir -m 755 /etc/weave; umask 077
                echo --http-read-only --http-addr=/run/weave/api.sock --interface=net7 --name=%s \\
                    --db-prefix=%s/state- --docker-api= --password=%s >/etc/weave/weaved.conf
                """
                        .formatted(host.peerName(), host.folder(), SECRET));
    }

    @AfterEach
    void stop() {
        accounts.weave(ROOT, "stop");
    }

    @Test
    void shouldUseTheConfigurationWhenTheServiceIsStopped() throws Exception {
        String advice = accounts.weave(ROOT, "status").stderr();
        assertTrue(advice.contains("cannot reach weaved at /run/weave/api.sock"), advice);
        assertTrue(advice.contains("start it with: systemctl start weaved,"), advice);
        Result unreadable = accounts.weave(OTHER, "launch", "--log=/dev/null");
        assertEquals(1, unreadable.exit());
        assertTrue(unreadable.stderr().endsWith("sudo systemctl start weaved\n"));
        Result mistyped = accounts.weave(ROOT, "launch", "--log=" + log, "--pasword=" + SECRET);
        assertEquals(2, mistyped.exit());
        assertFalse(mistyped.stderr().contains(SECRET), mistyped.stderr());

        // An empty password counts as none: it does not remove the file's.
        accounts.weave(ROOT, "launch", "--log=" + log, "--password=").orFail();
        assertTrue(accounts.weave(MEMBER, "status").orFail().contains("Encryption: enabled"));
        assertFalse(accounts.shell("ps -eo args").contains(SECRET));
        assertFalse(Files.readString(log).contains(SECRET));
        accounts.weave(MEMBER, "stop").orFail();

        // The command line wins; the warning about its blank shows which password is in use.
        accounts.weave(ROOT, "launch", "--log=" + log, "--password=of-the-line ").orFail();
        assertTrue(Files.readString(log).contains("password begins or ends with whitespace"));
        assertFalse(accounts.shell("ps -eo args").contains("of-the-line"));
        accounts.weave(ROOT, "stop").orFail();

        accounts.weave(ROOT, "reset", "--force").orFail();
        assertFalse(host.namespace().ip("link").contains("net7"));
    }

    @Test
    void shouldCheckTheConfiguredPortWhenCollectingABugreport() {
        accounts.shell("echo --port=7100 >>/etc/weave/weaved.conf");
        Path archive = host.folder().resolve("bug.tar.gz");

        accounts.weave(ROOT, "bugreport", "-o", archive.toString());

        String check = accounts.shell("tar -xOzf " + archive + " weave-bugreport/check");
        assertTrue(check.contains("port 7100") && !check.contains("6783"), check);
    }

    @Test
    void shouldRefuseToLaunchWhenADropInHasThePassword() {
        accounts.shell(
                """
                mkdir -p /etc/systemd/system/weaved.service.d
                echo Environment=WEAVE_PASSWORD=x >/etc/systemd/system/weaved.service.d/own.conf
                """);
        Result refused = accounts.weave(ROOT, "launch", "--log=" + log);
        assertEquals(1, refused.exit());
        assertTrue(refused.stderr().endsWith("with: systemctl start weaved\n"), refused.stderr());
    }
}
