package weave.core.conductor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.tuning.Tuning;
import weave.core.udp.Endpoint;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
class NatPrimerTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void shouldSendFromSleevesPortWhenDualStackSocketsHoldIt(String ip) throws Exception {
        InetSocketAddress from = new InetSocketAddress(ip, 6783);
        InetSocketAddress to = new InetSocketAddress(ip, 7000);
        Tuning tuning = Tuning.builder().queues(1).build();
        try (NetworkNamespace host = NetworkNamespace.create("primer");
                Endpoint _ = host.call(() -> Endpoint.open(null, 6783, tuning)).getFirst();
                DatagramSocket peer = host.call(() -> new DatagramSocket(to))) {
            host.call(() -> {
                NatPrimer.send(from, to, 2);
                return null;
            });

            DatagramPacket packet = new DatagramPacket(new byte[1], 1);
            peer.setSoTimeout(20_000);
            peer.receive(packet);
            assertEquals(from, packet.getSocketAddress());
        }
    }
}
