package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.contract.RecordedRefusals;
import weave.core.tuning.Tuning;
import weave.linux.call.CallState;
import weave.testkit.Allocation;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/**
 * Over loopback, where a qdisc all but stops the datagrams to 127.1.0.0/16. The send buffer is
 * small, so that one such destination would fill a shared socket.
 */
@Privileged
class NeighbourSocketsTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int PORT = 6783;
    private static final int MARK = 0x20000;
    private static final int LENGTH = 1_300;
    private static final int LOOPBACK = 0x7F000001;
    private static final int SLOW_NETWORK = 0x7F010001;
    private static final UdpAddress FAST = UdpAddress.ofIpv4(LOOPBACK, PORT + 1);
    private static final UdpAddress SLOW = UdpAddress.ofIpv4(SLOW_NETWORK, PORT + 2);

    private final NetworkNamespace host = NetworkNamespace.create("slow");
    private final RecordedRefusals refusals = new RecordedRefusals();
    private Endpoint own;
    private Endpoint other;
    private DatagramSender sender;
    private DatagramReceiver receiver;

    @BeforeEach
    void open() throws Exception {
        host.ip("link set lo mtu 1500");
        run("tc qdisc add dev lo root handle 1: htb");
        run("tc class add dev lo parent 1: classid 1:2 htb rate 8kbit quantum 1500");
        run("tc qdisc add dev lo parent 1:2 pfifo limit 100000");
        run("tc filter add dev lo parent 1: protocol ip u32 match ip dst 127.1.0.0/16 flowid 1:2");
        Tuning tuning = Tuning.builder().queues(1).socketBufferLength(100_000).build();
        own =
                host.call(() ->
                        Endpoint.open(UdpAddress.inetOf(LOOPBACK), PORT, tuning, MARK).getFirst());
        other =
                host.call(() ->
                        Endpoint.open(UdpAddress.inetOf(LOOPBACK), PORT + 1, tuning).getFirst());
        sender = new DatagramSender(own, new CallState(), refusals, 1 << 20, 64, false);
        receiver = new DatagramReceiver(new CallState(), other.mainFd(), 8, 65_536);
        refusals.expectAny();
    }

    @AfterEach
    void close() {
        receiver.close();
        sender.close();
        other.close();
        own.close();
        host.close();
    }

    private String run(String command) {
        return host.run(command.split(" ")).orFail();
    }

    private void submit(SendPath path, UdpAddress destination, int length) {
        sender.submit(
                path, null, sender.claim(length), length, 0, 0, destination, UdpAddress.NONE, 1, 0);
    }

    /** Sends a datagram as egress does; returns whether it was admitted. */
    private boolean offer(UdpAddress destination) {
        boolean isAdmitted = sender.neighbours().admit(destination, LENGTH);
        if (isAdmitted) {
            submit(SendPath.DONT_FRAGMENT, destination, LENGTH);
        }
        sender.flush();
        return isAdmitted;
    }

    private void overload(UdpAddress destination) {
        Await.until("the limit is reached", LONG, () -> !offer(destination));
    }

    private void awaitArrival(int length) {
        Await.until("a datagram", LONG, () -> receiver.receive() > 0);
        assertEquals(length, receiver.length(0));
        SourceAddress from = new SourceAddress();
        receiver.source(0, from);
        assertEquals(UdpAddress.ofIpv4(LOOPBACK, PORT), from.copy());
    }

    @Test
    void shouldLoseNothingForOthersWhenOneNeighbourIsSlow() {
        for (int i = 0; i < 1_000; i++) {
            offer(SLOW);
            assertTrue(offer(FAST));
            awaitArrival(LENGTH);
        }
        overload(SLOW);
    }

    @Test
    void shouldLoseNothingForOthersWhenAllButOneSpareSocketAreSlow() {
        for (int i = 0; i < Endpoint.SPARE_SOCKETS - 1; i++) {
            overload(UdpAddress.ofIpv4(SLOW_NETWORK + i, PORT + 2));
        }
        // More fast destinations than sockets are left.
        for (int i = 0; i < 100; i++) {
            assertTrue(offer(UdpAddress.ofIpv4(LOOPBACK + 1 + i, PORT + 2)));
            assertTrue(offer(FAST));
            awaitArrival(LENGTH);
        }
    }

    @Test
    void shouldKeepDfAndTheMarkWhenANeighbourHasItsOwnSocket() {
        run("iptables -A OUTPUT -p udp -m mark --mark 0x20000/0x20000 -j ACCEPT");
        overload(SLOW);
        assertTrue(offer(FAST));
        awaitArrival(LENGTH);
        for (int round = 0; round < 2; round++) {
            submit(SendPath.FRAGMENTABLE, FAST, 3_000);
            submit(SendPath.DONT_FRAGMENT, FAST, 2_000);
            sender.flush();
            awaitArrival(3_000);
            submit(SendPath.MARKED, FAST, 500);
            sender.flush();
            awaitArrival(500);
            assertTrue(offer(FAST));
            awaitArrival(LENGTH);
        }

        assertEquals(List.of(2_000, 2_000), refusals.tooBig());
        String rule = run("iptables -nvxL OUTPUT").lines().toList().getLast();
        assertEquals("2", rule.strip().split(" +")[0]);
    }

    @Test
    void shouldReleaseTheSocketWhenTheBacklogIsGone() {
        overload(SLOW);
        assertTrue(sender.neighbours().isInUse());
        run("tc qdisc del dev lo root");

        Await.until(
                "the shared socket is used again",
                LONG,
                () -> offer(SLOW) && !sender.neighbours().isInUse());
    }

    @Test
    void shouldUseOnlyTheSharedSocketWhenNothingQueues() {
        for (int i = 0; i < 1_000; i++) {
            assertTrue(offer(FAST));
            awaitArrival(LENGTH);
        }
        assertFalse(sender.neighbours().isInUse());
    }

    @Test
    void shouldNotAllocateWhenANeighbourIsLimited() {
        overload(SLOW);

        assertEquals(
                0,
                Allocation.bytes(
                        2_000,
                        () -> {
                            offer(SLOW);
                            offer(FAST);
                            receiver.receive();
                        }));
    }
}
