package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.model.FlowReport;

/** Makes short connections, and reads the flows that a daemon reports for them. */
final class FlowProbes {
    static final int PORT = 8080;

    private static final int TIMEOUT_MILLIS = 20_000;

    private FlowProbes() {}

    /** Opens and closes connections to a server, by one of its addresses. */
    static void connect(Container client, String address, Container server, int count)
            throws Exception {
        try (ServerSocket listener = TcpPair.listen(server.namespace(), PORT)) {
            client.call(() -> {
                for (int i = 0; i < count; i++) {
                    try (Socket socket = new Socket()) {
                        socket.connect(new InetSocketAddress(address, PORT), TIMEOUT_MILLIS);
                    }
                    listener.accept().close();
                }
                return null;
            });
        }
    }

    static FlowReport report(Host host, String query) {
        try {
            return FlowJson.read(host.get("/flows?" + query).getBytes(StandardCharsets.UTF_8));
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    static String name(Container container) {
        return container.namespace().name();
    }

    /** The form in which {@link #assertFlows} compares a flow. */
    static String line(Container from, Container to, String rest) {
        return name(from) + " > " + name(to) + " " + rest;
    }

    private static String line(Flow flow) {
        return "%s > %s %d/%d%s%s%s%s"
                .formatted(
                        flow.source().name(),
                        flow.destination().name(),
                        flow.counts().connections(),
                        flow.counts().failed(),
                        flow.service().isEmpty() ? "" : " via " + flow.service(),
                        flow.masqueradedAs().map(host -> " as " + host.name()).orElse(""),
                        flow.gateways()
                                .all()
                                .map(one -> " through " + one.name())
                                .collect(Collectors.joining()),
                        flow.isDenied() ? " " + flow.verdict() + flow.policies() : "");
    }

    /** Waits until the flows to {@link #PORT} are exactly these, each with "connections/failed". */
    static void assertFlows(Host host, String filter, String... lines) {
        List<String> expected = Stream.of(lines).sorted().toList();
        Supplier<List<String>> actual =
                () ->
                        report(host, filter + "&port=" + PORT).flows().stream()
                                .map(FlowProbes::line)
                                .sorted()
                                .toList();
        try {
            Await.until("the flows", Host.SOON, () -> actual.get().equals(expected));
        } catch (AssertionError timeout) {
            assertEquals(expected, actual.get());
        }
    }

    /** Checks both directions and a local pair on two new hosts. */
    static void assertCountedOnce(Lab lab, int connections, String flags) throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start(flags.split(" "));
        two.start((flags + " --peers=" + one.address()).split(" "));
        one.awaitConnectedTo(two);
        Container client = lab.attached(one);
        Container near = lab.attached(one);
        Container far = lab.attached(two);
        client.awaitReaches(far, Host.SOON);

        connect(client, far.ip(), far, connections);
        connect(client, near.ip(), near, 3);
        connect(far, near.ip(), near, 2);

        for (Host host : List.of(one, two)) {
            assertFlows(
                    host,
                    "",
                    line(client, far, connections + "/0"),
                    line(client, near, "3/0"),
                    line(far, near, "2/0"));
        }
    }
}
