package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.packaged.GuideHosts.download;
import static weave.tools.packaged.GuideHosts.ping;
import static weave.tools.packaged.GuideHosts.serve;
import static weave.tools.packaged.GuideHosts.sourceAt;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;

/** Follows docs/operating/lan.md on two new installations, and checks what the page claims. */
@Privileged
class LanIT {
    private static final String WEB = "10.32.5.1";
    private static final String PRINTER = "198.51.100.2";
    private static final String EXPOSED = "10.32.0.254";

    private final GuideHosts hosts = new GuideHosts();
    private final Guide guide = new Guide("lan.md");
    private Machine host1;
    private Machine host2;
    private Shell web;
    private Shell printer;

    @BeforeEach
    void boot(@TempDir Path folder) throws Exception {
        hosts.boot(folder);
        hosts.connect();
        host1 = hosts.host1();
        host2 = hosts.host2();
        web = host2.in("web");
        printer = host1.in("printer");
        guide.on("host1", host1).on("host2", host2).on("printer", printer);
    }

    @AfterEach
    void end() {
        hosts.close();
    }

    @Test
    void shouldRouteBetweenContainersAndALanWhenTheGuideIsFollowed() throws Exception {
        guide.follow("From containers to the LAN");
        host2.run(serve("web", 80) + serve("web", 81));
        web.awaitOutput("198.51.100.1", sourceAt(PRINTER));

        guide.follow("From the LAN to containers");
        printer.awaitOutput(EXPOSED, sourceAt(WEB));
        printer.await(download(WEB + ":81"));
        host2.run("ip netns add routeless; weave attach 10.32.5.2/12 routeless");
        printer.await(ping("10.32.5.2", 84));
        checkLongPackets();
        checkExposedHost2();

        guide.follow("Without masquerading");
        awaitRealSources();
        printer.awaitFailure(ping("10.32.5.2", 84));

        guide.follow("Network policy");
        awaitRealSources();
        printer.awaitFailure(download(WEB + ":81"));
        web.awaitFailure(ping(PRINTER, 84));

        hosts.rebootHost1();
        host1.await(ping("10.32.5.2", 84));
        web.awaitFailure(download(PRINTER));
        guide.quote("ip route add 10.32.0.0/12 via 198.51.100.1");
        printer.run("ip route add 10.32.0.0/12 via 198.51.100.1");
        awaitRealSources();

        checkPolicyWithMasquerading();
        assertEquals(List.of(), guide.unused());
    }

    /** The README's quick start leaves every host exposed. */
    private void checkExposedHost2() {
        host2.run("sysctl -qw net.bridge.bridge-nf-call-iptables=1");
        host2.run("ip netns add box2; weave attach --resolv-conf box2");
        web.awaitFailure(ping(PRINTER, 84));

        guide.follow("If other hosts are exposed");
        web.awaitOutput("198.51.100.1", sourceAt(PRINTER));
    }

    private void awaitRealSources() {
        web.awaitOutput(WEB, sourceAt(PRINTER));
        printer.awaitOutput(PRINTER, sourceAt(WEB));
    }

    private void checkLongPackets() {
        web.await(download(PRINTER));
        web.await(ping(PRINTER, 1398));
        printer.await(ping(WEB, 1398));
        printer.await(ping(WEB, 1500) + " 2>&1 | grep 'mtu *= *1398'");
    }

    private void checkPolicyWithMasquerading() {
        host1.run("weave expose " + EXPOSED + "/12");
        web.awaitOutput("198.51.100.1", sourceAt(PRINTER));
        printer.awaitFailure(download(WEB));
        host1.awaitFailure(download(WEB));

        String rule = guide.quote(EXPOSED + "/32");
        host2.run("sed -i '/from:/s,198.51.100.2/32," + rule + ",' /etc/weave/policy.yaml");
        printer.awaitOutput(EXPOSED, sourceAt(WEB));
        host1.await(download(WEB));
    }
}
