package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import weave.core.tuning.Tuning;
import weave.linux.call.CallState;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Linux hands an IPv6 packet from {@code ::ffff:a.b.c.d} to a socket as if it were IPv4. */
@Privileged
class MappedSourceTest {
    private static final int PORT = 6783;
    private static final int SLOT_LENGTH = 66 * 1024;
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final UdpAddress NEIGHBOUR =
            UdpAddress.of(InetAddress.ofLiteral("10.9.0.1"), PORT);

    @Test
    void shouldNotReportAnIpv4SourceWhenTheDatagramArrivedOverIpv6() throws Exception {
        Tuning tuning = Tuning.builder().queues(1).build();
        try (NetworkNamespace left = NetworkNamespace.create("left");
                NetworkNamespace right = NetworkNamespace.create("right");
                Endpoint endpoint = right.call(() -> Endpoint.open(null, PORT, tuning)).getFirst();
                DatagramReceiver receiver =
                        new DatagramReceiver(new CallState(), endpoint.mainFd(), 1, SLOT_LENGTH);
                DatagramSocket sender = left.call(() -> new DatagramSocket(PORT))) {
            connect(left, right);
            String forge = "ip6tables -t nat -A POSTROUTING -p udp -j SNAT --to ::ffff:10.9.0.1";
            left.run(forge.split(" ")).orFail();

            assertFalse(exchange(sender, "fd00:9::2", receiver).hasIpOf(NEIGHBOUR));
            assertEquals(NEIGHBOUR, exchange(sender, "10.9.0.2", receiver).copy());
        }
    }

    private static void connect(NetworkNamespace left, NetworkNamespace right) {
        NetworkNamespace.join(left, "eth0", right, "eth0");
        for (String network : new String[] {"10.9.0.", "fd00:9::"}) {
            left.ip("addr add " + network + "1/24 dev eth0 nodad");
            right.ip("addr add " + network + "2/24 dev eth0 nodad");
            Await.until(
                    "a reply", SOON, () -> left.run("ping", "-c1", "-W1", network + 2).exit() == 0);
        }
    }

    private static SourceAddress exchange(
            DatagramSocket sender, String destination, DatagramReceiver receiver) throws Exception {
        sender.send(new DatagramPacket(new byte[1], 1, InetAddress.ofLiteral(destination), PORT));
        Await.until("the datagram arrives", SOON, () -> receiver.receive() == 1);
        SourceAddress source = new SourceAddress();
        receiver.source(0, source);
        return source;
    }
}
