package weave.core.udp;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.contract.DatagramContract;
import weave.core.contract.DatagramPath;
import weave.core.contract.RecordedRefusals;
import weave.core.tuning.Tuning;
import weave.linux.call.CallState;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** The contract, by sockets of two hosts. */
@Privileged
@ParameterizedClass
@CsvSource({"10.9.0., 10.9.0.1", "10.9.0., ::", "fd00:9::, fd00:9::1", "fd00:9::, ::"})
class SocketDatagramsTest extends DatagramContract {
    private static final int BLOCK_LENGTH = 1 << 20;
    private static final int DATAGRAMS_MAX = 512;
    private static final int BATCH = 16;
    private static final int SLOT_LENGTH = 66 * 1024;

    private final String network;
    private final InetAddress bound;

    SocketDatagramsTest(String network, String bound) {
        this.network = network;
        this.bound = InetAddress.ofLiteral(bound);
    }

    @Override
    protected DatagramPath open() throws Exception {
        return new Sockets();
    }

    private final class Sockets implements DatagramPath {
        private final RecordedRefusals refusals = new RecordedRefusals();
        private final NetworkNamespace left = NetworkNamespace.create("left");
        private final NetworkNamespace right = NetworkNamespace.create("right");
        private final Endpoint from;
        private final Endpoint to;
        private final DatagramSender sender;
        private final DatagramReceiver receiver;

        Sockets() throws Exception {
            NetworkNamespace.join(left, "eth0", right, "eth0");
            left.ip("addr add " + network + "1/24 dev eth0 nodad");
            right.ip("addr add " + network + "2/24 dev eth0 nodad");
            // Datagrams that wait for neighbour discovery may be dropped or overtaken.
            Await.until(
                    "a reply",
                    Duration.ofSeconds(20),
                    () -> left.run("ping", "-c1", "-W1", network + 2).exit() == 0);
            Tuning tuning = Tuning.builder().queues(1).build();
            from = left.call(() -> Endpoint.open(bound, PORT, tuning)).getFirst();
            to = right.call(() -> Endpoint.open(null, PORT, tuning)).getFirst();
            sender =
                    new DatagramSender(
                            from, new CallState(), refusals, BLOCK_LENGTH, DATAGRAMS_MAX, false);
            receiver = new DatagramReceiver(new CallState(), to.mainFd(), BATCH, SLOT_LENGTH);
        }

        @Override
        public UdpAddress origin() {
            return UdpAddress.of(InetAddress.ofLiteral(network + 1), PORT);
        }

        @Override
        public UdpAddress destination() {
            return UdpAddress.of(InetAddress.ofLiteral(network + 2), PORT);
        }

        @Override
        public DatagramTarget target() {
            return sender;
        }

        @Override
        public List<DatagramSource> sources() {
            return List.of(receiver);
        }

        @Override
        public RecordedRefusals refusals() {
            return refusals;
        }

        @Override
        public void close() {
            sender.close();
            receiver.close();
            from.close();
            to.close();
            left.close();
            right.close();
        }
    }
}
