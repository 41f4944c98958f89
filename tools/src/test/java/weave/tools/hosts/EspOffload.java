package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import weave.testkit.NetworkNamespace;

/**
 * Has the kernel decrypt ESP during GRO, before netfilter sees it. The modules stay until the lab's
 * kernel ends, as it refuses to unload them; they change reception only on links with GRO.
 */
final class EspOffload implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        Process modprobe =
                new ProcessBuilder("modprobe", "--all", "esp4_offload", "esp6_offload")
                        .inheritIO()
                        .start();
        assertEquals(0, modprobe.waitFor(), "the kernel has the offload modules");
    }

    /** A veth runs GRO only on packets from a peer without segmentation offload. */
    static void enableGro(Host host, NetworkNamespace hub, String port) {
        host.namespace().run("ethtool", "-K", port, "gro", "on").orFail();
        hub.run("ethtool", "-K", port, "tso", "off", "gso", "off", "tx-udp-segmentation", "off")
                .orFail();
    }
}
