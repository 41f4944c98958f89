package weave.xdp.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.core.contract.RecordedRefusals;
import weave.core.tuning.Tuning;
import weave.core.udp.DatagramSender;
import weave.core.udp.Endpoint;
import weave.core.udp.NextHopTable;
import weave.core.udp.NextHops;
import weave.core.udp.NextHops.NextHop;
import weave.core.udp.SendPath;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.xdp.program.PacketOutcome;
import weave.xdp.program.VlanTag;
import weave.xdp.program.XdpMode;
import weave.xdp.socket.CopyMode;
import weave.xdp.socket.Umem;

/** Uplinks of two NICs, with a VLAN, and with queues that are added; on two veth pairs. */
@Privileged
@Timeout(120)
class XdpUplinkNicsTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final int PORT = 6783;
    private static final int MTU = 1500;
    private static final int QUEUES = 4;
    private static final int LEFT = 0x0A09_0001;
    private static final int RIGHT = 0x0A09_0002;
    private static final InetAddress RIGHT_ADDRESS = InetAddress.ofLiteral("10.9.0.2");
    private static final List<VlanTag> VLAN = List.of(new VlanTag(false, 7));

    private final NetworkNamespace left = NetworkNamespace.create("left");
    private final NetworkNamespace right = NetworkNamespace.create("right");
    private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(left, right));
    private XdpUplink sender;
    private XdpTarget target;
    private boolean hasMetadata;

    XdpUplinkNicsTest() {
        String queues = " numrxqueues " + QUEUES + " numtxqueues " + QUEUES;
        for (String nic : List.of("eth0", "eth1")) {
            left.ip(
                    "link add "
                            + nic
                            + queues
                            + " type veth peer name "
                            + nic
                            + " netns "
                            + right.name()
                            + queues);
            left.ip("link set " + nic + " up");
            right.ip("link set " + nic + " up");
            left.awaitUp(nic);
        }
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void shouldSendAndReceiveOnlyByTheActiveNicWhenItFailsOver() throws Exception {
        openSender(VLAN);
        XdpUplink receiver = openReceiver(config(right, QUEUES, VLAN));
        for (String nic : List.of("eth0", "eth1", "eth0")) {
            sender.activate(List.of(index(left, nic)));
            receiver.activate(List.of(index(right, nic)));
            send();
            Await.until("a datagram by " + nic, LONG, () -> receive(receiver) == 1);
        }
        receiver.activate(List.of(index(right, "eth1")));
        send();
        awaitOutcome(receiver, PacketOutcome.WITHOUT_SOCKET);
        assertEquals(4, target.count(Departure.FRAME));
    }

    @Test
    void shouldPassPacketsWhenTheyAreOfAnotherVlan() throws Exception {
        openSender(List.of(new VlanTag(true, 7)));
        XdpUplink receiver = openReceiver(config(right, QUEUES, VLAN));
        send();
        awaitOutcome(receiver, PacketOutcome.TO_OTHER_ADDRESS);
    }

    @Test
    void shouldComputeChecksumsItselfWhenItIsReopenedWithoutMetadata() throws Exception {
        XdpUplink receiver = openReceiver(config(right, QUEUES, List.of()));
        hasMetadata = Umem.acceptsMetadata();
        openSender(List.of());
        hasMetadata = false;
        left.call(() -> {
            sender.reopen(config(left, QUEUES, List.of()));
            return null;
        });

        send();

        Await.until("a datagram", LONG, () -> receive(receiver) == 1);
        assertEquals(1, target.count(Departure.FRAME));
        // A veth pair delivers a checksum that was left to the kernel incomplete.
        assertEquals(1, receiver.count(Arrival.DATAGRAM));
    }

    @Test
    void shouldNotSendWithItsMacByAStandbyNicWhenThatComesBack() throws Exception {
        right.ip("link add switch up type bridge");
        right.ip("link set eth0 master switch");
        left.run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1").orFail();
        openSender(List.of());
        left.ip("link set eth0 down");
        send();
        sender.activate(List.of(index(left, "eth1")));
        left.ip("link set eth0 up");
        Await.until(
                "the port forwards",
                LONG,
                () -> right.run("bridge", "link").orFail().contains("forwarding"));
        assertEquals(1, uncompleted());

        Await.until(
                "the frame leaves",
                LONG,
                () -> {
                    sender.wakeIfPending();
                    return uncompleted() == 0;
                });

        assertFalse(isLearned());
        sender.activate(List.of(index(left, "eth0")));
        send();
        Await.until("the bridge learns from other frames", LONG, this::isLearned);
    }

    private boolean isLearned() {
        return right.run("bridge", "fdb").orFail().contains("02:00:00:00:00:01");
    }

    private int uncompleted() {
        return sender.sample().sockets().stream().mapToInt(one -> one.rings().uncompleted()).sum();
    }

    @Test
    void shouldWakeIngressForEveryQueueWhenQueuesAreAdded() throws Exception {
        left.ip("address add 10.9.0.1/24 dev eth0");
        right.ip("address add 10.9.0.2/24 dev eth0");
        XdpUplink receiver = openReceiver(config(right, 1, List.of()));
        int[] fds = receiver.shares().getFirst().fds();
        right.call(() -> {
            receiver.reopen(config(right, QUEUES, List.of()));
            return null;
        });
        assertEquals(0, receiver.queuesUnserved());

        // The sender's kernel chooses the queue by the source port.
        for (int i = 0; i < 200; i++) {
            try (DatagramSocket any = left.call(() -> new DatagramSocket())) {
                any.send(new DatagramPacket(new byte[1], 1, RIGHT_ADDRESS, PORT));
            }
            assertTrue(awaitReadable(fds));
            assertEquals(1, receive(receiver));
        }
        for (int queue = 0; queue < QUEUES; queue++) {
            assertTrue(receiver.received(queue) > 0, "queue " + queue);
        }
    }

    private static boolean awaitReadable(int[] fds) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment all = arena.allocate(Pollfd.LAYOUT, fds.length);
            for (int i = 0; i < fds.length; i++) {
                Pollfd.set(all, i * Pollfd.SIZE, fds[i], Pollfd.POLLIN);
            }
            return Polling.poll(new CallState(), all.address(), fds.length, (int) LONG.toMillis())
                    > 0;
        }
    }

    private static void awaitOutcome(XdpUplink uplink, PacketOutcome outcome) {
        Await.until(
                () -> outcome + ": " + uplink.outcomes(),
                LONG,
                () -> uplink.outcomes().get(outcome) == 1);
    }

    private static int receive(XdpUplink uplink) {
        return uplink.shares().getFirst().source().receive();
    }

    private void send() {
        target.submit(
                SendPath.DONT_FRAGMENT,
                null,
                target.claim(100),
                100,
                0,
                0,
                UdpAddress.ofIpv4(RIGHT, PORT),
                UdpAddress.NONE,
                1,
                0);
        target.flush();
    }

    private void openSender(List<VlanTag> vlan) throws Exception {
        NextHopTable hops = new NextHopTable();
        hops.publishRelease(
                NextHops.builder()
                        .add(new NextHop(RIGHT, LEFT, 0x0200_0000_0001L, 0x0200_0000_0002L, MTU))
                        .build());
        sender = open(left, config(left, QUEUES, vlan), hops);
        Tuning tuning = Tuning.builder().queues(1).build();
        Endpoint endpoint = left.call(() -> Endpoint.open(null, PORT, tuning)).getFirst();
        opened.push(endpoint);
        target =
                sender.shares()
                        .getFirst()
                        .target(
                                new DatagramSender(
                                        endpoint,
                                        new CallState(),
                                        new RecordedRefusals(),
                                        0,
                                        64,
                                        false));
        opened.push(target);
    }

    private XdpUplink openReceiver(XdpUplinkConfig config) throws Exception {
        XdpUplink uplink = open(right, config, new NextHopTable());
        uplink.addresses(Set.of(RIGHT_ADDRESS));
        return uplink;
    }

    private XdpUplink open(NetworkNamespace host, XdpUplinkConfig config, NextHopTable hops)
            throws Exception {
        XdpUplink uplink = host.call(() -> XdpUplink.open(config, hops));
        opened.push(() -> {
            uplink.close();
            assertEquals(0, uplink.framesMissing());
        });
        return uplink;
    }

    private XdpUplinkConfig config(NetworkNamespace host, int queues, List<VlanTag> vlan) {
        List<XdpNic> nics =
                List.of(
                        new XdpNic("eth0", index(host, "eth0"), queues, QUEUES, 0),
                        new XdpNic("eth1", index(host, "eth1"), queues, QUEUES, 0));
        return new XdpUplinkConfig(
                nics,
                0,
                vlan,
                0,
                1,
                MTU,
                PORT,
                false,
                XdpMode.DRIVER,
                CopyMode.COPY,
                hasMetadata,
                false,
                false,
                64,
                1 << 16,
                XdpUplinkConfig.MEGABYTES_DEFAULT);
    }

    private static int index(NetworkNamespace host, String nic) {
        return Integer.parseInt(host.ip("-o link show " + nic).split(":")[0]);
    }
}
