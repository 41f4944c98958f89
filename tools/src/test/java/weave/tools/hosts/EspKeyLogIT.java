package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Wireshark reads what the kernel has encrypted, with the keys that one of two hosts wrote. */
@Soak
@InKernelLab
class EspKeyLogIT {
    private static final String PASSWORD = "--password=unbreakable";

    @RegisterExtension final Lab lab = Lab.vxlan();

    @ParameterizedTest
    @EnumSource(names = {"IPV4", "IPV6"})
    void shouldShowFramesInEspWhenKeysAreLogged(Lab.Stack stack) throws IOException {
        Host one = lab.host("one", stack);
        Host two = lab.host("two", stack);
        lab.cable(one, two);
        Path keys = one.folder().resolve("keys.log");
        one.start(PASSWORD, "--key-log=" + keys);
        two.start(PASSWORD, "--peers=" + one.address());
        one.awaitCarriedBy("fastdp", two);
        Path capture = Tshark.capture(one, "eth0");
        Container left = lab.container(one);
        Container right = lab.container(two);

        left.awaitReaches(right, Host.SOON);

        String[] pings = {"-o", "weave.key_log:" + keys, "-Y", "esp && weave_fastdp && icmp"};
        Await.until(
                () -> "pings are in " + Tshark.read(capture, pings),
                Host.SOON,
                () ->
                        Tshark.read(capture, pings).contains("Echo (ping) request")
                                && Tshark.read(capture, pings).contains("Echo (ping) reply"));
        assertTrue(readByWireshark(capture, keys).contains("Echo (ping) request"));
    }

    /** The same by Wireshark's own means, which take the lines as they are. */
    private static String readByWireshark(Path capture, Path keys) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-Y", "esp && icmp"));
        arguments.addAll(List.of("-o", "esp.enable_encryption_decode:TRUE"));
        Files.readAllLines(keys).stream()
                .filter(line -> line.startsWith("\"IPv"))
                .forEach(line -> arguments.addAll(List.of("-o", "uat:esp_sa:" + line)));
        return Tshark.read(capture, arguments.toArray(String[]::new));
    }
}
