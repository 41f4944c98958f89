package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** {@code weave capture} shows each frame once, by whichever way it goes. */
@Privileged
class CaptureIT {
    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Container asking;
    private Container near;
    private Container far;

    private void connect(String... flags) {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        one.start(flags);
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--peers=" + one.address());
        two.start(all.toArray(String[]::new));
        one.awaitConnectedTo(two);
        asking = lab.attached(one);
        near = lab.attached(one);
        far = lab.attached(two);
        asking.awaitReaches(far, Host.SOON);
        asking.awaitReaches(near, Host.SOON);
    }

    @Test
    void shouldShowEachFrameOnceWhenItBypassesTheBridge() throws Exception {
        requireEachFrameOnce("--datapath=vxlan");
    }

    /** In user space, and over the bridge, where the kernel shows frames at several interfaces. */
    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=sleeve", "--no-bypass"})
    void shouldShowEachFrameOnceWhicheverWayItGoes(String flag) throws Exception {
        requireEachFrameOnce(flag);
    }

    private void requireEachFrameOnce(String flag) throws Exception {
        connect(flag);
        if (!flag.equals("--datapath=sleeve")) {
            one.awaitCarriedBy("fastdp", two);
        }
        asking.awaitReaches(far, Host.SOON);

        Path all = SwitchCapture.take(one, List.of(), 8, this::talk);
        Path ofFar = SwitchCapture.take(one, List.of("--peer", "two"), 4, this::talk);
        Path ofNear =
                SwitchCapture.take(
                        one, List.of("--container", near.namespace().name()), 4, this::talk);
        Path ofNearIp = SwitchCapture.take(one, List.of("--container", near.ip()), 4, this::talk);

        List<String> pings = SwitchCapture.pings(all);
        assertEquals(
                List.of(
                        line(asking, far),
                        line(far, asking),
                        line(asking, far),
                        line(far, asking),
                        line(asking, near),
                        line(near, asking),
                        line(asking, near),
                        line(near, asking)),
                pings);
        assertEquals(pings.subList(0, 4), SwitchCapture.pings(ofFar));
        assertEquals(pings.subList(4, 8), SwitchCapture.pings(ofNear));
        assertEquals(pings.subList(4, 8), SwitchCapture.pings(ofNearIp));
        assertRefused("no such peer: nobody", "--peer", "nobody");
        assertRefused("nobody", "--container", "nobody");
    }

    private void talk() {
        asking.namespace().run("ping", "-n", "-c2", "-i0.2", far.ip()).orFail();
        asking.namespace().run("ping", "-n", "-c2", "-i0.2", near.ip()).orFail();
    }

    /** Who sent it, as the capture has it, and from where to where. */
    private String line(Container from, Container to) {
        String sender = from == far ? "two" : from.namespace().name();
        return String.join("|", sender, from.ip(), to.ip());
    }

    private void assertRefused(String reason, String... choice) {
        List<String> arguments = new ArrayList<>(List.of("capture", "-w", "/dev/null"));
        arguments.addAll(List.of(choice));
        NetworkNamespace.Result refused = one.weave(arguments.toArray(String[]::new));
        assertEquals(1, refused.exit());
        assertTrue(refused.stderr().contains(reason), refused.stderr());
        assertEquals(1, refused.stderr().lines().count());
    }
}
