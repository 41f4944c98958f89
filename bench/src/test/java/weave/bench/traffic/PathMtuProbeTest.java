package weave.bench.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.bench.lab.Namespace;
import weave.testkit.Privileged;

@Privileged
class PathMtuProbeTest {
    @ParameterizedTest
    @CsvSource({"192.0.2., /24, 9000", "192.0.2., /24, 1500", "2001:db8::, /64 nodad, 4000"})
    void shouldMeasureThePathWhenItDropsLongerPacketsSilently(
            String prefix, String suffix, int narrowest) {
        try (Namespace left = Namespace.create("left");
                Namespace right = Namespace.create("right")) {
            left.ip("link add eth0 mtu 9000 up type veth peer name eth0 netns " + right.name());
            right.ip("link set eth0 up mtu " + narrowest);
            left.ip("address add dev eth0 " + prefix + 1 + suffix);
            right.ip("address add dev eth0 " + prefix + 2 + suffix);
            Endpoint far = new Endpoint(right, prefix + 2, prefix + 1, Ports.LOCAL);
            TrafficPath path =
                    new TrafficPath(
                            new Endpoint(left, prefix + 1, prefix + 2, Ports.LOCAL),
                            spec -> Responder.start(far, spec),
                            () -> {});

            PathMtuProbe.Result result = PathMtuProbe.measure(path);

            assertEquals(new PathMtuProbe.Result(9000, OptionalInt.of(narrowest)), result);
            assertFalse(result.isNarrower() && PathMtuProbe.stallsTcp(path), "the MSS fits");
        }
    }
}
