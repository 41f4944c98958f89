package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static weave.tools.hosts.PasswordFiles.awaitStatus;
import static weave.tools.hosts.PasswordFiles.change;
import static weave.tools.hosts.PasswordFiles.disconnections;
import static weave.tools.hosts.PasswordFiles.write;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.InKernelLab;

/** Password changes while the kernel carries frames in ESP. */
@InKernelLab
class EspRotationIT {
    private static final String VXLAN = "--datapath=vxlan";
    private static final int BLOCKS = 50;

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldKeepAStreamWhenRotatedAndStopFramesWhenAPeerIsExpelled() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        CableCapture cable = CableCapture.start(one, "eth0");
        one.launch("--name=" + one.peerName(), write(one, "old"), VXLAN);
        two.start(write(two, "old"), VXLAN, one.address());
        one.awaitAnswers();
        List<Host> hosts = List.of(one, two);
        EspHosts.awaitEncrypted("fastdp", hosts);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);

        try (SteadyStream stream = SteadyStream.between(left, right);
                Pings pings = Pings.between(left, right, "0.01")) {
            hosts.forEach(host -> change(host, "old", "new"));
            hosts.forEach(host -> awaitStatus(host, "line 2 +1 of 1 peers +-"));
            hosts.forEach(host -> change(host, "new"));
            stream.awaitMore(BLOCKS, Host.SOON);
            pings.awaitMore(BLOCKS);
        }
        assertEquals(0, disconnections(one) + disconnections(two));
        cable.awaitEsp(BLOCKS);

        // The expelled host's kernel goes on sending for a while, as after any disconnection.
        change(one, "newer");
        one.awaitLog("no password in common any more", Host.SOON);
        Await.until("frames stop", Host.SOON, () -> !right.reaches(left));
        long delivered = echoRequestsAt(left);
        assertFalse(right.reachesInTwoTries(left));
        assertEquals(delivered, echoRequestsAt(left));
        assertEquals(0, cable.inClear("udp"), "unencrypted VXLAN");
    }

    private static long echoRequestsAt(Container container) {
        List<List<String>> icmp =
                container
                        .namespace()
                        .run("cat", "/proc/net/snmp")
                        .orFail()
                        .lines()
                        .filter(line -> line.startsWith("Icmp:"))
                        .map(line -> List.of(line.split(" ")))
                        .toList();
        return Long.parseLong(icmp.getLast().get(icmp.getFirst().indexOf("InEchos")));
    }
}
