package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * AF_XDP carries bulk sleeve beside ESP, on an emulated igb. Both hosts need a kernel with ESP, so
 * the sender is a namespace of the guest, behind its second NIC.
 *
 * <pre>
 *   box1 ─ weaved ─ eth1 ═══ tap1 ─ switch ─ tap0 ═══ eth0 ─ weaved with AF_XDP ─ box0
 * </pre>
 */
@Soak
@Alone
@Privileged
@Tag("guest")
class ZeroCopyEspIT {
    private static final int FLOWS = 8;
    private static final String FAR = "ip netns exec far ";
    private static final String GET = "busybox wget -Y off -qO- http://127.0.0.1:6784/";

    @RegisterExtension final Lab lab = new Lab();

    private Guest guest;

    @AfterEach
    void powerOff() {
        if (guest != null) {
            System.out.println(guest.run("tail -n 20 /run/weaved*.log").stdout());
            guest.close();
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldReceiveBulkFlowsWithoutCopyAndGoOnInEspWhenTheDaemonStopsOrDies() throws Exception {
        boot();
        guest.run("ip netns exec box0 iperf3 -s -D").orFail();
        guest.await("ip netns exec box0 ss -ltnH | grep :5201");
        guest.run(
                        """
                        ip netns exec box1 iperf3 -c 10.32.0.1 -P %d -b 400k -l 8k -t 0 \\
                            >/dev/null 2>&1 &
                        """
                                .formatted(FLOWS))
                .orFail();
        guest.await(FAR + GET + "status/connections | grep 'fastdp.*bulk: [0-9]* flow'");
        guest.run("ss --xdp -ae | grep -c zc:1 | grep -x 2").orFail();
        Await.until("under 1 % of the datagrams are handed over", Guest.SOON, this::isSteady);

        guest.run("kill -STOP $(cat /run/weaved0.pid)").orFail();
        awaitStreams();
        guest.run("kill -CONT $(cat /run/weaved0.pid)").orFail();
        guest.await(FAR + GET + "status/connections | grep 'fastdp.*bulk: [0-9]* flow'");
        guest.run("kill -KILL $(cat /run/weaved0.pid)").orFail();
        awaitStreams();
    }

    private void boot() throws Exception {
        Host hub = lab.host("hub");
        guest = new Guest(hub, "igb");
        hub.namespace().ip("link add switch up type bridge");
        Guest.TAPS.forEach(tap -> hub.namespace().ip("link set " + tap + " master switch up"));
        guest.run(
                        """
                        ip netns add far
                        ip link set eth1 netns far
                        ethtool -L eth0 combined 2
                        ethtool -N eth0 rx-flow-hash udp4 sdfn
                        # With UDP segmentation the emulated NIC loses datagrams.
                        ip netns exec far ethtool -K eth1 tx-udp-segmentation off
                        ip address add 192.0.2.1/24 dev eth0
                        ip link set eth0 up
                        ip -n far address add 192.0.2.2/24 dev eth1
                        ip -n far link set eth1 up
                        ip -n far link set lo up
                        export WEAVE_PASSWORD=unbreakable
                        flags='--datapath=vxlan --encrypted-datapath=auto:1M --no-dns --flows=false'
                        weaved $flags --name=02:00:5e:00:53:01 --db-prefix=/run/weave0 \\
                            --uplink=eth0 --queues=2 >/run/weaved0.log 2>&1 &
                        echo $! >/run/weaved0.pid
                        mkdir -p /run/weave
                        ip netns exec far sh -c 'mount -t tmpfs far /run/weave; exec "$@"' \\
                            sh weaved $flags --name=02:00:5e:00:53:02 --db-prefix=/run/weave1 \\
                            192.0.2.1 >/run/weaved1.log 2>&1 &
                        """)
                .orFail();
        for (String host : List.of("", FAR)) {
            guest.await(
                    host + GET + "status/connections | grep 'established.*fastdp.*encrypted=true'");
            guest.run(
                            """
                            ip netns add box%2$d
                            %1$s ip link add vethbox mtu %3$d master weave up type veth \\
                                peer name eth0 mtu %3$d netns box%2$d
                            ip -n box%2$d address add 10.32.0.$((%2$d + 1))/12 dev eth0
                            ip -n box%2$d link set eth0 up
                            """
                                    .formatted(host, host.isEmpty() ? 0 : 1, Lab.CONTAINER_MTU))
                    .orFail();
        }
        guest.await("ip netns exec box1 ping -n -c 1 -W 2 10.32.0.1");
    }

    /** Over the next 2,000 datagrams, nearly all of which must arrive by AF_XDP. */
    private boolean isSteady() {
        String before = guest.run(GET + "report").orFail();
        long enough = count(before, "Datagram") + 2_000;
        Await.until(
                "AF_XDP receives",
                Guest.SOON,
                () -> count(guest.run("sleep 2; " + GET + "report").orFail(), "Datagram") > enough);
        String after = guest.run(GET + "report").orFail();
        long received = count(after, "DatagramsReceived") - count(before, "DatagramsReceived");
        long copied = count(after, "DatagramsHandedOver") - count(before, "DatagramsHandedOver");
        System.out.println(copied + " of " + received + " datagrams were handed over");
        return 100 * copied < received;
    }

    private static long count(String report, String name) {
        Matcher found = Pattern.compile("\"" + name + "\": *(\\d+)").matcher(report);
        assertTrue(found.find(), name);
        return Long.parseLong(found.group(1));
    }

    /** The same connections deliver another megabyte. */
    private void awaitStreams() {
        String bytes = "$(ip netns exec box0 cat /sys/class/net/eth0/statistics/rx_bytes)";
        long before = Long.parseLong(guest.run("echo " + bytes).orFail().strip());
        guest.await("sleep 1; [ " + bytes + " -gt " + (before + 1_000_000) + " ]");
        String connections = guest.run("ip netns exec box0 ss -tH state established").orFail();
        assertEquals(FLOWS + 1, connections.lines().count(), connections);
    }
}
