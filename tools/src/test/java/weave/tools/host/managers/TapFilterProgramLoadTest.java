package weave.tools.host.managers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import weave.core.engine.Limits;
import weave.core.port.TapPort;
import weave.core.tuning.Tuning;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
class TapFilterProgramLoadTest {
    private static final long MAC = 0xFE_DC_BA_98_F6_F4L;

    @Test
    void shouldDropAFrameOnlyWhenItHasTheGivenSource() throws Exception {
        Tuning tuning = Tuning.builder().queues(1).build();
        try (NetworkNamespace host = NetworkNamespace.create("filter");
                TapPort tap =
                        host.call(() -> TapPort.open("tap", tuning, Limits.FRAME_SLOT_LENGTH))
                                .getFirst()) {
            TapFilter.attach(tap.fd(), MAC);
            host.run("sysctl", "-e", "net.ipv6.conf.tap.disable_ipv6=1").orFail();
            host.ip("address add 192.0.2.1/24 dev tap");
            host.ip("link set tap arp off up");

            assertEquals(0, dropsAfterSending(host, "fe:dc:ba:98:f6:f5"));
            assertEquals(0, dropsAfterSending(host, "02:dc:ba:98:f6:f4"));
            assertEquals(1, dropsAfterSending(host, "fe:dc:ba:98:f6:f4"));
        }
    }

    private static int dropsAfterSending(NetworkNamespace host, String source) {
        host.ip("link set tap address " + source);
        String send = "echo >/dev/udp/192.0.2.2/9; cat /sys/class/net/tap/statistics/tx_dropped";
        return Integer.parseInt(host.run("bash", "-ec", send).orFail().strip());
    }
}
