package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Network policy from a file, met by connections between containers of two hosts. */
@Privileged
class PolicyIT {
    /** For what must be blocked. What must pass gets {@link #PATIENT_MILLIS}. */
    private static final int CONNECT_MILLIS = 700;

    private static final int PATIENT_MILLIS = (int) Host.SOON.toMillis();
    private static final int BACKLOG = 1000;
    private static final int OPEN = 8080;
    private static final int SHUT = 8081;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Path file;

    private void start(String datapath, String policies) throws IOException {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        file = two.folder().resolve("policy.yaml");
        Files.writeString(file, policies);
        one.start("--datapath=" + datapath);
        two.start("--datapath=" + datapath, "--policy=" + file, "--peers=" + one.address());
        one.awaitConnectedTo(two);
    }

    /** As editors do it: the new file takes the place of the old one. */
    private void change(String policies) throws IOException {
        Path written = file.resolveSibling("policy.new");
        Files.writeString(written, policies);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String onlyFrom(Container subject, Container friend) {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: guarded}
        spec:
          podSelector: {subnets: [%s/32]}
          ingress:
          - from: [{ipBlock: {cidr: %s/32}}]
            ports: [{port: %d}]
        """
                .formatted(subject.ip(), friend.ip(), OPEN);
    }

    /** Connections wait to be accepted, as many as are tried while a policy comes into force. */
    static ServerSocketChannel listen(Container at, int port) throws Exception {
        ServerSocketChannel server = at.call(ServerSocketChannel::open);
        server.bind(new InetSocketAddress(at.ip(), port), BACKLOG);
        return server;
    }

    static SocketChannel connect(Container from, Container to, int port) throws Exception {
        return connect(from, to, port, PATIENT_MILLIS);
    }

    private static SocketChannel connect(Container from, Container to, int port, int millis)
            throws Exception {
        SocketChannel channel = from.call(SocketChannel::open);
        try {
            channel.socket().connect(new InetSocketAddress(to.ip(), port), millis);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    static boolean connects(Container from, Container to, int port) {
        try (SocketChannel channel = connect(from, to, port, CONNECT_MILLIS)) {
            return channel.isConnected();
        } catch (SocketTimeoutException | NoRouteToHostException blocked) {
            return false;
        } catch (Exception unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    /** Whether bytes still get to the other end, and back. */
    private static boolean answers(SocketChannel client, SocketChannel server, int millis)
            throws IOException {
        client.write(ByteBuffer.wrap(new byte[] {1}));
        server.socket().setSoTimeout(millis);
        try {
            return server.socket().getInputStream().read() == 1;
        } catch (SocketTimeoutException cut) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve"})
    void shouldLetPassOnlyWhatIsAllowedWhateverCarriesIt(String datapath) throws Exception {
        start(datapath, "# None yet.\n");
        Container friend = lab.attached(one);
        Container stranger = lab.attached(one);
        Container subject = lab.attached(two);
        Container neighbour = lab.attached(two);
        try (ServerSocketChannel _ = listen(subject, OPEN);
                ServerSocketChannel shut = listen(subject, SHUT);
                ServerSocketChannel outside = listen(stranger, OPEN)) {
            Await.until("everything passes", Host.SOON, () -> connects(stranger, subject, SHUT));
            connect(neighbour, subject, SHUT).close();
            // Opened before any policy was there, and allowed by none.
            SocketChannel standing = connect(stranger, subject, SHUT);
            SocketChannel accepted = accept(shut, standing);
            SocketChannel outgoing = connect(subject, stranger, OPEN);
            SocketChannel accepting = accept(outside, outgoing);
            assertTrue(answers(standing, accepted, PATIENT_MILLIS));
            assertTrue(answers(outgoing, accepting, PATIENT_MILLIS));

            change(onlyFrom(subject, friend));
            Await.until(
                    "the policy is in force", Host.SOON, () -> !connects(stranger, subject, OPEN));
            connect(friend, subject, OPEN).close();
            assertFalse(connects(friend, subject, SHUT));
            assertFalse(connects(neighbour, subject, OPEN));
            assertFalse(
                    answers(standing, accepted, CONNECT_MILLIS), "a forbidden connection goes on");
            assertFalse(
                    answers(accepted, standing, CONNECT_MILLIS),
                    "it goes on in the other direction");
            assertTrue(answers(accepting, outgoing, PATIENT_MILLIS), "replies are lost");
            connect(subject, stranger, OPEN).close();
            assertFalse(stranger.reaches(subject), "pings pass");

            two.kill();
            assertFalse(connects(stranger, subject, OPEN));
            if (!datapath.equals("sleeve")) {
                connect(subject, stranger, OPEN).close();
            }
            two.start("--datapath=" + datapath, "--policy=" + file, "--peers=" + one.address());
            one.awaitConnectedTo(two);
            assertFalse(connects(stranger, subject, OPEN));
            Await.until("allowed again", Host.SOON, () -> connects(friend, subject, OPEN));
            assertTrue(
                    answers(accepting, outgoing, PATIENT_MILLIS), "a restart has cut a connection");
            for (SocketChannel each :
                    new SocketChannel[] {standing, accepted, outgoing, accepting}) {
                each.close();
            }
        }
    }

    /** There, containers are on a bridge in front of the datapath. */
    @Soak
    @Test
    @InKernelLab
    void shouldLetPassOnlyWhatIsAllowedWhenOpenVswitchCarriesIt() throws Exception {
        shouldLetPassOnlyWhatIsAllowedWhateverCarriesIt("odp");
    }

    /** The connections of earlier tries may stand before it. */
    private static SocketChannel accept(ServerSocketChannel server, SocketChannel client)
            throws IOException {
        SocketChannel accepted = server.accept();
        while (!accepted.getRemoteAddress().equals(client.getLocalAddress())) {
            accepted.close();
            accepted = server.accept();
        }
        return accepted;
    }

    @Test
    void shouldFailClosedWhenTheFileIsBlankOrAPolicyFaulty() throws Exception {
        start("auto", "# None yet.\n");
        Container friend = lab.attached(two);
        Container subject = lab.attached(two);
        String[] flags = {"--datapath=auto", "--policy=" + file, "--peers=" + one.address()};
        try (ServerSocketChannel _ = listen(subject, OPEN);
                ServerSocketChannel _ = listen(subject, SHUT)) {
            change(onlyFrom(subject, friend));
            Await.until("isolation", Host.SOON, () -> !connects(friend, subject, SHUT));

            change("\n");
            awaitFinding("PolicyFileRejected");
            assertFalse(connects(friend, subject, SHUT));
            two.terminate();
            two.start(flags);
            awaitFinding("PolicyFileRejected");
            assertFalse(connects(friend, subject, SHUT));
            Await.until("the old policy allows", Host.SOON, () -> connects(friend, subject, OPEN));

            two.terminate();
            change(
                    onlyFrom(subject, friend)
                            .replaceAll("ipBlock: .*", "podSelector: {names: []}}]"));
            two.start(flags);
            awaitFinding("PolicyInvalid");
            Await.until("quarantine", Host.SOON, () -> !connects(friend, subject, OPEN));

            change("{apiVersion: v1, kind: List, items: []}");
            Await.until("no policies", Host.SOON, () -> connects(friend, subject, SHUT));
            assertFalse(two.get("/report").contains("PolicyInvalid"));
        }
    }

    private void awaitFinding(String reason) {
        Await.until(reason, Host.SOON, () -> two.get("/report").contains(reason));
    }

    @Test
    void shouldSayWhatIsBlockedAndWhy() throws Exception {
        start("auto", "# None yet.\n");
        Container friend = lab.attached(one);
        Container subject = lab.attached(two);
        change(onlyFrom(subject, friend));
        Await.until(
                "the policy is in force",
                Host.SOON,
                () -> two.weave("policy", "status").stdout().contains("by default/guarded"));
        String name = subject.namespace().name();
        String yes = two.weave("policy", "explain", friend.ip(), name, "" + OPEN).orFail();
        assertTrue(yes.contains(": passes\n") && yes.contains("yes, by default/guarded"), yes);
        String no = two.weave("policy", "explain", friend.ip(), name, "udp/53").orFail();
        assertTrue(no.contains("no, as no rule in default/guarded matches"), no);
        String all = two.weave("policy", "explain", friend.ip(), name).orFail();
        assertTrue(all.contains("passes: TCP/" + OPEN), all);
        assertFalse(connects(friend, subject, SHUT));
        Await.until(
                "drops are counted",
                Host.SOON,
                () ->
                        two.get("/metrics")
                                .contains(
                                        "weavenpc_blocked_connections_total{dport=\""
                                                + SHUT
                                                + "\",protocol=\"tcp\"} "));
        assertTrue(two.get("/report").contains("default/guarded"));

        change("kind: Pod\n");
        Await.until(
                "a broken file is named",
                Host.SOON,
                () -> two.weave("status").stdout().contains("the old policies stay in force"));
        assertFalse(connects(friend, subject, SHUT));
        assertEquals(1, one.weave("policy", "log").exit());
    }
}
