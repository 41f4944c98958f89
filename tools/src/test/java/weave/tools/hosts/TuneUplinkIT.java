package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;

/** {@code weave tune} on a host whose route has two next hops, one of them behind a bridge. */
@Privileged
class TuneUplinkIT {
    private static final String PEER = "203.0.113.2";

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldAdviseNothingMoreWhenItsCommandsHaveRunOnEveryUplink() throws IOException {
        Host host = lab.host("one");
        Internet.shell(
                host.namespace(),
                """
                set -e
                ip link add name br0 type bridge
                for n in 0 1; do
                    ip link add name up$n type veth peer name far$n
                    ip link set up$n up; ip link set far$n up
                done
                ip link set up0 master br0; ip link set br0 up
                ip address add 192.0.2.1/24 dev br0; ip address add 198.51.100.1/24 dev up1
                ip address add 203.0.113.1/32 dev lo
                ip route add %s src 203.0.113.1 nexthop via 192.0.2.2 nexthop via 198.51.100.2
                sysctl -qw net.ipv4.fib_multipath_hash_policy=0
                for device in up0 br0 up1; do ethtool -K $device tx-tcp-segmentation off; done
                """
                        .formatted(PEER));
        List<String> commands = commands(host);
        assertEquals(
                List.of(
                        "ethtool -K br0 tx-tcp-segmentation on",
                        "ethtool -K up0 tx-tcp-segmentation on",
                        "ethtool -K up1 tx-tcp-segmentation on",
                        "sysctl -w net.ipv4.fib_multipath_hash_policy=1"),
                commands.stream().sorted().toList());
        assertEquals(1, nextHopsInUse(host));

        commands.forEach(command -> Internet.shell(host.namespace(), command));

        assertEquals(List.of(), commands(host));
        assertEquals(2, nextHopsInUse(host));
    }

    private static List<String> commands(Host host) throws IOException {
        String json = host.weaveProcess("tune", PEER, "--json", "--only=balance,offloads").orFail();
        return new JsonMapper()
                .readTree(json)
                .path("advice")
                .valueStream()
                .flatMap(advice -> advice.path("commands").valueStream())
                .map(JsonNode::asText)
                .toList();
    }

    /** Of 40 flows that differ as VXLAN's do. */
    private static long nextHopsInUse(Host host) {
        String lookup = "ip route get " + PEER + " from 203.0.113.1 ipproto udp dport 6784 sport ";
        return IntStream.range(40_000, 40_040)
                .mapToObj(port -> (lookup + port).split(" "))
                .map(words -> host.namespace().run(words).orFail().contains("dev br0"))
                .distinct()
                .count();
    }
}
