package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.gossip.ipam.Cidr;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
@Timeout(120)
class RosterTest {
    @Test
    void shouldTellOfTheHostAndThenOfWhoIsPluggedIn() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("host");
                NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link add weave address 02:00:00:00:00:01 type bridge");
            host.ip("addr add 10.32.0.9/12 dev weave");
            NetworkNamespace.join(host, "port", box, "ethwe");
            NetworkNamespace.join(host, "other", box, "eth0");
            host.ip("link set port master weave");
            box.ip("link set ethwe address 02:00:00:00:00:02");
            box.ip("addr add 10.32.0.1/12 dev ethwe");
            Roster roster = new Roster("weave", new ContainerFinder(null));
            assertEquals(
                    List.of(
                            new Roster.Member(
                                    "weave:expose", "weave", 0x020000000001L, cidrs("10.32.0.9")),
                            new Roster.Member(
                                    box.name(), "ethwe", 0x020000000002L, cidrs("10.32.0.1"))),
                    host.call(() -> roster.list(List.of())));
        }
    }

    @Test
    void shouldTellWhatContainersHaveSentAndReceived() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("host");
                NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link add weave type bridge");
            host.ip("addr add 10.32.0.9/12 dev weave");
            host.ip("link set weave up");
            NetworkNamespace.join(host, "port", box, "ethwe");
            host.ip("link set port master weave");
            box.ip("addr add 10.32.0.1/12 dev ethwe");
            box.run("ping", "-c3", "-i0.2", "-s1000", "10.32.0.9").orFail();
            Roster roster = new Roster("weave", new ContainerFinder(null));
            Roster.Talker talker = host.call(roster::talkers).getFirst();
            assertEquals(box.name(), talker.member().ident());
            Traffic traffic = talker.traffic();
            assertTrue(traffic.bytesSent() > 3000 && traffic.packetsSent() >= 3, "" + traffic);
            assertTrue(
                    traffic.bytesReceived() > 3000 && traffic.packetsReceived() >= 3, "" + traffic);
        }
    }

    private static List<Cidr> cidrs(String address) {
        return List.of(Cidr.parse(address + "/12"));
    }
}
