package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** Traffic that fails where an MTU is handled wrongly. */
final class MtuTraffic {
    static final int DATAGRAM_MAX = 65_000;
    static final String GROUP = "239.1.2.3";

    /** Several full segments at any MTU. */
    private static final int BLOCK_BYTES = 30_000;

    private static final int BLOCKS = 5;
    private static final int WAIT_MILLIS = 500;

    private MtuTraffic() {}

    static SteadyStream stream(NetworkNamespace from, NetworkNamespace to, String address)
            throws Exception {
        return SteadyStream.between(from, to, address, BLOCK_BYTES);
    }

    static void awaitProgress(SteadyStream stream) {
        stream.awaitMore(BLOCKS, Host.SOON);
    }

    /** A new connection carries data although its sender gets no ICMP error. */
    static void assertClamped(NetworkNamespace from, NetworkNamespace to, String address)
            throws Exception {
        String rule =
                address.contains(":")
                        ? "ip6tables %s INPUT -p icmpv6 --icmpv6-type packet-too-big -j DROP"
                        : "iptables %s INPUT -p icmp --icmp-type fragmentation-needed -j DROP";
        forgetPathMtus(from);
        Internet.shell(from, rule.formatted("-A"));
        try (SteadyStream stream = stream(from, to, address)) {
            awaitProgress(stream);
        }
        Internet.shell(from, rule.formatted("-D"));
    }

    /** Waits until a datagram arrives whose sender has not learned the path MTU. */
    static void awaitOneShot(NetworkNamespace from, NetworkNamespace to, String address, int size)
            throws Exception {
        byte[] sent = new byte[size];
        new Random(size).nextBytes(sent);
        InetAddress target = InetAddress.ofLiteral(address);
        try (MulticastSocket receiver = to.call(MulticastSocket::new);
                DatagramSocket sender = from.call(DatagramSocket::new)) {
            if (target.isMulticastAddress()) {
                to.call(() -> {
                    receiver.joinGroup(new InetSocketAddress(target, 0), null);
                    return null;
                });
            }
            receiver.setSoTimeout(WAIT_MILLIS);
            DatagramPacket packet = new DatagramPacket(sent, size, target, receiver.getLocalPort());
            Await.until(
                    size + " bytes from " + from.name() + " arrive at " + address,
                    Host.SOON,
                    () -> {
                        forgetPathMtus(from);
                        return arrives(packet, sender, receiver);
                    });
        }
    }

    private static boolean arrives(
            DatagramPacket packet, DatagramSocket sender, DatagramSocket receiver) {
        DatagramPacket got = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
        try {
            sender.send(packet);
            receiver.receive(got);
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertArrayEquals(packet.getData(), Arrays.copyOf(got.getData(), got.getLength()));
        return true;
    }

    /**
     * Waits until a long echo request brings an ICMP error with this MTU. The route cache cannot
     * show that: some kernels record no path MTU below 1280.
     */
    static void awaitError(NetworkNamespace from, String address, int mtu) {
        Pattern error = Pattern.compile("From .*mtu ?= ?" + mtu + "\\b");
        Supplier<String> ping =
                () -> {
                    forgetPathMtus(from);
                    return from.run("ping", "-nc1", "-W0.3", "-Mdo", "-s" + mtu, address).stdout();
                };
        Await.until(
                () -> "an ICMP error reports " + mtu + ": " + ping.get(),
                Host.SOON,
                () -> error.matcher(ping.get()).find());
    }

    static void awaitMtu(NetworkNamespace namespace, String link, int mtu) {
        Await.until(
                () -> "the MTU " + mtu + ": " + namespace.ip("link show " + link),
                Host.SOON,
                () -> namespace.ip("link show " + link).contains(" mtu " + mtu + " "));
    }

    static void forgetPathMtus(NetworkNamespace namespace) {
        Internet.shell(namespace, "ip route flush cache; ip -6 route flush cache");
    }
}
