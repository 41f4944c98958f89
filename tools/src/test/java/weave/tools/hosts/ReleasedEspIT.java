package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/**
 * Upgrades and rolls back two hosts that use ESP, one at a time. The same host always dials, so
 * each version dials the other once.
 */
@InKernelLab
@Soak
@Tag("by-name")
class ReleasedEspIT {
    private static final int BLOCKS = 50;

    @RegisterExtension final Lab lab = new Lab();

    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "odp"})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldKeepAStreamEncryptedWhenUpgradedAndRolledBack(String datapath) throws Exception {
        String released = Host.releasedWeaved();
        List<Host> hosts = List.of(lab.host("listener"), lab.host("dialler"));
        lab.cable(hosts.getFirst(), hosts.getLast());
        CableCapture cable = CableCapture.start(hosts.getFirst(), "eth0");
        hosts.forEach(host -> start(host.by(released), datapath, hosts.getFirst()));
        EspHosts.awaitEncrypted("fastdp", hosts);
        Container left = lab.container(hosts.getFirst());
        Container right = lab.container(hosts.getLast());
        left.awaitReaches(right, Host.SOON);

        try (SteadyStream stream = SteadyStream.between(left, right)) {
            for (String program : List.of(Host.WEAVED, released)) {
                for (Host host : hosts) {
                    host.terminate();
                    start(host.by(program), datapath, hosts.getFirst());
                    EspHosts.awaitEncrypted("fastdp", hosts);
                    stream.awaitMore(BLOCKS, Host.SOON);
                }
            }
        }

        cable.awaitEsp(BLOCKS);
        assertEquals(0, cable.inClear("udp"), "unencrypted VXLAN");
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldMoveABulkFlowWhenTheReceiverRunsTheRelease() throws Exception {
        Host sender = EspHosts.withTwoCpus(lab.host("sender"));
        Host receiver = lab.host("receiver").by(Host.releasedWeaved());
        lab.cable(sender, receiver);
        sender.start("--password=shared", EspHosts.LOW_THRESHOLD);
        start(receiver, "vxlan", sender);
        EspHosts.awaitEncrypted("fastdp", List.of(sender, receiver));
        Container source = lab.container(sender);
        Container sink = lab.container(receiver);
        source.awaitReaches(sink, Host.SOON);
        try (SteadyStream stream = EspHosts.bulkStream(source, sink)) {
            EspHosts.awaitMoved(sender);
            receiver.kill();
            stream.awaitMore(BLOCKS, Host.SOON);
        }
    }

    private static void start(Host host, String datapath, Host listener) {
        String peers = host == listener ? "--no-discovery" : "--peers=" + listener.address();
        host.start("--password=shared", "--datapath=" + datapath, peers);
    }
}
