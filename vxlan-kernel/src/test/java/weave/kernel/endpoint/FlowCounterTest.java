package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.core.policy.PolicyTables.CLOSED;
import static weave.core.policy.PolicyTables.OPEN;
import static weave.kernel.endpoint.Packets.ACK;
import static weave.kernel.endpoint.Packets.FIN;
import static weave.kernel.endpoint.Packets.ICMP;
import static weave.kernel.endpoint.Packets.RST;
import static weave.kernel.endpoint.Packets.SYN;
import static weave.kernel.endpoint.Packets.TCP;
import static weave.kernel.endpoint.Packets.UDP;
import static weave.kernel.endpoint.Packets.icmp;
import static weave.kernel.endpoint.Packets.ip;
import static weave.kernel.endpoint.Packets.packet;
import static weave.kernel.endpoint.Packets.tcp;
import static weave.kernel.endpoint.Packets.udp;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.FlowSample.Client;
import weave.kernel.endpoint.FlowSample.Target;
import weave.kernel.endpoint.FlowSample.Totals;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.program.Stages;
import weave.testkit.Privileged;

/** What the endpoint programs count, by test runs in the kernel. */
@Privileged
class FlowCounterTest {
    private static final AddressPrefix OWN = TestPort.address("10.32.0.1");
    private static final AddressPrefix OTHER = TestPort.address("10.32.0.2");
    private static final AddressPrefix SCANNER = TestPort.address("10.32.0.3");
    private static final long LENGTH = out(1, 1, 0).length;

    private final TestPort port = new TestPort(TestRuns.open());

    @BeforeEach
    void allowAll() {
        port.enforce(OPEN, OPEN);
    }

    @AfterEach
    void close() {
        port.close();
    }

    private static byte[] out(int from, int to, int flags) {
        return ip(OWN, OTHER, TCP, tcp(from, to, flags));
    }

    private static byte[] in(int from, int to, int flags) {
        return ip(OTHER, OWN, TCP, tcp(from, to, flags));
    }

    private List<FlowSample> drain() {
        FlowBatch batch = port.enforcer.drainFlows();
        assertEquals(0, batch.lostPackets());
        return batch.samples();
    }

    private FlowSample only() {
        List<FlowSample> samples = drain();
        assertEquals(1, samples.size(), samples.toString());
        return samples.getFirst();
    }

    @Test
    void shouldCountEachConnectionOnceWhenClientPortsAreReused() {
        for (int i = 0; i < 300; i++) {
            int client = 40_000 + i % 100;
            port.send(out(client, 80, SYN));
            port.receive(in(80, client, SYN | ACK));
            port.send(out(client, 80, FIN | ACK));
            port.receive(in(80, client, FIN | ACK));
        }
        assertEquals(
                new FlowSample(
                        TestPort.INDEX,
                        Client.CONTAINER,
                        Optional.of(OTHER),
                        Optional.of(new Target(TCP, 80, OTHER, 80)),
                        false,
                        false,
                        true,
                        new Totals(300, 0, 0, 0, 1200, 1200 * LENGTH)),
                only());
        assertEquals(List.of(), drain());
    }

    @Test
    void shouldReportALateAnswerWhenTheSynWasRepeatedAcrossIntervals() {
        port.receive(in(40_000, 80, SYN));
        port.receive(in(40_000, 80, SYN));
        assertEquals(new Totals(1, 0, 1, 0, 2, 2 * LENGTH), only().totals());
        port.receive(in(40_000, 80, SYN));
        port.send(out(80, 40_000, SYN | ACK));
        port.send(out(80, 40_000, RST));
        assertEquals(new Totals(0, 0, 0, 1, 3, 3 * LENGTH), only().totals());
    }

    @Test
    void shouldCountARefusalWhenTheFirstResponseIsAResetOrAnError() {
        port.send(out(40_000, 80, SYN));
        port.receive(in(80, 40_000, RST | ACK));
        assertEquals(new Totals(1, 1, 0, 0, 2, 2 * LENGTH), only().totals());

        byte[] datagram = ip(OWN, OTHER, UDP, udp(40_000, 53));
        port.send(datagram);
        port.send(ip(OWN, OTHER, UDP, udp(40_001, 53)));
        port.receive(ip(OTHER, OWN, ICMP, icmp(3, 0, packet(OWN, OTHER, UDP, udp(40_000, 53)))));
        assertEquals(new Totals(2, 1, 0, 0, 2, 2L * datagram.length), only().totals());
    }

