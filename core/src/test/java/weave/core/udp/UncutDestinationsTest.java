package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import weave.core.contract.RecordedRefusals;
import weave.core.tuning.Tuning;
import weave.linux.call.CallState;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;

class UncutDestinationsTest {
    private static final int PORT = 6783;
    private static final int LOOPBACK = 0x7F000001;
    private static final int FAR = 0xC0000202;
    private static final int LENGTH_MAX = 65_507;
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Tuning ONE_QUEUE = Tuning.builder().queues(1).build();

    @Test
    void shouldTryADestinationAgainAfterAMinute() {
        UncutDestinations uncut = new UncutDestinations();
        uncut.add(UdpAddress.ofIpv4(1, PORT), 0);
        uncut.add(UdpAddress.ofIpv4(2, PORT), seconds(30));
        uncut.expire(seconds(59));
        assertTrue(uncut.contains(UdpAddress.ofIpv4(1, PORT)));
        uncut.expire(seconds(60));
        assertFalse(uncut.contains(UdpAddress.ofIpv4(1, PORT)));
        assertTrue(uncut.contains(UdpAddress.ofIpv4(2, PORT)));
        uncut.expire(seconds(90));
        assertTrue(uncut.isEmpty());
    }

    @Test
    void shouldForgetTheOldestWhenThereAreTooMany() {
        UncutDestinations uncut = new UncutDestinations();
        for (int i = 0; i < 100; i++) {
            uncut.add(UdpAddress.ofIpv4(i, PORT), seconds(1));
        }
        assertFalse(uncut.contains(UdpAddress.ofIpv4(35, PORT)));
        assertTrue(uncut.contains(UdpAddress.ofIpv4(36, PORT)));
        assertTrue(uncut.contains(UdpAddress.ofIpv4(99, PORT)));
    }

    /**
     * Kernels before 6.11 refuse to cut for a device without checksum offload, with the EIO that
     * all of them have for IPsec.
     */
    @InKernelLab
    @Test
    void shouldGoOnCuttingForOthersWhenOneWayCannot() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("sender");
                NetworkNamespace far = NetworkNamespace.create("far")) {
            NetworkNamespace.join(host, "toFar", far, "toHost");
            host.ip("addr add 192.0.2.1/24 dev toFar");
            far.ip("addr add 192.0.2.2/24 dev toHost");
            host.run("ethtool", "-K", "toFar", "tx", "off").orFail();
            host.ip("link set lo mtu 1500");
            Endpoint remote =
                    far.call(() ->
                            Endpoint.open(UdpAddress.inetOf(FAR), PORT, ONE_QUEUE).getFirst());
            try (remote) {
                host.call(() -> {
                    sendBothWays(remote);
                    return null;
                });
            }
        }
    }

    private static void sendBothWays(Endpoint remote) {
        RecordedRefusals refusals = new RecordedRefusals();
        refusals.expectAny();
        UdpAddress near = UdpAddress.ofIpv4(LOOPBACK, PORT + 1);
        UdpAddress far = UdpAddress.ofIpv4(FAR, PORT);
        try (Endpoint here = Endpoint.open(null, PORT, ONE_QUEUE).getFirst();
                Endpoint local =
                        Endpoint.open(UdpAddress.inetOf(LOOPBACK), PORT + 1, ONE_QUEUE).getFirst();
                DatagramReceiver fromFar = receiver(remote);
                DatagramReceiver fromNear = receiver(local);
                DatagramSender sender =
                        new DatagramSender(
                                here, new CallState(), refusals, 4 * LENGTH_MAX, 4, false)) {
            send(sender, far);
            assertEquals(List.of(far), refusals.notCut());
            assertEquals(600, receive(fromFar, 600).stream().mapToInt(i -> i).sum());
            send(sender, near);
            assertEquals(List.of(600), receive(fromNear, 600), "one message");
            send(sender, far);
            assertEquals(List.of(far), refusals.notCut(), "not tried again at once");
            assertEquals(List.of(), refusals.refused());
        }
    }

    private static void send(DatagramSender sender, UdpAddress destination) {
        for (int i = 0; i < 2; i++) {
            int offset = sender.claim(300);
            sender.submit(
                    SendPath.DONT_FRAGMENT,
                    null,
                    offset,
                    300,
                    0,
                    0,
                    destination,
                    UdpAddress.NONE,
                    1,
                    0);
        }
        sender.flush();
    }

    private static DatagramReceiver receiver(Endpoint endpoint) {
        return new DatagramReceiver(new CallState(), endpoint.mainFd(), 2, LENGTH_MAX);
    }

    /** The lengths of the messages in which so many bytes come. */
    private static List<Integer> receive(DatagramReceiver receiver, int bytes) {
        List<Integer> lengths = new ArrayList<>();
        Await.until(
                () -> lengths + " of " + bytes,
                LONG,
                () -> {
                    int count = receiver.receive();
                    for (int i = 0; i < count; i++) {
                        lengths.add(receiver.length(i));
                    }
                    return lengths.stream().mapToInt(Integer::intValue).sum() >= bytes;
                });
        return lengths;
    }

    private static long seconds(long count) {
        return TimeUnit.SECONDS.toNanos(count);
    }
}
