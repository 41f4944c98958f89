package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import weave.testkit.Await;

/** Steps that the tests of ESP share. */
final class EspHosts {
    /** The source port of {@link #sendPlaintextVxlan}. */
    static final int FORGER_PORT = 7777;

    /** A threshold that a {@link #bulkStream} exceeds even in the kernel lab. */
    static final String LOW_THRESHOLD = "--encrypted-datapath=auto:1M";

    private static final int BULK_BLOCK_BYTES = 16 * 1024;

    private EspHosts() {}

    /** Lets the daemon move flows although the kernel lab may have one CPU. */
    static Host withTwoCpus(Host host) {
        String options = System.getenv().getOrDefault("WEAVED_JAVA_OPTS", "");
        return host.with("WEAVED_JAVA_OPTS", options + " -XX:ActiveProcessorCount=2");
    }

    /** About 5 Mbit/s, which both ESP and sleeve carry in the kernel lab. */
    static SteadyStream bulkStream(Container from, Container to) throws Exception {
        return SteadyStream.between(from.namespace(), to.namespace(), to.ip(), BULK_BLOCK_BYTES);
    }

    /** Waits until a sender's status and its engine's counters show a flow on sleeve. */
    static void awaitMoved(Host sender) {
        sender.awaitConnection("established", "fastdp .*bulk: \\d+ flows? with", Host.SOON);
        long enough = sender.counter("BytesCaptured") + 20 * BULK_BLOCK_BYTES;
        Await.until(
                "sleeve carries the stream",
                Host.SOON,
                () -> sender.counter("BytesCaptured") > enough);
    }

    /** Waits until each host has an encrypted connection on this overlay. */
    static void awaitEncrypted(String overlay, List<Host> hosts) {
        try {
            for (Host host : hosts) {
                host.awaitConnection("established", overlay + " .*encrypted=true", Host.SOON);
            }
        } catch (AssertionError late) {
            String details = hosts.stream().map(EspHosts::describe).collect(Collectors.joining());
            throw new AssertionError(late.getMessage() + details, late);
        }
    }

    /** Shows in which direction, and at which key or rule, packets are lost. */
    private static String describe(Host host) {
        String script =
                "ip -s xfrm state; ip xfrm policy; cat /proc/net/xfrm_stat; iptables-save -c";
        return String.join(
                "\n",
                "\n--- " + host.nickname(),
                String.join("\n", host.log()),
                host.namespace().run("sh", "-c", script).stdout());
    }

    /** Checks that a local user cannot send VXLAN to a peer, then sends it past the rules. */
    static void sendPlaintextVxlan(Host from, String to, int count) throws Exception {
        byte[] vxlan = new byte[100];
        vxlan[0] = 0x08;
        InetAddress target = InetAddress.ofLiteral(to);
        var packet = new DatagramPacket(vxlan, vxlan.length, target, CableCapture.VXLAN_PORT);
        String rule =
                "%s -t mangle -I OUTPUT -p udp --sport %d -j ACCEPT"
                        .formatted(to.contains(":") ? "ip6tables" : "iptables", FORGER_PORT);

        try (DatagramSocket socket = from.namespace().call(() -> new DatagramSocket(FORGER_PORT))) {
            assertThrows(IOException.class, () -> socket.send(packet), "it would be encrypted");
            // The daemon keeps its own rules first in OUTPUT, but root can stop it.
            from.pause();
            try {
                from.namespace().run(rule.split(" ")).orFail();
                for (int i = 0; i < count; i++) {
                    socket.send(packet);
                }
            } finally {
                from.resume();
            }
        }
    }
}
