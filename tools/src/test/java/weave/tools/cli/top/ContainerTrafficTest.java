package weave.tools.cli.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ContainerTrafficTest {
    private static final String INFO =
            """
            # TYPE weave_container_info gauge
            weave_container_info{address="10.32.0.1",container="default/web-1",interface="eth0"} 1
            weave_container_info{address="10.40.0.1",container="default/web-1",interface="eth0"} 1
            weave_container_info{address="10.32.0.2",container="0123456789ab",interface="ethwe"} 1
            """;

    @Test
    void shouldPutTheBusiestContainerFirst() {
        ContainerTraffic before = traffic(1000, 10, 0, 0);
        ContainerTraffic after = traffic(1000, 10, 2_500_000, 2_000);
        assertEquals(
                """
                2 containers, out 10.0 Mbit/s, in 0 bit/s

                CONTAINER      ADDRESS               OUT bit/s   packets/s    IN bit/s   packets/s
                default/web-1  10.32.0.1 10.40.0.1      10.0 M      1.00 k          0           0\s
                0123456789ab   10.32.0.2                    0           0           0           0\s
                """,
                after.page(before, 2));
    }

    @Test
    void shouldCountFromNothingWhenAContainerIsNewOrMadeAnew() {
        ContainerTraffic now = traffic(0, 0, 125, 1);
        String total = "2 containers, out 1.00 kbit/s, in 0 bit/s\n";
        assertTrue(now.page(ContainerTraffic.of(""), 1).startsWith(total));
        String silent = "2 containers, out 0 bit/s, in 0 bit/s\n";
        assertTrue(now.page(traffic(0, 0, 9_999, 9), 1).startsWith(silent));
    }

    private static ContainerTraffic traffic(
            long idleBytes, long idlePackets, long busyBytes, long busyPackets) {
        return ContainerTraffic.of(
                INFO
                        + sent("0123456789ab", "ethwe", idleBytes, idlePackets)
                        + sent("default/web-1", "eth0", busyBytes, busyPackets));
    }

    private static String sent(String container, String link, long bytes, long packets) {
        String labels = "{container=\"" + container + "\",interface=\"" + link + "\"} ";
        return "weave_container_sent_bytes_total"
                + labels
                + bytes
                + "\nweave_container_sent_packets_total"
                + labels
                + packets
                + "\n";
    }
}