    @Test
    void shouldCountADeniedAttemptOnceWhenItIsRetransmitted() {
        port.enforce(CLOSED, OPEN);
        for (int i = 0; i < 6; i++) {
            assertFalse(port.receive(in(1000 + i % 2, 50_000, SYN)).passed());
        }
        FlowSample sample = only();
        assertTrue(sample.isDenied());
        assertEquals(Client.PEER, sample.client());
        assertEquals(50_000, sample.target().orElseThrow().port());
        assertEquals(new Totals(2, 2, 0, 0, 6, 6 * LENGTH), sample.totals());
    }

    @Test
    void shouldKeepTheDirectionWhenAChangedPolicyDeniesAReply() {
        port.receive(in(1000, 80, SYN));
        FlowSample allowed = only();
        port.enforce(CLOSED, OPEN);
        assertFalse(port.send(out(80, 1000, SYN | ACK)).passed());
        FlowSample denied = only();
        assertTrue(denied.isDenied());
        assertEquals(Client.PEER, denied.client());
        assertEquals(allowed.target(), denied.target());
    }

    @Test
    void shouldFindTheServerWhenAConnectionIsOlderThanThePrograms() {
        port.receive(in(5432, 40_000, ACK));
        port.send(out(40_001, 5432, ACK));
        FlowSample sample = only();
        assertEquals(Client.CONTAINER, sample.client());
        assertEquals(5432, sample.target().orElseThrow().port());
        assertEquals(new Totals(0, 0, 0, 0, 2, 2 * LENGTH), sample.totals());
    }

    @Test
    void shouldNameFrontendAndBackendWhenAServiceIsTranslated() {
        AddressPrefix service = TestPort.address("10.96.0.1");
        port.enforcer.services(
                List.of(
                        new Frontend(
                                service,
                                Protocol.TCP,
                                80,
                                List.of(new Frontend.Backend(OTHER, 8080, 2)),
                                true)));
        port.send(ip(OWN, service, TCP, tcp(40_000, 80, SYN)));
        port.send(ip(OWN, service, TCP, tcp(40_000, 80, SYN)));
        port.receive(in(8080, 40_000, SYN | ACK));
        FlowSample allowed = only();
        assertEquals(Optional.of(OTHER), allowed.peer());
        assertEquals(Optional.of(new Target(TCP, 8080, service, 80)), allowed.target());
        assertEquals(new Totals(1, 0, 0, 0, 3, 3 * LENGTH), allowed.totals());

        port.enforce(OPEN, CLOSED);
        port.send(ip(OWN, service, TCP, tcp(40_001, 80, SYN)));
        assertEquals(allowed.target(), only().target());
    }

    @Test
    void shouldUseOneFlowWhenTheHostSendsEchoesWithDifferentIdentifiers() {
        port.receiveFromHost(ip(OTHER, OWN, ICMP, icmp(8, 1, new byte[8])));
        port.receiveFromHost(ip(OTHER, OWN, ICMP, icmp(8, 2, new byte[8])));
        FlowSample sample = only();
        assertEquals(Client.HOST, sample.client());
        assertEquals(0, sample.target().orElseThrow().port());
    }

    @Test
    void shouldKeepOtherFlowsWhenAPeerScansPortsAndTheContainerScansAddresses() {
        int probes = Stages.PER_PORT + 500;
        for (int i = 1; i <= probes; i++) {
            port.receive(ip(SCANNER, OWN, TCP, tcp(40_000, i, SYN)));
            port.send(ip(OWN, AddressPrefix.ofIpv4(0x0A21_0000 + i), TCP, tcp(40_000, 22, SYN)));
        }
        port.receive(in(40_000, 80, SYN));

        List<FlowSample> samples = drain();
        assertEquals(Stages.PER_PEER + Stages.PER_PORT + 3, samples.size());
        assertEquals(
                2L * probes + 1,
                samples.stream().mapToLong(one -> one.totals().connections()).sum());
        assertTrue(
                samples.stream()
                        .anyMatch(one ->
                                one.peer().equals(Optional.of(OTHER)) && one.target().isPresent()));

        port.receive(ip(SCANNER, OWN, TCP, tcp(40_001, 80, SYN)));
        assertTrue(only().target().isPresent(), "quotas last for one interval");
    }
}
