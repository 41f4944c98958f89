package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** {@code weave capture} by the ways that only some kernels have: ESP, and Open vSwitch. */
@Soak
@InKernelLab
class CaptureWaysIT {
    @RegisterExtension final Lab lab = new Lab();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--datapath=vxlan --password=unbreakable",
                "--datapath=odp",
                "--datapath=odp --no-bridged-fastdp"
            })
    void shouldShowEachFrameOnce(String flags) throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        List<String> all = new ArrayList<>(List.of(flags.split(" ")));
        one.start(all.toArray(String[]::new));
        all.add("--peers=" + one.address());
        two.start(all.toArray(String[]::new));
        one.awaitCarriedBy("fastdp", two);
        Container asking = lab.attached(one);
        Container far = lab.attached(two);
        asking.awaitReaches(far, Host.SOON);

        Path capture =
                SwitchCapture.take(
                        one,
                        List.of(),
                        4,
                        () ->
                                asking.namespace()
                                        .run("ping", "-n", "-c2", "-i0.5", far.ip())
                                        .orFail());

        String request = asking.namespace().name() + "|" + asking.ip() + "|" + far.ip();
        String reply = "two|" + far.ip() + "|" + asking.ip();
        assertEquals(List.of(request, reply, request, reply), SwitchCapture.pings(capture));
    }
}
