package weave.bench.carrier;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.core.sleeve.SleeveLayout;
import weave.testkit.Privileged;
import weave.testkit.Seed;

class CPumpTest {
    private static final int LENGTH = 3_000_000;
    private static final int FRAME =
            SleeveLayout.PACKET_OVERHEAD_PLAIN + SleeveLayout.FRAME_OVERHEAD;
    private static final String LOSS =
            "iptables -A INPUT -i up0 -p udp -m statistic --mode nth --every 20 --packet 0 -j DROP";

    @Test
    void shouldCompileWithoutAWarning(@TempDir Path folder) {
        CPump.compile(folder);
        String strict = "cc -std=gnu11 -O2 -Wall -Wextra -Werror -o checked";
        String said =
                Commands.output(
                        "sh", "-c", "cd " + folder + " && " + strict + " sleeve_pump.c 2>&1");
        assertEquals("", said);
    }

    /** The receiving container verifies every checksum, also those that travelled partial. */
    @ParameterizedTest
    @CsvSource({"1500, 10.32.0.2", "1000, 10.32.0.2", "1500, fd00::2"})
    @Privileged
    void shouldCarryEveryByteWhenTcpIsSegmentedAndJoined(int underlayMtu, String address)
            throws Exception {
        CPump pump = new CPump();
        try (Lab lab = Lab.open(pump.name(), underlayMtu)) {
            Ends ends = pump.up(lab);
            ends.awaitReply(pump.name(), Patience.SOON);
            lab.host(Side.RIGHT).output("ethtool", "-K", "box", "tx", "off");
            ends.right().output("ethtool", "-K", "eth0", "rx", "off");
            boolean isIpv6 = address.contains(":");
            if (isIpv6) {
                ends.left().ip("address add fd00::1/64 dev eth0 nodad");
                ends.right().ip("address add fd00::2/64 dev eth0 nodad");
            }
            byte[] bytes = randomBytes();
            assertArrayEquals(bytes, carried(ends, address, bytes));
            String counters =
                    ends.right().output("nstat", "-asz", "TcpInCsumErrors", "IpExtInCsumErrors");
            assertEquals(
                    2,
                    counters.lines().filter(line -> line.matches("\\w+ +0 .*")).count(),
                    counters);
            if (!isIpv6) {
                assertTrue(meanTapFrame(lab.host(Side.LEFT), "tx") > underlayMtu, "segmented");
                assertTrue(meanTapFrame(lab.host(Side.RIGHT), "rx") > underlayMtu, "joined");
            }
        }
    }

    @Test
    @Privileged
    void shouldSendAMarkedSleeveRecordWhenATcpChecksumIsPartial() throws Exception {
        CPump pump = new CPump();
        try (Lab lab = Lab.open(pump.name(), 1500)) {
            Ends ends = pump.up(lab);
            ends.awaitReply(pump.name(), Patience.SOON);
            Namespace right = lab.host(Side.RIGHT);
            right.pids().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy));
            Patience.until(
                    Patience.SOON,
                    () -> "the pump still runs",
                    () -> right.output("ss", "-Hlun").isBlank());
            try (DatagramSocket wire = right.call(() -> new DatagramSocket(CPump.PORT));
                    SocketChannel client = ends.left().call(SocketChannel::open)) {
                wire.setSoTimeout((int) Patience.SOON.toMillis());
                client.configureBlocking(false);
                client.connect(new InetSocketAddress(ends.rightIp(), 9));
                UnsafeBuffer datagram = nextTcp(wire);
                int record = SleeveLayout.PACKET_OVERHEAD_PLAIN;
                long source =
                        SleeveLayout.senderName(datagram, record + SleeveLayout.SOURCE_OFFSET);
                assertTrue(SleeveLayout.isMarkedPartial(source));
                assertEquals(SleeveLayout.senderName(datagram, 0), SleeveLayout.unmarked(source));
                assertEquals(
                        datagram.capacity() - FRAME,
                        datagram.getShort(
                                record + SleeveLayout.LENGTH_OFFSET, ByteOrder.BIG_ENDIAN));
            }
        }
    }

    private static UnsafeBuffer nextTcp(DatagramSocket wire) throws IOException {
        byte[] bytes = new byte[1500];
        DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
        do {
            wire.receive(packet);
        } while (bytes[FRAME + 12] != 0x08 || bytes[FRAME + 13] != 0 || bytes[FRAME + 23] != 6);
        return new UnsafeBuffer(bytes, 0, packet.getLength());
    }

    private static long meanTapFrame(Namespace host, String direction) throws IOException {
        JsonNode counters =
                new ObjectMapper()
                        .readTree(host.ip("-j -s link show " + CPump.TAP))
                        .at("/0/stats64/" + direction);
        return counters.get("bytes").asLong() / counters.get("packets").asLong();
    }

    private static byte[] randomBytes() {
        byte[] bytes = new byte[LENGTH];
        new Random(Seed.next(CPumpTest.class)).nextBytes(bytes);
        return bytes;
    }

    /** Every 20th datagram is lost: each costs one segment, so TCP goes on. */
    @Test
    @Privileged
    void shouldCarryEveryByteWhenDatagramsAreLost() throws Exception {
        CPump pump = new CPump();
        byte[] bytes = randomBytes();
        try (Lab lab = Lab.open(pump.name(), 1500)) {
            Ends ends = pump.up(lab);
            ends.awaitReply(pump.name(), Patience.SOON);
            for (Side side : Side.values()) {
                Namespace host = lab.host(side);
                // Cut before they travel, so that loss strikes single datagrams.
                host.output("ethtool", "-K", Lab.UPLINK, "tx-udp-segmentation", "off");
                host.output(LOSS.split(" "));
            }
            assertArrayEquals(bytes, carried(ends, ends.rightIp(), bytes));
            String rules = lab.host(Side.RIGHT).output("iptables", "-nvxL", "INPUT");
            assertTrue(rules.matches("(?s).*\n +[1-9][0-9]* .*DROP.*"), rules);
        }
    }

    private static byte[] carried(Ends ends, String address, byte[] bytes) throws IOException {
        InetAddress right = InetAddress.getByName(address);
        try (ServerSocket server = ends.right().call(() -> new ServerSocket(0, 1, right))) {
            FutureTask<byte[]> received =
                    ends.right()
                            .begin(
                                    "receiver",
                                    () -> {
                                        try (Socket socket = server.accept()) {
                                            return socket.getInputStream().readAllBytes();
                                        }
                                    });
            ends.left()
                    .call(() -> {
                        try (Socket socket = new Socket(right, server.getLocalPort())) {
                            socket.getOutputStream().write(bytes);
                            return null;
                        }
                    });
            return Namespace.await(received);
        }
    }
}
